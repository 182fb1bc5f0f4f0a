import { podSetOf, upgradeActions } from "../../schema/actions/upgrade-problems.ts";
import { type MemberSelection, selectedOrdinals } from "../../schema/actions/upgrade-procedure.ts";
import {
  applyUpgrade,
  changedVersionOf,
  type Upgrade,
  versionLabel,
  versionText,
} from "../../schema/actions/upgrades.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { isGroupPod } from "../../schema/network/groups.ts";
import type { Endpoint, PlannedUpgrade } from "../../schema/run/spec.ts";
import { systemOf } from "../../schema/systems/index.ts";

export interface UpgradeDeployment {
  readonly endpoints: readonly Endpoint[];
  /** Returns the patch of a container for another `network` section. If omitted, upgrades change only the image. */
  readonly programOf?:
    | ((network: Experiment["network"], container?: string, group?: string) => PlannedUpgrade["program"])
    | undefined;
}

type UntimedUpgrade = Omit<PlannedUpgrade, "index" | "atMs" | "when">;

/** Plans the upgrades of an experiment, by the index of their action. */
export function planUpgrades(
  experiment: Experiment,
  { endpoints, programOf }: UpgradeDeployment,
): ReadonlyMap<number, UntimedUpgrade> {
  const { network } = experiment;
  const planned = new Map<number, UntimedUpgrade>();
  const before = [versionText(network)];
  let section = network;
  for (const { index, upgrade } of upgradeActions(experiment)) {
    const { container, group, oneWay, interval, activatesAt } = upgrade;
    section = applyUpgrade(network, upgrade, section);
    const version = versionText(section);
    planned.set(index, {
      kind: "upgrade",
      ...planPods(upgrade, experiment, endpoints),
      oneWay,
      version,
      // The record of the stored data has only the versions of the members.
      before: group === undefined ? before.filter((one) => one !== version) : [],
      program: programOf?.(section, container, group) ?? { image: String(upgrade.image) },
      label: versionLabel(upgrade),
      ...(changedVersionOf(network, upgrade) === undefined && { isOriginal: true }),
      ...(interval !== undefined && { intervalMs: interval }),
      ...(activatesAt !== undefined && { activatesAt }),
      ...(upgrade.switch !== undefined && { switch: upgrade.switch }),
      ...(killsOldVersion(upgrade) && { kills: true }),
      // The upgrade of a group at the same block follows the proposal of the members.
      ...(upgrade.proposal !== undefined && group === undefined && { proposal: upgrade.proposal }),
    });
    before.push(version);
  }
  return planned;
}

const killsOldVersion = ({ stop, proposal }: Upgrade): boolean =>
  stop === undefined ? proposal !== undefined : stop === "kill";

function planPods(upgrade: Upgrade, experiment: Experiment, endpoints: readonly Endpoint[]) {
  const { members, group, late, crashes } = upgrade;
  const { isOtherProgram = () => false } = systemOf(experiment.network);
  const candidates = endpoints.filter((endpoint) =>
    isGroupPod(endpoint) ? endpoint.group === group : group === undefined && !isOtherProgram(endpoint),
  );
  const all = candidates.map(({ pod }) => pod).toReversed();
  const byOrdinal = new Map(candidates.map(({ pod, ordinal, groupOrdinal = ordinal }) => [groupOrdinal, pod]));
  const podsOf = (selection: MemberSelection): string[] =>
    typeof selection === "number"
      ? all.slice(0, selection)
      : selectedOrdinals(selection, podSetOf(experiment, upgrade)).flatMap((ordinal) => byOrdinal.get(ordinal) ?? []);
  const delays = late?.flatMap((one) => podsOf(one.members).map((pod) => [pod, one.delay] as const));
  const points = crashes?.flatMap(({ members: some, ...crash }) => podsOf(some).map((pod) => [pod, crash] as const));
  return {
    pods: typeof members === "object" ? podsOf(members) : all,
    // The conductor resolves a count, because the number of members can change during the run.
    ...(typeof members === "number" && { members }),
    ...(delays && { delaysMs: Object.fromEntries(delays) }),
    ...(points && { crashes: Object.fromEntries(points) }),
  };
}
