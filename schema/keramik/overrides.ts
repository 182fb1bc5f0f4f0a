import { parsePath } from "../advice/zod-issues.ts";
import { InputError } from "../errors.ts";
import { experimentSchema } from "../experiment.ts";
import { schemaKeysAt, writtenJsonSchema } from "../json-schema.ts";
import type { Changes } from "../overrides.ts";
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

const sectionOf = (path: string): string => String(parsePath(path)[0]);

/** Returns true for a path of an experiment file, such as `observe.prometheus`. It applies after the conversion. */
export const isExperimentField = (path: string): boolean =>
  Object.hasOwn(experimentSchema("ceramic").shape, sectionOf(path));

/** The sections of an experiment that take the place of a Simulation. */
const runSections = ["seed", "workload", "faults", "actions", "objectives"];

/** Returns true for a field that keeps its value when another Simulation runs on the network. */
export const isNetworkField = (path: string): boolean =>
  isExperimentField(path) ? !runSections.includes(sectionOf(path)) : findKindWithField(path) === "Network";

/**
 * Overrides fields of the resources.
 *
 * @throws InputError if neither resource has a field
 */
export function applyKeramikOverrides(chosen: SelectedResources, changes: Changes): void {
  for (const [path, text] of Object.entries(changes)) {
    const kind = findKindWithField(path);
    if (kind === undefined) {
      const known = new Set(kinds.flatMap((one) => fieldsOf(one, "spec")));
      const fix = `There are ${[...known].map((name) => `spec.${name}`).join(", ")}, and the fields of an experiment, such as observe.prometheus.`;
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
