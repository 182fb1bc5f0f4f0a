import { isUtf8 } from "node:buffer";
import { readFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { readDiagnostics } from "../../analysis/results/optional-files.ts";
import { fileInputError } from "../../schema/errors.ts";
import { ifMissing } from "../../toolchain/files.ts";

/**
 * Serves a capture as plain text, or as a download if it is binary. A member wrote it, so it is never served as a page.
 *
 * @throws InputError if the run does not list the file as a capture, or the file is missing
 */
export async function captureResponse(runFolder: string, file: string): Promise<Response> {
  const index = await readDiagnostics(runFolder);
  const isListed = index !== null && "captures" in index && index.captures.some((capture) => capture.file === file);
  const content = isListed ? await ifMissing(readFile(join(runFolder, file)), undefined) : undefined;
  if (content === undefined) throw fileInputError(file, "there is no such capture.", "The run's report lists them.");
  const headers =
    isUtf8(content) && !content.includes(0)
      ? { "content-type": "text/plain; charset=utf-8" }
      : {
          "content-type": "application/octet-stream",
          "content-disposition": `attachment; filename="${basename(file)}"`,
        };
  return new Response(content, { headers });
}
