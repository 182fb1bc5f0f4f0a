import { existsSync } from "node:fs";
import { mkdir, readdir, utimes } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { pruneBuildCache, runGoInstall } from "../../../toolchain/install/go-build.ts";
import { hasGo } from "../../support/sample-tool.ts";
import { temporaryFolder, temporaryHome, writeProgram } from "../../support/toolchain.ts";

/** Returns a home with a build cache, in which the build of Jaeger has not finished. */
async function withUnfinishedBuild() {
  const home = await temporaryHome();
  await home.prepare();
  const cache = join(home.go, "build");
  await mkdir(cache, { recursive: true });
  const folder = await temporaryFolder();
  const build = async (program: string, script: string) =>
    await runGoInstall(await writeProgram(join(folder, "build.sh"), script), { program }, folder, { home });
  await expect(build("example.test/jaeger@v1", "kill -TERM $$")).rejects.toThrow();
  const survivesPruning = async () => !(await pruneBuildCache(home, {})) && existsSync(cache);
  return { home, build, survivesPruning };
}

describe.skipIf(!hasGo)("the progress of an interrupted Go build", () => {
  test("is kept when another build finishes, and removed once it has finished itself", async () => {
    const { build, survivesPruning } = await withUnfinishedBuild();
    await build("example.test/dht@v1", "true");
    expect(await survivesPruning()).toBe(true);
    await build("example.test/jaeger@v1", "true");
    expect(await survivesPruning()).toBe(false);
  });

  test("is removed if the build was abandoned more than a week ago", async () => {
    const { home, survivesPruning } = await withUnfinishedBuild();
    const longAgo = new Date(Date.now() - 8 * 24 * 3_600_000);
    for (const name of await readdir(join(home.go, "unfinished")))
      await utimes(join(home.go, "unfinished", name), longAgo, longAgo);
    expect(await survivesPruning()).toBe(false);
  });
});
