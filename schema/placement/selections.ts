import type { Experiment } from "../experiment.ts";

type Schedule = Pick<Experiment, "faults" | "actions">;
type Replace = (selection: unknown, path: string) => unknown;

/** Returns a copy of an experiment in which each target and each link end of its faults and actions is replaced. */
export function mapSelections<Written extends Schedule>(experiment: Written, replace: Replace): Written {
  const faults = experiment.faults.map((fault, index) =>
    "links" in fault
      ? { ...fault, links: mapLinkEnds(fault.links, replace, `faults[${index}].links`) }
      : { ...fault, target: replace(fault.target, `faults[${index}].target`) },
  );
  const actions = experiment.actions.map(({ request, ...action }, index) => ({
    ...action,
    ...(request && { request: { ...request, target: replace(request.target, `actions[${index}].request.target`) } }),
  }));
  return { ...experiment, faults, actions };
}

function mapLinkEnds(links: string | object, replace: Replace, path: string): unknown {
  if (typeof links === "string") return links;
  if ("between" in links && Array.isArray(links.between))
    return { between: links.between.map((end: unknown, index) => replace(end, `${path}.between[${index}]`)) };
  return Object.fromEntries(Object.entries(links).map(([name, end]) => [name, replace(end, `${path}.${name}`)]));
}

/** Returns the targets and link ends of an experiment's faults and actions, with their paths. */
export function selectionsOf(experiment: Schedule): { readonly selection: unknown; readonly path: string }[] {
  const found: { selection: unknown; path: string }[] = [];
  mapSelections(experiment, (selection, path) => found.push({ selection, path }));
  return found;
}
