/** Reads the manifest and the keys of a saved network, without reading its volumes. */
import { hash } from "node:crypto";
import { closeSync, openSync, readSync, statSync } from "node:fs";
import zlib from "node:zlib";
import { InputError, messageOf } from "../errors.ts";
import {
  decodeFooter,
  type Frame,
  footerBytes,
  type Manifest,
  manifestSchema,
  type SavedKeys,
  savedFormatVersion,
  savedKeysSchema,
} from "./manifest.ts";

export interface SavedNetwork {
  readonly path: string;
  /** A digest of the manifest, and therefore of the entire content. */
  readonly id: string;
  readonly manifest: Manifest;
  readonly keys: SavedKeys;
}

const maxDocumentBytes = 32 * 2 ** 20;
const zstdMagic = "28b52ffd";
export const copyAgainAdvice = "Copy the file again, or write a new one with `orrery save`.";

const refusal = (rule: string, fix: string): InputError => new InputError([{ path: "network.from", rule, fix }]);

/** A study loads its experiment for every run. */
const cache = new Map<string, SavedNetwork>();

/** @throws InputError if the file is missing, truncated, damaged or of a newer format */
export function readSavedNetwork(path: string): SavedNetwork {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined)
      throw refusal(
        `there is no file ${path}.`,
        "`orrery save` writes one. The path is relative to the experiment's folder.",
      );
    if (!stats.isFile()) throw notSavedError(path);
    const key = [path, stats.ino, stats.size, stats.mtimeMs].join();
    const saved = cache.get(key) ?? readDocuments(path, stats.size);
    cache.set(key, saved);
    return saved;
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw "syscall" in Object(error)
      ? refusal(`${path} cannot be read: ${messageOf(error)}.`, "Only the owner of a saved network can read it.")
      : refusal(`${path} is damaged: ${messageOf(error)}.`, copyAgainAdvice);
  }
}

const notSavedError = (path: string): InputError =>
  refusal(
    `${path} is not a file that \`orrery save\` wrote.`,
    "Use network.volume.from for your own folder or archive.",
  );

function readDocuments(path: string, size: number): SavedNetwork {
  const start = readRange(path, { offset: 0, length: 4 }).toString("hex");
  if (!zstdMagic.startsWith(start)) throw notSavedError(path);
  const end = Math.max(0, size - footerBytes);
  const offset = decodeFooter(readRange(path, { offset: end, length: footerBytes }));
  if (offset === undefined || offset >= end)
    throw refusal(
      `${path} is truncated, or \`orrery save\` did not write it: its ${size} bytes do not end with a manifest.`,
      copyAgainAdvice,
    );
  const text = documentIn(readRange(path, { offset, length: end - offset }));
  const document = JSON.parse(text);
  if (document.format > savedFormatVersion)
    throw refusal(
      `${path} has format ${document.format}, and this version of Orrery reads formats up to ${savedFormatVersion}.`,
      "Update Orrery.",
    );
  const manifest = manifestSchema.parse(document);
  const keyBytes = readRange(path, manifest.keys);
  if (hash("sha256", keyBytes) !== manifest.keys.sha256) throw new Error("keys.json does not match its checksum");
  const keys = savedKeysSchema.parse(JSON.parse(documentIn(keyBytes)));
  return { path, id: hash("sha256", text).slice(0, 12), manifest, keys };
}

function readRange(path: string, { offset, length }: Pick<Frame, "offset" | "length">): Buffer {
  if (length > maxDocumentBytes) throw new Error(`the document at byte ${offset} exceeds ${maxDocumentBytes} bytes`);
  const descriptor = openSync(path, "r");
  try {
    const bytes = Buffer.alloc(length);
    return bytes.subarray(0, readSync(descriptor, bytes, 0, length, offset));
  } finally {
    closeSync(descriptor);
  }
}

/** Returns the text of a frame that holds one tar entry: a header of 512 bytes, the text, and padding of zeros. */
function documentIn(frame: Buffer): string {
  const content = zlib.zstdDecompressSync(frame, { maxOutputLength: maxDocumentBytes }).subarray(512);
  const end = content.indexOf(0);
  return content.toString("utf8", 0, end === -1 ? undefined : end);
}
