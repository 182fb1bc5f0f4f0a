import { shortHash } from "../kubernetes/short-hash.ts";
import type { GroupPlan } from "./custom-plan.ts";

/** The ConfigMap with the long texts of all groups and versions. */
export const textsName = "member-texts";

/** The hosts of about 150 members. A shorter text stays in the pod, where `kubectl describe` shows it. */
const longText = 8_192;

/**
 * Moves long texts, such as the list of all members, out of a group's command, arguments and variables. Every pod object would otherwise
 * contain them, so the API server would store and send an amount that grows with the square of the members. The kubelet puts each text
 * back through a variable, and the program receives the same arguments.
 *
 * @returns the group with references, and the texts by the names of their variables
 */
export function withoutLongTexts(group: GroupPlan): GroupPlan & { readonly texts: Readonly<Record<string, string>> } {
  const texts: Record<string, string> = {};
  // The kubelet does not expand a value from a ConfigMap, so references and escapes stay in the pod.
  const shorten = (text: string): string =>
    text.replace(/\$\([^)]*\)?|\$[\s\S]|[^$]+/gu, (part) => {
      if (part.length < longText || part.startsWith("$")) return part;
      const name = `ORRERY_TEXT_${shortHash(part, 12).toUpperCase()}`;
      texts[name] = part;
      return `$(${name})`;
    });
  const env = Object.entries(group.env).map(([name, value]) => [
    name,
    typeof value === "string" ? shorten(value) : value,
  ]);
  return {
    ...group,
    command: group.command?.map(shorten),
    args: group.args?.map(shorten),
    env: Object.fromEntries(env),
    texts,
  };
}

/** Returns the variables that hold the texts. They must precede the variables that refer to them. */
export const textVariables = (texts: Readonly<Record<string, string>>) =>
  Object.keys(texts).map((name) => ({ name, valueFrom: { configMapKeyRef: { name: textsName, key: name } } }));
