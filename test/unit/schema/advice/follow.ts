import { parsePath } from "../../../../schema/advice/zod-issues.ts";
import type { Problem } from "../../../../schema/errors.ts";

export type Written = Record<string, unknown>;

/** Sets the value at a path such as `faults[0].at`, and makes what is missing on the way; undefined removes it. */
export function change(written: Written, path: string, value: unknown): Written {
  const copy = structuredClone(written);
  const segments = parsePath(path);
  let place = copy as Record<PropertyKey, unknown>;
  segments.slice(0, -1).forEach((segment, index) => {
    place[segment] ??= typeof segments[index + 1] === "number" ? [] : {};
    place = place[segment] as Record<PropertyKey, unknown>;
  });
  const last = segments.at(-1) ?? "";
  if (value !== undefined) place[last] = value;
  else if (Array.isArray(place)) place.splice(Number(last), 1);
  else delete place[last];
  return copy;
}

/** The file after each of the edits that a problem advises. */
export const follow = ({ edits = [] }: Problem, written: Written): Written[] =>
  edits.map((edit) =>
    Object.entries(edit).reduce((all, [path, value]) => change(all, path, value ?? undefined), written),
  );
