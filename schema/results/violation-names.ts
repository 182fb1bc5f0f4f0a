/** The names of renamed kinds of violations, by ID. JSON files keep the IDs, because existing scripts compare them. */
const names: ReadonlyMap<string, string> = new Map([
  ["old-values", "stale-reads"],
  ["different-data", "missing-writes"],
]);

/** Returns the name that messages, reports and file names use for a kind of violation. */
export const violationName = (kind: string): string => names.get(kind) ?? kind;
