import { stringifyExactJson } from "../schema/files/exact-numbers.ts";
import type { Changes } from "../schema/load.ts";
import type { RunChanges } from "./network-types.ts";

/** Returns the fields that the changes of a run replace, by path. */
export function fieldsOfRun({ workload = {}, ...others }: RunChanges): Record<string, unknown> {
  const nested = typeof workload === "object" ? Object.entries(workload) : [];
  return { ...others, ...Object.fromEntries(nested.map(([key, value]) => [`workload.${key}`, value])) };
}

/** Writes values in the notation of `--set`. */
export const overridesOf = (fields: Readonly<Record<string, unknown>>): Changes =>
  Object.fromEntries(
    Object.entries(fields).flatMap(([path, value]) => (value === undefined ? [] : [[path, stringifyExactJson(value)]])),
  );
