import type { CoreV1Api } from "@kubernetes/client-node";
import { logFile } from "../../../schema/logs/log-format.ts";
import { diagnosticsFile } from "../../../schema/results/diagnostics.ts";

/** Every key, token and password that Orrery derives is written in hexadecimal. */
const keyPattern = /[0-9a-f]{32,}/gi;
/**
 * The replacement has the length and the alphabet of a key. An archive therefore stays intact, and a log objective that
 * forbids leaked keys still matches.
 */
const filler = "5ec2e7";

/** Returns the content that is stored for a downloaded file, or undefined if the file must not be stored. */
export type FileFilter = (path: string, body: Buffer) => Buffer | undefined;

/** Returns true for a file of a run that consists of what members wrote. */
export const isMemberOutput = (path: string): boolean => path === logFile || path.startsWith("captures/");

/** Returns the keys in the Secrets of an experiment's namespace. */
export async function readKeys(api: Pick<CoreV1Api, "listNamespacedSecret">, namespace: string): Promise<string[]> {
  const { items } = await api.listNamespacedSecret({ namespace });
  const values = items.flatMap(({ data = {} }) => Object.values(data));
  return [...new Set(values.flatMap((value) => atob(value).match(keyPattern) ?? []))];
}

/** Returns a filter that replaces the keys wherever members can have written them. */
export function keyRedactor(keys: readonly string[]): FileFilter {
  const anyKey = new RegExp(keys.toSorted((one, other) => other.length - one.length).join("|"), "gi");
  return (path, body) => {
    const quotesMembers = isMemberOutput(path) || path === diagnosticsFile || path === "conductor.json";
    if (keys.length === 0 || !quotesMembers) return body;
    const text = body.toString("latin1").replace(anyKey, ({ length }) => "".padEnd(length, filler));
    return Buffer.from(text, "latin1");
  };
}
