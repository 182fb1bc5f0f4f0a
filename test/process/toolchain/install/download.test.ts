import { readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { download } from "../../../../toolchain/install/download.ts";
import { silentProgress } from "../../../../toolchain/progress.ts";
import { content, fileServer, sha256 } from "../../../support/stubs/file-server.ts";
import { recordProgress, serve, temporaryFolder } from "../../../support/toolchain.ts";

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

  test("restarts from the beginning if the server does not support range requests", async () => {
    const server = fileServer({ cuts: 1, cutAfter: 100_000, ranges: false });
    const url = `${await serve(server.handler)}/file.bin`;
    const path = join(await temporaryFolder(), "file.bin");
    await download({ url, path, sha256, progress: silentProgress });
    expect((await readFile(path)).equals(content)).toBe(true);
  });
});
