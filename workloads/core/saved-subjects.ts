/** Reads the subjects of a saved network's sample. The conductor reads them before a save, and a driver after each run. */

import { hash } from "node:crypto";
import { messageOf } from "../../schema/errors.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { type SavedSubject, seriesOf } from "../../schema/saved/sample.ts";
import { type Connector, UnreadableResponseError } from "./connector.ts";
import { normalizeHex } from "./hex.ts";
import { firstDifference, formatPath, formatValue, matchesAnyField, valueAt } from "./json-difference.ts";
import { RpcError } from "./rpc-error.ts";
import type { PresetBlockReader } from "./whole-answers.ts";

export interface SubjectReaders extends Pick<Connector, "readBackAt"> {
  readonly blocks?: PresetBlockReader | undefined;
}

/** `absent` means that the pod responded without the data, and `unread` that nothing is known. `text` is the value or the reason. */
export interface SubjectResponse {
  readonly status: "served" | "absent" | "unsupported" | "unread";
  readonly text: string;
}

/** The saved format depends on this function and on the texts of {@link readValue}. */
const shorten = (text: string): string =>
  text.length <= 80 ? text : `${text.slice(0, 24)}… sha256:${hash("sha256", text).slice(0, 32)}`;

export async function readSubject(
  readers: SubjectReaders,
  pod: Endpoint,
  subject: SavedSubject,
): Promise<SubjectResponse> {
  try {
    const text = await readValue(readers, pod, subject);
    if (text === undefined) return { status: "unsupported", text: "the pod does not have this method" };
    return text === null ? { status: "absent", text: "nothing" } : { status: "served", text };
  } catch (error) {
    const hasResponded = error instanceof UnreadableResponseError || error instanceof RpcError;
    return { status: hasResponded ? "absent" : "unread", text: messageOf(error).slice(0, 200) };
  }
}

function required<Reader>(reader: Reader | undefined, { kind }: SavedSubject): Reader {
  if (reader === undefined) throw new Error(`the experiment has no request that reads a saved ${kind}`);
  return reader;
}

async function readValue(
  { blocks, readBackAt }: SubjectReaders,
  pod: Endpoint,
  subject: SavedSubject,
): Promise<string | null | undefined> {
  switch (subject.kind) {
    case "write": {
      const value = await required(readBackAt, subject)(subject.key, pod.ordinal);
      return value && shorten(value);
    }
    case "block":
      return shorten(normalizeHex((await required(blocks, subject).block(pod, subject.height)).hash));
    case "transactions": {
      const { transactions } = await required(blocks, subject).block(pod, subject.height);
      const ids = transactions.map(normalizeHex).sort();
      return ids.length === 0 ? null : shorten(`${ids.length}: ${ids.join(" ")}`);
    }
    case "state": {
      const parts = [await required(blocks?.state, subject)(pod, subject.height)].flat();
      // A part that a version does not report is left out, so that it is not compared.
      return JSON.stringify(
        Object.fromEntries(parts.flatMap((part, index) => (part === "" ? [] : [[`part ${index + 1}`, shorten(part)]]))),
      );
    }
    case "answer": {
      const result = await blocks?.wholeAnswers?.read(pod, subject);
      const json = result === undefined ? undefined : JSON.stringify(result);
      return json === "null" || json === "[]" ? null : json;
    }
  }
}

/** Describes how a served value differs from the saved one. A new version may add and remove fields of its answers. */
export function differenceOf(
  subject: SavedSubject,
  saved: string,
  served: string,
  { blocks }: SubjectReaders,
): string | undefined {
  if (served === saved) return undefined;
  if (subject.kind !== "answer" && subject.kind !== "state") return `${served} instead of ${saved}`;
  const [before, after] = [saved, served].map((text): unknown => JSON.parse(text));
  const mayDiffer = matchesAnyField(blocks?.wholeAnswers?.mayDiffer ?? []);
  const path = firstDifference(before, after, (at) => mayDiffer([seriesOf(subject), ...at]));
  if (path === undefined) return undefined;
  const place = path.length === 0 ? "" : ` in ${formatPath(path)}`;
  return `${formatValue(valueAt(after, path))} instead of ${formatValue(valueAt(before, path))}${place}`;
}
