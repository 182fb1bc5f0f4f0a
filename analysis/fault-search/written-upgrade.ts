import { upgradeActions } from "../../schema/actions/upgrade-problems.ts";
import { changedVersionOf, programChangeOf, type Upgrade } from "../../schema/actions/upgrades.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { readDocuments } from "../../schema/files/yaml-documents.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { triesCrashPoints } from "../../schema/study/fault-choices.ts";
import type { FaultSearchRange } from "../../schema/study/load.ts";
import { searchedUpgradeOf } from "../../schema/study/searched-upgrade.ts";
import { systemOf } from "../../schema/systems/index.ts";
import type { WrittenAction, WrittenUpgrade } from "./upgrade-variation.ts";

/** Reads the upgrade that a search varies from the text of its experiment. Returns undefined if there is none. */
export function writtenUpgradeOf(
  { experiment, source }: LoadedExperiment,
  range: FaultSearchRange,
): WrittenUpgrade | undefined {
  const searched = searchedUpgradeOf(experiment, triesCrashPoints(range));
  if (searched === undefined) return undefined;
  const { network } = experiment;
  const actions = writtenActions(source);
  const newest = new Map(
    upgradeActions(experiment)
      .filter(({ upgrade }) => changedVersionOf(network, upgrade) !== undefined)
      .map(({ upgrade, index }) => [sectionPathOf(upgrade, network), actions[index]?.upgrade ?? {}]),
  );
  const { container, group } = actions[searched.index]?.upgrade ?? {};
  // A system with its own schema for upgrades takes omitted fields from `network`. The others require an image.
  const image = systemOf(network).upgrade === undefined && { image: Object(network).image };
  return {
    ...searched,
    variations: searched.variations.filter((name) => range.upgrade?.includes(name) ?? true),
    actions,
    newest: [...newest].map(([path, upgrade]) => ({ path, upgrade })),
    original: { ...image, ...(container && { container }), ...(group && { group }) },
  };
}

/** Arguments and variables keep their source text, so that a version such as 1.10 does not become a number. */
function writtenActions(source: string): WrittenAction[] {
  const [document] = readDocuments(source, "the experiment");
  const { actions: values }: { actions: WrittenAction[] } = Object(document?.value);
  const { actions: texts }: { actions: WrittenAction[] } = Object(document?.texts);
  return values.map((action, index) => {
    const { image: _, ...exact } = programChangeOf(texts[index]?.upgrade ?? {});
    return { ...action, ...(action.upgrade && { upgrade: { ...action.upgrade, ...exact } }) };
  });
}

function sectionPathOf({ group, container }: Upgrade, network: Experiment["network"]): string {
  const pods = group === undefined ? "network" : `network.groups.${group}`;
  const [first] = systemOf(network).containers?.(network, group) ?? [];
  return container === undefined || container === first ? pods : `${pods}.containers.${container}`;
}
