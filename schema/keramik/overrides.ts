import { parsePath } from "../advice/zod-issues.ts";
import { InputError } from "../errors.ts";
import { schemaKeysAt, writtenJsonSchema } from "../json-schema.ts";
import { keramikSchemas, type Resource } from "./resources.ts";

/** The Keramik resources that make up one experiment. */
export interface SelectedResources {
  readonly Network: Resource;
  readonly Simulation: Resource | undefined;
}

const kinds = ["Network", "Simulation"] as const;
const fieldsOf = (kind: (typeof kinds)[number], section: string): string[] =>
  schemaKeysAt(writtenJsonSchema(keramikSchemas[kind]), [section]);

/** Returns the resource kind that has a field, such as `spec.replicas`. If both kinds have it, returns Network. */
function findKindWithField(path: string): (typeof kinds)[number] | undefined {
  const [section = "", field = ""] = parsePath(path).map(String);
  return kinds.find((kind) => fieldsOf(kind, section).includes(field));
}

/**
 * Returns true for a field of the Network. Such a field keeps its value when another Simulation runs on the network.
 */
export const isNetworkField = (path: string): boolean => findKindWithField(path) === "Network";

/**
 * Overrides fields of the resources.
 *
 * @throws InputError if neither resource has a field
 */
export function applyKeramikOverrides(chosen: SelectedResources, changes: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(changes)) {
    const kind = findKindWithField(path);
    if (kind === undefined) {
      const known = new Set(kinds.flatMap((one) => fieldsOf(one, "spec")));
      const fix = `There are ${[...known].map((name) => `spec.${name}`).join(", ")}.`;
      throw new InputError([{ at: "--set", path, rule: "neither a Network nor a Simulation has this field.", fix }]);
    }
    const resource = chosen[kind];
    if (resource === undefined) {
      const fix = "Name the Simulation's file too.";
      throw new InputError([{ at: "--set", path, rule: "there is no Simulation to set it on.", fix }]);
    }
    resource.document.set([...resource.root, ...parsePath(path)], text);
  }
}
