import { shortHash } from "../kubernetes/short-hash.ts";
import type { ContainerPlan } from "./custom-plan.ts";

/** The name of the ConfigMap that holds the long argument and variable values of all groups and versions. */
export const longValuesConfigMapName = "member-texts";

/**
 * The minimum length of a string that is moved to the ConfigMap, about 150 host names. Shorter strings stay in the pod
 * spec, where `kubectl describe` shows them.
 */
const minLongValueLength = 8_192;

/**
 * Moves long strings, such as the list of all members, out of a container's command, arguments and variables. Otherwise
 * every pod object would contain them, and the API server's storage and traffic would grow quadratically with the
 * number of members. The kubelet substitutes each string back from a variable, so the program receives the same
 * arguments.
 *
 * @returns the container with variable references in place of the strings, and the strings by variable name
 */
export function extractLongValues(
  container: ContainerPlan,
): ContainerPlan & { readonly texts: Readonly<Record<string, string>> } {
  const texts: Record<string, string> = {};
  // The kubelet does not expand a value from a ConfigMap, so references and escapes stay in the pod.
  const shorten = (text: string): string =>
    text.replace(/\$\([^)]*\)?|\$[\s\S]|[^$]+/gu, (part) => {
      if (part.length < minLongValueLength || part.startsWith("$")) return part;
      const name = `ORRERY_TEXT_${shortHash(part, 12).toUpperCase()}`;
      texts[name] = part;
      return `$(${name})`;
    });
  const env = Object.entries(container.env).map(([name, value]) => [
    name,
    typeof value === "string" ? shorten(value) : value,
  ]);
  return {
    ...container,
    command: container.command?.map(shorten),
    args: container.args?.map(shorten),
    env: Object.fromEntries(env),
    texts,
  };
}

/** Returns the environment variables that hold the long strings. They must precede the variables that refer to them. */
export const longValueVariables = (texts: Readonly<Record<string, string>>) =>
  Object.keys(texts).map((name) => ({
    name,
    valueFrom: { configMapKeyRef: { name: longValuesConfigMapName, key: name } },
  }));
