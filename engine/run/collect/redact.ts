import type { CoreV1Api } from "@kubernetes/client-node";
import { logFile } from "../../../schema/logs/log-format.ts";
import { connectorLogFile } from "../../../schema/results/connector-program.ts";
import { diagnosticsFile } from "../../../schema/results/diagnostics.ts";
import { readKeys } from "./secret-values.ts";

/**
 * The replacement has the length and the alphabet of a key. An archive therefore stays intact, and a log objective that
 * forbids leaked keys still matches.
 */
const filler = "5ec2e7";

/** Returns the content that is stored for a downloaded file, or undefined if the file must not be stored. */
export type FileFilter = (path: string, body: Buffer) => Buffer | undefined;

/** Returns true for a file of a run that consists of what members or connector programs wrote. */
export const isMemberOutput = (path: string): boolean =>
  path === logFile || path.startsWith("captures/") || path.endsWith(connectorLogFile);

/** Returns a function that replaces the keys in a text. */
export function textRedactor(keys: readonly string[]): (text: string) => string {
  const longestFirst = keys.toSorted((one, other) => other.length - one.length);
  const anyKey = new RegExp(longestFirst.map((key) => key.replaceAll(/[^\w\s]/g, "\\$&")).join("|"), "gi");
  return (text) => (keys.length === 0 ? text : text.replace(anyKey, ({ length }) => "".padEnd(length, filler)));
}

/** Matches a string in JSON, with the name of its field before it, or the colon that makes it a name after it. */
const jsonString = /(?:"(\w+)": ?)?("[^"\\\n]*(?:\\.[^"\\\n]*)*")(:?)/g;
/** The fields of Orrery's records that it needs to read them, and that no member has written. */
const identifierField = /^(schema|run|pod|container|name|kind|node|uid|file|item|occasion|state|phase)$/;

/** Returns a filter that replaces the keys wherever members can have written them. */
export function keyRedactor(keys: readonly string[]): FileFilter {
  // A member may print a key inside JSON of its own.
  const forms = [...new Set(keys.flatMap((key) => [key, JSON.stringify(key).slice(1, -1)]))];
  const redact = textRedactor(forms.map((form) => Buffer.from(form).toString("latin1")));
  // A password can be an ordinary word or a number, so in JSON only the texts are searched.
  const redactValue = (match: string, field = "", literal = "", colon = ""): string => {
    if (colon !== "" || identifierField.test(field)) return match;
    const text: string = JSON.parse(literal);
    const redacted = redact(text);
    return redacted === text ? match : match.slice(0, -literal.length) + JSON.stringify(redacted);
  };
  return (path, body) => {
    const isJson = [logFile, diagnosticsFile, "conductor.json"].includes(path);
    if (keys.length === 0 || !(isJson || isMemberOutput(path))) return body;
    const text = body.toString("latin1");
    return Buffer.from(isJson ? text.replace(jsonString, redactValue) : redact(text), "latin1");
  };
}

/** Replaces a namespace's keys in lines that a member wrote. A user who may not read the keys gets the lines unchanged. */
export const redactText = (
  api: Pick<CoreV1Api, "listNamespacedSecret">,
  namespace: string,
  text: string,
): Promise<string> =>
  readKeys(api, namespace).then(
    (keys) => textRedactor(keys)(text),
    () => text,
  );
