import { createReadStream } from "node:fs";
import { fileInputError, messageOf } from "../errors.ts";

/**
 * The maximum size of a file to read. It allows for the experiment in a run folder, which has all included files
 * inlined.
 */
const maxFileBytes = 16 * 2 ** 20;

/** The file name that stands for standard input. */
export const standardInput = "-";

let input: Promise<Buffer> | undefined; // Standard input can be read only once.

/**
 * Reads a user-specified file, or standard input.
 *
 * @param example The path of a valid file, for error messages
 * @throws InputError if the file cannot be read or is too large
 */
export async function readTextFile(file: string, example: string): Promise<Buffer> {
  if (file === standardInput) {
    input ??= readWithLimit(process.stdin, "standard input");
    return await input;
  }
  return await readWithLimit(createReadStream(file), file).catch((error: NodeJS.ErrnoException) => {
    if (error.code === undefined) throw error;
    const rule = error.code === "ENOENT" ? "there is no such file." : `it cannot be read: ${messageOf(error)}.`;
    throw fileInputError(file, rule, `Give the path of a file such as ${example}.`);
  });
}

/** Reads a stream and fails as soon as it exceeds the size limit, since a device or a pipe may never end. */
async function readWithLimit(stream: AsyncIterable<Buffer>, name: string): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of stream) {
    size += chunk.length;
    if (size > maxFileBytes)
      throw fileInputError(name, `it is larger than ${maxFileBytes / 2 ** 20} MiB.`, "Name the right file.");
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
