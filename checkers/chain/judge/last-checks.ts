import type { AnalyzedRun } from "../../../analysis/checkers/recorded-run.ts";
import { systemOf } from "../../../schema/systems/index.ts";
import type { Surroundings } from "../../shared/liveness/findings.ts";
import { recoverySettingsOf } from "../../shared/liveness/settings.ts";
import { faultTimesOf, loadTimesOf } from "../../shared/liveness/timeline.ts";
import type { ChainObservations } from "../read-observations.ts";
import { chainSettingsOf } from "../settings.ts";
import { type ChainContext, contextOf, subjectTables } from "../subjects/context.ts";

/** Returns what a worker knew at its last check of the recovery. For an earlier version, that is all of its observations. */
export function lastCheckOf(
  { spec, experiment, faults, conductor, startAtMs }: Surroundings & Pick<AnalyzedRun, "experiment" | "faults">,
  observed: ChainObservations,
): ChainContext {
  const system = systemOf(experiment.network);
  const { lastCheck, endMs, validatorSets } = observed;
  const { atMs: nowMs = endMs, settledMs = endMs, rows = {}, setHeight } = lastCheck ?? {};
  const tables = subjectTables.map((name) => [name, { ...observed[name], rows: rows[name] ?? observed[name].rows }]);
  const times = { ...loadTimesOf(spec, startAtMs), ...faultTimesOf(faults, conductor?.members?.pods, lastCheck?.atMs) };
  return contextOf({
    spec,
    chain: { ...chainSettingsOf(experiment, system), ...spec.chain },
    settings: recoverySettingsOf(experiment, system),
    timeline: { ...times, nowMs, continuesLoad: lastCheck !== undefined },
    settledMs,
    observed: {
      ...observed,
      ...Object.fromEntries(tables),
      validatorSets: validatorSets && { height: setHeight ?? validatorSets.height },
    },
  });
}
