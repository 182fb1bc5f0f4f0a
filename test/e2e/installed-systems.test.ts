/** The five built-in systems as their users get them: from the packed package, through plain Pulumi. */

import { mkdir, mkdtemp, readdir, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { images } from "../../images/table.ts";
import { execute } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { followGuide, migrationGuides } from "../support/migration-guides.ts";
import { packOrrery, withoutNpmVariables } from "../support/packed-package.ts";
import { openPulumiStack } from "../support/pulumi-project.ts";

const hourMs = 3_600_000;

describe.skipIf(!cluster.available)("the installed package", () => {
  let folder: string;
  let env: NodeJS.ProcessEnv;

  async function succeed(cwd: string, program: string, args: string[], variables = {}): Promise<void> {
    const { code, stderr } = await execute(program, args, { cwd, env: { ...env, ...variables } });
    expect(code, stderr.slice(-3_000)).toBe(0);
  }

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-installed-"));
    env = withoutNpmVariables(cluster.environment());
    await succeed(folder, "npm", ["install", "--no-audit", "--no-fund", await packOrrery(folder, env)]);
  });

  afterAll(() => rm(folder, { recursive: true, force: true }));

  test("builds every image with an empty image cache", { timeout: hourMs }, async () => {
    const shared = String(env.ORRERY_CACHE);
    const cache = join(folder, "cache");
    await mkdir(cache);
    for (const part of await readdir(shared))
      if (part !== "images") await symlink(join(shared, part), join(cache, part));
    const names = Object.keys(images);
    await succeed(folder, "npx", ["orrery", "images", "build", ...names], { ORRERY_CACHE: cache });
    const archives = (await readdir(join(cache, "images"))).map((file) => file.replace(/-[0-9a-f]+\.tar$/, ""));
    expect(archives).toEqual(expect.arrayContaining(names));
  });

  test.each(migrationGuides)("the program of %s reaches a pass", async (guide) => {
    const project = join(folder, guide);
    await mkdir(project);
    await symlink(join(folder, "node_modules"), join(project, "node_modules"));
    await writeFile(join(project, "package.json"), "{}");
    const { args, program } = await followGuide(guide, project);
    await succeed(project, "npx", ["orrery", "new", ...args]);
    await writeFile(join(project, "index.mts"), program);
    const { up, pulumi, outputs } = await openPulumiStack(project, "local", env);
    await up();
    expect(await outputs()).toMatchObject({ verdict: "pass" });
    await pulumi("preview", "--expect-no-changes");
  });
});
