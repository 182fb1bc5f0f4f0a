import { createHash } from "node:crypto";
import { collectFindings, type ValidationFinding, valueRange } from "../advice/fixes.ts";
import type { Experiment } from "../experiment.ts";
import { kindNeeds, type WrittenTarget } from "../faults/faults.ts";
import { missingOrdinalProblems } from "../links/problems.ts";
import { type EndpointGroup, type GroupSelector, isGroupSelector, type PodGroup } from "../network/groups.ts";
import { systemOf } from "../systems/index.ts";
import { mapSelections, selectionsOf } from "./selections.ts";
import type { Ordinals } from "./zones.ts";

/**
 * Returns the groups whose pods are endpoints of a run: all groups if the experiment uses any of them, and otherwise
 * none. A pod therefore has the same ordinal in every run in which it has one.
 */
export function endpointGroups(experiment: Experiment): EndpointGroup[] {
  const { network } = experiment;
  const system = systemOf(network);
  const groups = system.groups?.(network) ?? [];
  if (!usesGroups(experiment, groups)) return [];
  let next = system.members(network);
  return groups.map((group) => ({ ...group, ordinals: Array.from({ length: group.replicas }, () => next++) }));
}

/** Decides whether the pods of groups are endpoints. */
const usesGroups = (experiment: Experiment, groups: readonly PodGroup[]): boolean =>
  groups.some(({ followsChain, receivesLoad, relays }) => followsChain || receivesLoad || relays) ||
  experiment.actions.some(({ upgrade }) => upgrade?.group !== undefined) ||
  experiment.faults.some(({ kind }) => kindNeeds(kind, "chart")) ||
  groupSelectorsOf(experiment).length > 0;

/** Returns the number of pods in the groups that are endpoints. */
export const groupPodCount = (experiment: Experiment): number =>
  endpointGroups(experiment).reduce((sum, { replicas }) => sum + replicas, 0);

/** Returns the run parameters that describe the API of the members and of the groups that are endpoints. */
export function clientParameters(experiment: Experiment): Readonly<Record<string, unknown>> {
  const groups = endpointGroups(experiment).map(({ name, client }) => [name, client]);
  const members = systemOf(experiment.network).client?.(experiment.network);
  return { ...members, ...(groups.length > 0 && { groups: Object.fromEntries(groups) }) };
}

/** Returns the groups that have a pod in a resolved target. */
export const groupsHit = (target: WrittenTarget, groups: readonly EndpointGroup[]): EndpointGroup[] =>
  groups.filter(({ ordinals }) => "ordinals" in target && ordinals.some((one) => target.ordinals.includes(one)));

/** Returns the items of a list of link ends, or the selection itself if it is not a list. */
const itemsOf = (selection: unknown, path: string): { readonly item: unknown; readonly path: string }[] =>
  Array.isArray(selection)
    ? selection.map((item: unknown, index) => ({ item, path: `${path}[${index}]` }))
    : [{ item: selection, path }];

/** Returns the group selectors of faults, actions and declared zones, with their paths. */
function groupSelectorsOf(experiment: Experiment) {
  const { zones = [] } = experiment.placement ?? {};
  const inZones = Object.entries(Array.isArray(zones) ? {} : zones).map(([zone, selection]) => ({
    selection,
    path: `placement.zones.${zone}`,
  }));
  return [...selectionsOf(experiment), ...inZones]
    .flatMap(({ selection, path }) => itemsOf(selection, path))
    .flatMap(({ item, path }) => (isGroupSelector(item) ? [{ selector: item, path }] : []));
}

/** Returns the ordinals in the run of a group's pods, or of those with the given ordinals within the group. */
export function ordinalsInRun({ group, ordinals }: GroupSelector, groups: readonly EndpointGroup[]): number[] {
  const all = groups.find(({ name }) => name === group)?.ordinals ?? [];
  return all.filter((_, inGroup) => ordinals?.includes(inGroup) ?? true);
}

/** The type of a fault or an action in which ordinals have replaced group selectors and lists of link ends. */
type Resolved<Value> = Value extends GroupSelector
  ? Ordinals
  : Value extends readonly (infer Item)[]
    ? [Item] extends [GroupSelector | Ordinals]
      ? Ordinals
      : { [Index in keyof Value]: Resolved<Value[Index]> }
    : { [Key in keyof Value]: Resolved<Value[Key]> };

type WithOrdinals<Written> = {
  [Key in keyof Written]: Key extends "faults" | "actions" ? Resolved<Written[Key]> : Written[Key];
};

/** An experiment whose faults and actions select the pods of groups by their ordinals in the run. */
export type ExperimentWithOrdinals = WithOrdinals<Experiment>;

/**
 * Replaces group selectors and lists of link ends with ordinals. A `count` takes the pods that other selectors use
 * least, so that concurrent faults and the two ends of a link avoid each other. The seed breaks ties.
 */
export function withGroupOrdinals(experiment: Experiment): ExperimentWithOrdinals {
  const groups = endpointGroups(experiment);
  const used = selectionsOf(experiment)
    .flatMap(({ selection, path }) => itemsOf(selection, path))
    .flatMap(({ item }) => (isGroupSelector(item) && item.count === undefined ? ordinalsInRun(item, groups) : []));
  const uses = (ordinal: number): number => used.filter((one) => one === ordinal).length;
  const draw = (ordinal: number): number =>
    createHash("sha256").update(`${experiment.seed} ${ordinal}`).digest().readUInt32BE();

  const resolveGroup = (selector: GroupSelector): Ordinals & { readonly place: string } => {
    const ordinals = ordinalsInRun(selector, groups)
      .sort((one, other) => uses(one) - uses(other) || draw(one) - draw(other))
      .slice(0, selector.count)
      .sort((one, other) => one - other);
    if (selector.count !== undefined) used.push(...ordinals);
    const all = ordinalsInRun({ group: selector.group }, groups);
    const some = ordinals.length < all.length ? ` ordinal ${ordinals.map((one) => all.indexOf(one)).join(", ")}` : "";
    return { ordinals, place: `group ${selector.group}${some}` };
  };
  const resolveList = (ends: readonly (GroupSelector | Ordinals)[]): Ordinals => {
    const parts = ends.map((end) =>
      isGroupSelector(end) ? resolveGroup(end) : { ...end, place: `ordinal ${end.ordinals.join(", ")}` },
    );
    const ordinals = [...new Set(parts.flatMap((part) => part.ordinals))];
    return { ordinals, place: parts.map(({ place }) => place).join(" + ") };
  };
  return mapSelections(experiment, (selection) => {
    if (Array.isArray(selection)) return resolveList(selection);
    return isGroupSelector(selection) ? resolveGroup(selection) : selection;
  }) as ExperimentWithOrdinals;
}

/** Returns the problems of group selectors, and of the members in lists of link ends. */
export function groupSelectorProblems(experiment: Experiment): ValidationFinding[] {
  const groups = endpointGroups(experiment);
  const members = systemOf(experiment.network).members(experiment.network);
  const listed = selectionsOf(experiment).flatMap(({ selection, path }) =>
    Array.isArray(selection) ? itemsOf(selection, path) : [],
  );
  return [
    ...groupSelectorsOf(experiment).flatMap(({ selector, path }) => selectorProblems(selector, groups, path)),
    ...listed.flatMap(({ item, path }) =>
      isGroupSelector(item) ? [] : missingOrdinalProblems((item as Ordinals).ordinals, members, "member", path),
    ),
  ];
}

function selectorProblems(
  { group: name, ordinals, count }: GroupSelector,
  groups: readonly PodGroup[],
  path: string,
): ValidationFinding[] {
  const group = groups.find((one) => one.name === name);
  if (group === undefined) {
    const fix = [...groups.map((one) => ({ [`${path}.group`]: one.name })), "add the group to network.groups"];
    return [{ path: `${path}.group`, rule: `there is no group "${name}".`, fix }];
  }
  return [
    ...missingOrdinalProblems(ordinals ?? [], group.replicas, `${name} pod`, path),
    ...collectFindings(
      count !== undefined &&
        ordinals !== undefined && {
          path: `${path}.count`,
          rule: "pods are selected by `ordinals` or by `count`, not by both.",
          fix: { [`${path}.count`]: null },
        },
      count !== undefined &&
        count > group.replicas && {
          path: `${path}.count`,
          rule: `${count} pods cannot be selected: the group ${name} has ${group.replicas}.`,
          fix: { [`${path}.count`]: valueRange(1, group.replicas) },
        },
    ),
  ];
}
