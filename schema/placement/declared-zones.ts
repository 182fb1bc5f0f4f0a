import { collectFindings, type ValidationFinding } from "../advice/fixes.ts";
import { formatNameList } from "../errors.ts";
import type { Experiment } from "../experiment.ts";
import type { Toleration } from "./section.ts";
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

/** Returns the declared zone of each member by ordinal, or undefined if the experiment declares no zones. */
export function declaredZones({ placement }: WithPlacement, members: number): ReadonlyMap<number, string> | undefined {
  const { zones } = placement ?? {};
  if (zones === undefined) return undefined;
  return new Map(
    Array.isArray(zones)
      ? Array.from({ length: members }, (_, ordinal) => [ordinal, zones[ordinal % zones.length] ?? ""] as const)
      : Object.entries(zones).flatMap(([zone, ordinals]) => ordinals.map((ordinal) => [ordinal, zone] as const)),
  );
}

/** Returns the nodes and zones that faults and actions select, with their paths. */
export const topologySelectorsOf = ({ faults, actions }: Pick<Experiment, "faults" | "actions">) => [
  ...faults.flatMap((fault, index) =>
    "links" in fault
      ? findTopologySelectors(fault.links, `faults[${index}].links`)
      : findTopologySelectors(fault.target, `faults[${index}].target`),
  ),
  ...actions.flatMap(({ request }, index) =>
    findTopologySelectors(request?.target, `actions[${index}].request.target`),
  ),
];

/** True if faults select zones by the labels of nodes. */
export const readsZoneLabels = (experiment: Experiment): boolean =>
  experiment.placement?.zones === undefined && topologySelectorsOf(experiment).some(({ place }) => "zone" in place);

/** Replaces declared zones in faults and actions with the ordinals of their members. */
export function withDeclaredZones(experiment: Experiment, members: number): Experiment {
  const zones = declaredZones(experiment, members);
  if (zones === undefined) return experiment;
  const resolve = (place: TopologySelector) => {
    const inside = "zone" in place ? resolveTopologySelector(place, zones) : place;
    return typeof inside === "string" ? place : inside;
  };
  const faults = experiment.faults.map((fault) =>
    "links" in fault
      ? { ...fault, links: mapTopologySelectors(fault.links, resolve) }
      : { ...fault, target: mapTopologySelectors(fault.target, resolve) },
  );
  const actions = experiment.actions.map(({ request, ...action }) => ({
    ...action,
    ...(request && { request: { ...request, target: mapTopologySelectors(request.target, resolve) } }),
  }));
  return { ...experiment, faults, actions } as Experiment;
}

/**
 * Returns the problems of zones and node or zone selectors that do not fit the members, and of tolerations that
 * Kubernetes would reject.
 */
export function placementProblems(experiment: Experiment, members: number): ValidationFinding[] {
  const { zones: written = [], tolerations = [] } = experiment.placement ?? {};
  const listed = Array.isArray(written) ? [] : Object.values(written).flat();
  const zones = declaredZones(experiment, members);
  const names = [...new Set(zones?.values())];
  const wrong = new Set(listed.filter((ordinal, index) => ordinal >= members || listed.indexOf(ordinal) < index));
  return [
    ...collectFindings(
      wrong.size > 0 && {
        path: "placement.zones",
        rule: `each ordinal must be from 0 to ${members - 1} and in one zone only, which is not true of ${formatNameList([...wrong].map(String))}.`,
        fix: ["correct these ordinals", { "placement.zones": Object.keys(written) }],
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
