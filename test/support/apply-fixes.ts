import { parsePath } from "../../schema/advice/zod-issues.ts";
import type { Problem } from "../../schema/errors.ts";

export type ExperimentInput = Record<string, unknown>;

/** Returns a copy with `value` at a path such as `faults[0].at`. Creates missing parents; undefined deletes the key. */
export function setAtPath(experiment: ExperimentInput, path: string, value: unknown): ExperimentInput {
  const copy = structuredClone(experiment);
  const segments = parsePath(path);
  let parent = copy as Record<PropertyKey, unknown>;
  segments.slice(0, -1).forEach((segment, index) => {
    parent[segment] ??= typeof segments[index + 1] === "number" ? [] : {};
    parent = parent[segment] as Record<PropertyKey, unknown>;
  });
  const last = segments.at(-1) ?? "";
  if (value !== undefined) parent[last] = value;
  else if (Array.isArray(parent)) parent.splice(Number(last), 1);
  else delete parent[last];
  return copy;
}

/** Returns one edited copy of the experiment for each fix that the problem suggests. */
export const applySuggestedFixes = ({ edits = [] }: Problem, experiment: ExperimentInput): ExperimentInput[] =>
  edits.map((edit) =>
    Object.entries(edit).reduce((edited, [path, value]) => setAtPath(edited, path, value ?? undefined), experiment),
  );
