import { createHash, randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { readFile, stat, writeFile } from "node:fs/promises";
import type { IncomingMessage, ServerResponse } from "node:http";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { download } from "../../../../toolchain/install/download.ts";
import { publishedDigest } from "../../../../toolchain/install/release.ts";
import { NetworkError } from "../../../../toolchain/network.ts";
import { silentProgress } from "../../../../toolchain/progress.ts";
import { recordProgress, serve, temporaryFolder } from "../../../support/toolchain.ts";

const content = randomBytes(400_000);
const sha256 = createHash("sha256").update(content).digest("hex");

/** Serves the content with range support. The first `cuts` responses are cut off after `cutAfter` bytes. */
function fileServer(options: { cuts: number; cutAfter: number; ranges?: boolean }) {
  const requestedRanges: (string | undefined)[] = [];
  let cuts = options.cuts;
  const handler = (request: IncomingMessage, response: ServerResponse) => {
    requestedRanges.push(request.headers.range);
    const from = options.ranges === false ? 0 : Number(/bytes=(\d+)-/.exec(request.headers.range ?? "")?.[1] ?? 0);
    const remaining = content.subarray(from);
    response.writeHead(from > 0 ? 206 : 200, { "content-length": remaining.length });
    // The delay gives a busy client time to read the data before the connection closes.
    if (cuts-- > 0)
      response.write(remaining.subarray(0, options.cutAfter), () => setTimeout(() => response.destroy(), 400));
    else response.end(remaining);
  };
  return { requestedRanges, handler };
}

describe("download", () => {
  test("resumes from the last received byte if the connection breaks", async () => {
    const server = fileServer({ cuts: 2, cutAfter: 100_000 });
    const url = `${await serve(server.handler)}/file.bin`;
    const path = join(await temporaryFolder(), "file.bin");
    const { progress, events, steps } = recordProgress();
    await download({ url, path, sha256, progress });
    expect(server.requestedRanges).toEqual([undefined, "bytes=100000-", "bytes=200000-"]);
    expect(events).toEqual(["start download file.bin", "done download file.bin"]);
    expect(steps.at(-1)).toMatchObject({ total: 400_000, unit: "bytes" });
  });

  test("resumes a partial file that an earlier process left", async () => {
    const server = fileServer({ cuts: 0, cutAfter: 0 });
    const url = `${await serve(server.handler)}/file.bin`;
    const path = join(await temporaryFolder(), "file.bin");
    await writeFile(path, content.subarray(0, 123_456));
    await download({ url, path, sha256, progress: silentProgress });
    expect(server.requestedRanges).toEqual(["bytes=123456-"]);
    expect((await readFile(path)).equals(content)).toBe(true);
  });

  test("keeps the received bytes if it is aborted", async () => {
    const server = fileServer({ cuts: 1, cutAfter: 50_000 });
    const controller = new AbortController();
    const url = `${await serve((request, response) => {
      response.writeHead(200, { "content-length": content.length });
      response.write(content.subarray(0, 50_000), () => setTimeout(() => controller.abort(), 50));
      server.requestedRanges.push(request.headers.range);
    })}/file.bin`;
    const path = join(await temporaryFolder(), "file.bin");
    const aborted = download({ url, path, sha256, progress: silentProgress, signal: controller.signal });
    await expect(aborted).rejects.toThrow(/abort/i);
    expect((await stat(path)).size).toBe(50_000);
  });

  test("discards a corrupt partial file and downloads the file once more from the start", async () => {
    const server = fileServer({ cuts: 0, cutAfter: 0 });
    const url = `${await serve(server.handler)}/file.bin`;
    const path = join(await temporaryFolder(), "file.bin");
    await writeFile(path, randomBytes(1000));
    await download({ url, path, sha256, progress: silentProgress });
    expect(server.requestedRanges).toEqual(["bytes=1000-", undefined]);
  });

  test("restarts from the beginning if the server does not support range requests", async () => {
    const server = fileServer({ cuts: 1, cutAfter: 100_000, ranges: false });
    const url = `${await serve(server.handler)}/file.bin`;
    const path = join(await temporaryFolder(), "file.bin");
    await download({ url, path, sha256, progress: silentProgress });
    expect((await readFile(path)).equals(content)).toBe(true);
  });

  test("deletes a file with the wrong checksum, and reports both digests", async () => {
    const server = fileServer({ cuts: 0, cutAfter: 0 });
    const url = `${await serve(server.handler)}/file.bin`;
    const path = join(await temporaryFolder(), "file.bin");
    const wrong = download({ url, path, sha256: "0".repeat(64), progress: silentProgress });
    await expect(wrong).rejects.toThrow(new RegExp(`${sha256}.*0{64}`));
    expect(existsSync(path)).toBe(false);
  });

  test("throws a NetworkError for an HTTP error status", async () => {
    const url = `${await serve((_, response) => response.writeHead(404).end())}/file.bin`;
    const path = join(await temporaryFolder(), "file.bin");
    const failed = download({ url, path, sha256, progress: silentProgress });
    await expect(failed).rejects.toBeInstanceOf(NetworkError);
  });
});

test.each([
  ["accepts a bare digest", `${sha256}\n`, sha256],
  ["finds the file in a list of checksums", `${"a".repeat(64)}  other\n${sha256}  file.bin\n`, sha256],
  ["accepts a binary-mode line with a path", `${sha256} *dist/file.bin\n`, sha256],
  [
    "finds the file in GitHub's release metadata",
    JSON.stringify({ assets: [{ name: "file.bin", digest: `sha256:${sha256}` }] }),
    sha256,
  ],
  ["returns undefined for a list without the file", `${"a".repeat(64)}  other\n`, undefined],
  ["returns undefined for an error page", "<html>sign in</html>", undefined],
])("publishedDigest %s", (_, text, expected) => {
  expect(publishedDigest(text, "file.bin")).toBe(expected);
});
