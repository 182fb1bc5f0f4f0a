import { collectFindings, type ValidationFinding } from "../advice/fixes.ts";
import { formatNameList } from "../errors.ts";
import type { Experiment } from "../experiment.ts";
import type { EndpointGroup } from "../network/groups.ts";
import { type ExperimentWithOrdinals, endpointGroups, ordinalsInRun, withGroupOrdinals } from "./endpoint-groups.ts";
import type { Toleration } from "./section.ts";
import { mapSelections, selectionsOf } from "./selections.ts";
import {
  findTopologySelectors,
  mapTopologySelectors,
  resolveTopologySelector,
  splitTopologySelector,
  type TopologySelector,
} from "./zones.ts";

type WithPlacement = Pick<Experiment, "placement">;

/** Returns the tolerations as Kubernetes expects them. */
export const tolerationsOf = ({ placement }: WithPlacement): Toleration[] =>
  (placement?.tolerations ?? []).map((one) => ({
    ...one,
    operator: one.operator ?? (one.value === undefined ? "Exists" : "Equal"),
  }));

/**
 * Returns the declared zone of each pod by ordinal, or undefined if the experiment declares no zones. A list of zones is
 * assigned in turn to the members, and again from its start to the pods of each group.
 */
export function declaredZones(
  { placement }: WithPlacement,
  members: number,
  groups: readonly EndpointGroup[] = [],
): ReadonlyMap<number, string> | undefined {
  const { zones } = placement ?? {};
  if (zones === undefined) return undefined;
  if (!Array.isArray(zones)) return new Map(listedZones(zones, groups));
  const sets = [Array.from({ length: members }, (_, ordinal) => ordinal), ...groups.map(({ ordinals }) => ordinals)];
  return new Map(sets.flatMap((set) => set.map((ordinal, turn) => [ordinal, zones[turn % zones.length] ?? ""])));
}

type ZoneLists = Exclude<NonNullable<Experiment["placement"]>["zones"], string[] | undefined>;

/** Returns the ordinal and the zone of each listed pod. */
const listedZones = (zones: ZoneLists, groups: readonly EndpointGroup[]) =>
  Object.entries(zones).flatMap(([zone, items]) =>
    items
      .flatMap((item) => (typeof item === "number" ? item : ordinalsInRun(item, groups)))
      .map((ordinal) => [ordinal, zone] as const),
  );

/** Returns the nodes and zones that faults and actions select, with their paths. */
export const topologySelectorsOf = (experiment: Pick<Experiment, "faults" | "actions">) =>
  selectionsOf(experiment).flatMap(({ selection, path }) => findTopologySelectors(selection, path));

/** True if faults select zones by the labels of nodes. */
export const readsZoneLabels = (experiment: Experiment): boolean =>
  experiment.placement?.zones === undefined && topologySelectorsOf(experiment).some(({ place }) => "zone" in place);

/** Replaces groups and declared zones in faults and actions with the ordinals of their pods. */
export function withOrdinals(written: Experiment, members: number): ExperimentWithOrdinals {
  const experiment = withGroupOrdinals(written);
  const zones = declaredZones(written, members, endpointGroups(written));
  if (zones === undefined) return experiment;
  const resolve = (place: TopologySelector) => {
    const inside = "zone" in place ? resolveTopologySelector(place, zones) : place;
    return typeof inside === "string" ? place : inside;
  };
  return mapSelections(experiment, (selection) => mapTopologySelectors(selection, resolve));
}

/**
 * Returns the problems of zones and node or zone selectors that do not fit the members, and of tolerations that
 * Kubernetes would reject.
 */
export function placementProblems(experiment: Experiment, members: number): ValidationFinding[] {
  const { zones: written = [], tolerations = [] } = experiment.placement ?? {};
  const items = Array.isArray(written) ? [] : Object.values(written).flat();
  const listed = items.filter((item) => typeof item === "number");
  const groups = endpointGroups(experiment);
  const groupPods = items.flatMap((item) => (typeof item === "number" ? [] : ordinalsInRun(item, groups)));
  const zones = declaredZones(experiment, members, groups);
  const names = [...new Set(zones?.values())];
  const wrong = new Set(listed.filter((ordinal, index) => ordinal >= members || listed.indexOf(ordinal) < index));
  return [
    ...collectFindings(
      wrong.size > 0 && {
        path: "placement.zones",
        rule: `each ordinal must be from 0 to ${members - 1} and in one zone only, which is not true of ${formatNameList([...wrong].map(String))}.`,
        fix: ["correct these ordinals", { "placement.zones": Object.keys(written) }],
      },
      new Set(groupPods).size < groupPods.length && {
        path: "placement.zones",
        rule: "a pod of a group is listed more than once.",
        fix: ["list each pod in one zone only", { "placement.zones": Object.keys(written) }],
      },
    ),
    ...tolerations.flatMap(({ key, operator, value }, index) =>
      collectFindings(
        (key === undefined ? operator === "Equal" || value !== undefined : operator === "Exists" && !!value) && {
          path: `placement.tolerations[${index}]`,
          rule: "a value needs a key and the operator Equal.",
          fix: { [`placement.tolerations[${index}]`]: { key: key ?? "dedicated", value: value ?? "" } },
        },
      ),
    ),
    ...topologySelectorsOf(experiment).flatMap(({ place, path }): ValidationFinding[] => {
      const [kind, which] = splitTopologySelector(place);
      const field = `${path}.${kind}`;
      if (typeof which !== "string" && which.of >= members) {
        const rule = `there is no member ${which.of} among ${members}, which are 0 to ${members - 1}.`;
        return [{ path: `${field}.of`, rule, fix: { [`${field}.of`]: 0 } }];
      }
      const inside = kind === "zone" && zones !== undefined ? resolveTopologySelector(place, zones) : undefined;
      const fix =
        names.length === 0 ? { "placement.zones": null } : names.slice(0, 5).map((name) => ({ [field]: name }));
      return typeof inside === "string" ? [{ path: field, rule: `${inside}.`, fix }] : [];
    }),
  ];
}
