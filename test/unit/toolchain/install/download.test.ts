import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { download } from "../../../../toolchain/install/download.ts";
import { publishedDigest } from "../../../../toolchain/install/release.ts";
import { NetworkError } from "../../../../toolchain/network.ts";
import { silentProgress } from "../../../../toolchain/progress.ts";
import { content, fileServer, sha256 } from "../../../support/stubs/file-server.ts";
import { serve, temporaryFolder } from "../../../support/toolchain.ts";

describe("download", () => {
  test("resumes a partial file that an earlier process left", async () => {
    const server = fileServer({ cuts: 0, cutAfter: 0 });
    const url = `${await serve(server.handler)}/file.bin`;
    const path = join(await temporaryFolder(), "file.bin");
    await writeFile(path, content.subarray(0, 123_456));
    await download({ url, path, sha256, progress: silentProgress });
    expect(server.requestedRanges).toEqual(["bytes=123456-"]);
    expect((await readFile(path)).equals(content)).toBe(true);
  });

  test("discards a corrupt partial file and downloads the file once more from the start", async () => {
    const server = fileServer({ cuts: 0, cutAfter: 0 });
    const url = `${await serve(server.handler)}/file.bin`;
    const path = join(await temporaryFolder(), "file.bin");
    await writeFile(path, randomBytes(1000));
    await download({ url, path, sha256, progress: silentProgress });
    expect(server.requestedRanges).toEqual(["bytes=1000-", undefined]);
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
