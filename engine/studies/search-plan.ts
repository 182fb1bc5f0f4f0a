import { baseExperiment, quietMsOf } from "../../analysis/fault-search/base-experiment.ts";
import type { SearchPlan } from "../../analysis/fault-search/plan.ts";
import {
  type BaseExperiment,
  type Variant,
  variantSettings,
  writtenFault,
} from "../../analysis/fault-search/schedule.ts";
import { addedDurationMs } from "../../analysis/fault-search/upgrade-schedule.ts";
import { writtenUpgradeOf } from "../../analysis/fault-search/written-upgrade.ts";
import { InputError } from "../../schema/errors.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { withoutExcluded } from "../../schema/study/excluded-faults.ts";
import {
  isValidWithFaults,
  recoveryWaitMs,
  triesCrashPoints,
  variedFaultChoices,
} from "../../schema/study/fault-choices.ts";
import { defaultRecoverMs } from "../../schema/study/fault-search.ts";
import type { FaultSearchRange, LoadedStudy } from "../../schema/study/load.ts";
import { searchesActions } from "../../schema/study/searched-upgrade.ts";

/** A study that searches for faults. */
export type FaultStudy = LoadedStudy & { readonly break: FaultSearchRange };

/** Returns the parts of the experiment that a study's search changes. */
export const baseExperimentOf = ({ base, break: range }: FaultStudy): BaseExperiment => ({
  ...baseExperiment(base.experiment, range),
  ...(range.control && { control: range.control }),
  upgrade: writtenUpgradeOf(base, range),
});

/**
 * Returns how long the load continues after the last fault. It is shorter if a checker waits for recovery after the
 * load, because that wait ends as soon as the network makes progress.
 */
const loadAfterMs = ({ recover }: FaultSearchRange, experiment: Experiment): number =>
  Math.max(Math.min(recover, defaultRecoverMs), recover - (recoveryWaitMs(experiment) ?? 0));

export function searchPlanOf(study: FaultStudy): SearchPlan {
  const { break: range, seed, vary } = study;
  const { experiment } = study.base;
  const base = baseExperimentOf(study);
  const experimentOf = variantLoader(study, base);
  return {
    seed,
    vary,
    forMs: range.for,
    recoverMs: loadAfterMs(range, experiment),
    atOnce: range.atOnce,
    choices: range.choices,
    fewerMembers: base.smaller?.members,
    actionsEndMs: searchesActions(experiment) ? experiment.workload.phases.measure : undefined,
    upgrade: base.upgrade,
    hasCrashPoints: triesCrashPoints(range),
    quietMs: quietMsOf(experiment),
    hasControl: range.control !== undefined,
    choicesWith: (settings) =>
      withoutExcluded(variedFaultChoices(experimentOf({ settings }) ?? experiment, range.choices), range.without),
    allows: (faults, variant = {}) => {
      const varied = experimentOf(variant);
      return (
        varied !== undefined &&
        isValidWithFaults(
          varied,
          faults.map((fault) => writtenFault(fault)),
          varied.actions,
        )
      );
    },
  };
}

/** Returns a function that loads a variant without faults. It returns undefined if the settings contradict each other. */
function variantLoader(
  { experimentWith, base: { experiment } }: FaultStudy,
  base: BaseExperiment,
): (variant: Variant) => Experiment | undefined {
  const loaded = new Map<string, Experiment | undefined>();
  return (variant) => {
    const addedMs = variant.upgrade && base.upgrade && addedDurationMs(variant.upgrade, base.upgrade);
    const longer = addedMs ? { "workload.phases.measure": `${experiment.workload.phases.measure + addedMs}ms` } : {};
    const settings = { ...variantSettings(variant, base), ...longer, faults: "[]", objectives: "[]" };
    const key = JSON.stringify(settings);
    try {
      if (!loaded.has(key)) loaded.set(key, experimentWith(settings).experiment);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      loaded.set(key, undefined);
    }
    return loaded.get(key);
  };
}
