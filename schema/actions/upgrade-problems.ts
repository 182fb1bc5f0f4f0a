import { collectFindings, orLess, type ValidationFinding, valueRange } from "../advice/fixes.ts";
import type { Experiment } from "../experiment.ts";
import { missingOrdinalProblems } from "../links/problems.ts";
import { systemOf } from "../systems/index.ts";
import { type Action, peakMemberCount, sortActionsByTime } from "./actions.ts";
import { type MemberSelection, type PodSet, selectedOrdinals } from "./upgrade-procedure.ts";
import { changedVersionOf, type Upgrade } from "./upgrades.ts";

/** An upgrade action with its position in the experiment file. */
type UpgradeAction = Action & { readonly upgrade: Upgrade; readonly index: number };

/** Returns the upgrade actions in the order of their execution. */
export const upgradeActions = ({ actions }: Pick<Experiment, "actions">): UpgradeAction[] =>
  sortActionsByTime(actions).flatMap(({ upgrade, ...action }) => (upgrade === undefined ? [] : { ...action, upgrade }));

/** Returns the pods among which an upgrade selects. */
export function podSetOf({ network, actions }: Experiment, { group }: Upgrade): PodSet {
  const { members, groups, validators } = systemOf(network);
  if (group === undefined) return { size: peakMemberCount(members(network), actions), validators };
  return { size: groups?.(network).find(({ name }) => name === group)?.replicas ?? 0 };
}

/** Returns a problem for each upgrade that cannot be executed or would have no effect. */
export function upgradeProblems(experiment: Experiment, membersHaveVolumes: boolean): ValidationFinding[] {
  const problems = [
    ...experiment.actions.flatMap(({ precedesLoad, upgrade }, index) => {
      const path = `actions[${index}].at`;
      const rule = "only an upgrade can precede the load.";
      return precedesLoad && upgrade === undefined ? { path, rule, fix: { [path]: "0s" } } : [];
    }),
    ...upgradeActions(experiment).flatMap((action) => [
      ...targetProblems(action, experiment),
      ...procedureProblems(action, experiment, membersHaveVolumes),
    ]),
  ];
  return problems.length > 0 ? problems : unchangedVersionProblems(experiment);
}

function targetProblems({ upgrade, index }: UpgradeAction, experiment: Experiment): ValidationFinding[] {
  const { network } = experiment;
  const { group, container } = upgrade;
  const path = `actions[${index}].upgrade`;
  const system = systemOf(network);
  const groups = system.groups?.(network).map(({ name }) => name) ?? [];
  if (group !== undefined && !groups.includes(group)) {
    const fix = [...groups, null].map((name) => ({ [`${path}.group`]: name }));
    return [{ path: `${path}.group`, rule: `there is no group "${group}".`, fix }];
  }
  const containers = system.containers?.(network, group) ?? [];
  if (container !== undefined && !containers.includes(container)) {
    const rule = `the ${group === undefined ? "members" : `${group} pods`} have no container ${container} to upgrade.`;
    return [{ path: `${path}.container`, rule, fix: containers.map((name) => ({ [`${path}.container`]: name })) }];
  }
  const pods = podSetOf(experiment, upgrade);
  return [
    ...selectionProblems(upgrade.members, pods, `${path}.members`),
    ...(["late", "crashes"] as const).flatMap((field) => {
      const free = new Set(selectedOrdinals(upgrade.members, pods));
      return (upgrade[field] ?? []).flatMap(({ members }, position) => {
        const place = `${path}.${field}[${position}]`;
        const taken = selectedOrdinals(members, pods).find((ordinal) => !free.delete(ordinal));
        if (taken === undefined) return selectionProblems(members, pods, `${place}.members`);
        const rule = `member ${taken} is not upgraded, or is already in this list.`;
        return { path: `${place}.members`, rule, fix: ["select other members", { [place]: null }] };
      });
    }),
  ];
}

function selectionProblems(selection: MemberSelection | undefined, pods: PodSet, path: string): ValidationFinding[] {
  const fix = { [path]: valueRange(1, pods.size) };
  if (typeof selection !== "object") {
    const rule = `cannot upgrade ${selection} members: the network has ${pods.size}.`;
    return collectFindings((selection ?? 0) > pods.size && { path, rule, fix });
  }
  if ("ordinals" in selection) return missingOrdinalProblems(selection.ordinals, pods.size, "member", path);
  const rule = `no member has ${selection.weight} of the voting weight.`;
  return collectFindings(selectedOrdinals(selection, pods).length === 0 && { path, rule, fix });
}

function procedureProblems(
  { upgrade, index, when, precedesLoad }: UpgradeAction,
  { network, workload }: Experiment,
  membersHaveVolumes: boolean,
): ValidationFinding[] {
  const path = `actions[${index}].upgrade`;
  const { hasBlocks, groups, haltLine } = systemOf(network);
  const hasVolumes = groups?.(network).find(({ name }) => name === upgrade.group)?.hasVolume ?? membersHaveVolumes;
  const refuse = (fields: readonly (keyof Upgrade)[], rule: string): ValidationFinding[] =>
    fields
      .filter((field) => upgrade[field] !== undefined)
      .map((field) => ({ path: `${path}.${field}`, rule, fix: { [`${path}.${field}`]: null } }));
  if (haltLine === undefined && upgrade.proposal !== undefined)
    return refuse(["proposal"], "it needs a chain whose preset can propose upgrades.");
  if (precedesLoad) {
    const fields = [
      upgrade.proposal === undefined ? "switch" : "proposal",
      "stop",
      "late",
      "interval",
      "activatesAt",
      "crashes",
    ] as const;
    return refuse(fields, "an upgrade at `start` replaces its members at once, before anything is measured.");
  }
  const followsChain = groups?.(network).find(({ name }) => name === upgrade.group)?.followsChain ?? hasBlocks;
  const { measure } = workload.phases;
  return [
    ...(hasVolumes ? [] : refuse(["crashes"], "the pods have no volume, so they cannot crash at a disk operation.")),
    ...(followsChain ? [] : refuse(["switch", "activatesAt"], "the pods have no block height; that needs `chain`.")),
    ...(upgrade.switch === undefined
      ? refuse(["stop", "late"], "it needs a coordinated upgrade, with `switch`.")
      : refuse(["interval", "activatesAt"], "it applies only to a rolling upgrade, without `switch`.")),
    ...collectFindings(
      followsChain === true &&
        upgrade.switch !== undefined &&
        when === undefined && {
          path: `actions[${index}].at`,
          rule: "a coordinated upgrade happens at a block.",
          fix: { [`actions[${index}].at`]: { height: 50 } },
        },
    ),
    ...(upgrade.late ?? []).flatMap(({ delay }, position) => {
      const place = `${path}.late[${position}].delay`;
      const rule = "these members would switch after the measure phase.";
      return delay < measure ? [] : { path: place, rule, fix: { [place]: orLess(`${Math.floor(measure / 2)}ms`) } };
    }),
  ];
}

function unchangedVersionProblems(experiment: Experiment): ValidationFinding[] {
  const { network } = experiment;
  const versions = new Map<string, string | undefined>();
  return upgradeActions(experiment).flatMap(({ upgrade, index }) => {
    const { group, container = systemOf(network).containers?.(network, group)[0] } = upgrade;
    const version = changedVersionOf(network, upgrade);
    const changed = selectedOrdinals(upgrade.members, podSetOf(experiment, upgrade))
      .map((ordinal) => JSON.stringify([group, ordinal, container]))
      .filter((key) => versions.get(key) !== version);
    for (const key of changed) versions.set(key, version);
    const rule = "the members already run this version at that time.";
    return changed.length > 0 ? [] : { path: `actions[${index}].upgrade`, rule, fix: { [`actions[${index}]`]: null } };
  });
}
