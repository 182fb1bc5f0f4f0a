import { randomBytes } from "node:crypto";
import { createReadStream, createWriteStream } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { exec } from "../../../toolchain/exec.ts";
import { temporaryFolder } from "../../support/toolchain.ts";

const data = randomBytes(2 ** 22);

test("binary data passes through a program unchanged", async () => {
  const file = join(await temporaryFolder(), "copy");
  await exec("cat", [], { input: Readable.from(data), output: createWriteStream(file) });
  expect((await readFile(file)).equals(data)).toBe(true);
});

test("a program that exits before the end of its input keeps its exit code and message", async () => {
  const result = await exec("sh", ["-c", "echo refused >&2; exit 2"], { input: Readable.from([data, data]) });
  expect(result).toMatchObject({ code: 2, stderr: "refused\n" });
});

test("an input that cannot be read, or an output that cannot be written, is an error", async () => {
  const missing = join(await temporaryFolder(), "no/file");
  await expect(exec("cat", [], { input: createReadStream(missing) })).rejects.toThrow("ENOENT");
  await expect(exec("yes", [], { output: createWriteStream(missing) })).rejects.toThrow("ENOENT");
});
