import { createReadStream } from "node:fs";
import { messageOf, refusal } from "../errors.ts";

/** Largest file that is read; the folder of a run has one with the content of all that an experiment includes. */
const mostBytes = 16 * 2 ** 20;

/** The name of a file that stands for standard input. */
export const standardInput = "-";

let input: Promise<Buffer> | undefined; // it can be read only once

/**
 * Reads a file that a user names, or standard input.
 *
 * @param example Path of a good one, for messages
 * @throws InputError when it cannot be read, or has too much to be meant
 */
export async function readTextFile(file: string, example: string): Promise<Buffer> {
  if (file === standardInput) {
    input ??= upToMost(process.stdin, "standard input");
    return await input;
  }
  return await upToMost(createReadStream(file), file).catch((error: NodeJS.ErrnoException) => {
    if (error.code === undefined) throw error;
    const rule = error.code === "ENOENT" ? "there is no such file." : `it cannot be read: ${messageOf(error)}.`;
    throw refusal(file, rule, `Give the path of a file such as ${example}.`);
  });
}

/** Reads no further than needed: a device or a pipe may have no end. */
async function upToMost(stream: AsyncIterable<Buffer>, name: string): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of stream) {
    size += chunk.length;
    if (size > mostBytes) throw refusal(name, `it is larger than ${mostBytes / 2 ** 20} MiB.`, "Name the right file.");
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
