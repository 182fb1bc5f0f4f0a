import { mkdir, mkdtemp, readdir, rm, stat, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ensureImages } from "../../../images/archives.ts";
import { OrreryHome } from "../../../toolchain/home.ts";

test("building a new version of an image deletes the archives that have not been used for an hour", async () => {
  const root = await mkdtemp(join(tmpdir(), "orrery-archives-"));
  onTestFinished(() => rm(root, { recursive: true }));
  const home = new OrreryHome({ root });
  await mkdir(home.images, { recursive: true });
  const writeArchive = async (version: string, hoursAgo: number): Promise<void> => {
    const archive = join(home.images, `shell-${version.repeat(12)}.tar`);
    await writeFile(archive, "");
    const usedAt = new Date(Date.now() - hoursAgo * 3_600_000);
    await utimes(archive, usedAt, usedAt);
  };
  for (const [version, hoursAgo] of Object.entries({ a: 0.1, b: 0.5, c: 2, d: 48 }))
    await writeArchive(version, hoursAgo);
  const build = async () => await ensureImages(home, (_, archive) => writeFile(archive, ""), ["shell"], {});
  const [built] = await build();
  const kept = ["a", "b"].map((version) => join(home.images, `shell-${version.repeat(12)}.tar`));
  expect((await readdir(home.images)).map((name) => join(home.images, name)).sort()).toEqual(
    [built?.archive, ...kept].sort(),
  );

  await utimes(built?.archive ?? "", 0, 0);
  await build(); // Reusing the archive updates its modification time.
  expect(Date.now() - (await stat(built?.archive ?? "")).mtimeMs).toBeLessThan(60_000);
});
