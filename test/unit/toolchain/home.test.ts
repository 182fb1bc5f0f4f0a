import { existsSync } from "node:fs";
import { readFile, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { EnvironmentError } from "../../../schema/errors.ts";
import { OrreryHome, requireDiskSpace } from "../../../toolchain/home.ts";
import { temporaryFolder, temporaryHome } from "../../support/toolchain.ts";

test("reads the home and cache folders from environment variables, and does not create them yet", async () => {
  const folder = await temporaryFolder();
  const plain = OrreryHome.fromEnvironment({ ORRERY_HOME: join(folder, "a") });
  expect(plain.cache).toBe(join(folder, "a", "cache"));
  const shared = OrreryHome.fromEnvironment({ ORRERY_HOME: join(folder, "b"), ORRERY_CACHE: plain.cache });
  expect([shared.tools, shared.images]).toEqual([plain.tools, plain.images]);
  expect(shared.state).not.toBe(plain.state);
  expect(existsSync(plain.root)).toBe(false);
});

test("concurrent callers get the same passphrase, in a file that only its owner can read", async () => {
  const home = await temporaryHome();
  const paths = await Promise.all(Array.from({ length: 20 }, () => home.ensurePassphrase()));
  const texts = await Promise.all(paths.map((path) => readFile(path, "utf8")));
  expect(new Set(texts).size).toBe(1);
  expect(texts[0]?.trim().length).toBeGreaterThan(40);
  expect((await stat(home.passphrase)).mode & 0o777).toBe(0o600);
});

test("rejects an empty passphrase file instead of generating a new passphrase", async () => {
  const home = await temporaryHome();
  await home.prepare();
  await writeFile(home.passphrase, "");
  await expect(home.ensurePassphrase()).rejects.toThrow(/is empty/);
});

test("suggests setting ORRERY_HOME if the home folder is not writable", async () => {
  const folder = await temporaryFolder();
  await writeFile(join(folder, "file"), "");
  const home = new OrreryHome({ root: join(folder, "file", "home") });
  await expect(home.prepare()).rejects.toThrow(/ORRERY_HOME/);
});

test("reports insufficient disk space as an EnvironmentError with the free and required amounts", async () => {
  const folder = await temporaryFolder();
  await expect(requireDiskSpace(join(folder, "not", "there"), 1)).resolves.toBeUndefined();
  const attempt = requireDiskSpace(folder, 2 ** 60);
  await expect(attempt).rejects.toBeInstanceOf(EnvironmentError);
  await expect(attempt).rejects.toThrow(/GiB free; 1073741824\.0 GiB are needed/);
});
