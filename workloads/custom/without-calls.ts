/** Selects the requests of a custom network that `orrery conformance` can send without its connector program. */
import type { RunSpec } from "../../schema/run/spec.ts";
import { clientSchema } from "./parameters.ts";

interface RequestsWithoutCalls {
  readonly parameters: RunSpec["parameters"];
  /** The fields of the experiment that are not among the parameters, such as `operations.transfer`. */
  readonly omitted: readonly string[];
}

const isCall = (request: unknown): boolean => Object(request).call !== undefined;

/** Returns undefined if every request needs the connector. */
export function withoutCalls(parameters: RunSpec["parameters"]): RequestsWithoutCalls | undefined {
  const { operations, prepare, role, chain } = clientSchema.parse(parameters);
  const sections = Object.entries({ prepare, role, chain }).filter(([, section]) => section !== undefined);
  const omittedSections = sections
    .filter(([name, section]) => (name === "chain" ? Object.values(Object(section)).some(isCall) : isCall(section)))
    .map(([name]) => name);
  // The rules for writes, reads and deletes need each other.
  const keyed = Object.values(operations).filter(({ writes, reads, deletes }) => writes || reads || deletes);
  const omittedOperations = Object.entries(operations)
    .filter(([, operation]) => isCall(operation) || (keyed.includes(operation) && keyed.some(isCall)))
    .map(([name]) => name);
  const kept = Object.entries(operations).filter(([name]) => !omittedOperations.includes(name));
  if (kept.length === 0 && omittedSections.length === sections.length) return undefined;
  return {
    parameters: {
      ...parameters,
      ...Object.fromEntries(omittedSections.map((name) => [name, undefined])),
      operations: Object.fromEntries(kept),
    },
    omitted: [...omittedSections, ...omittedOperations.map((name) => `operations.${name}`)],
  };
}
