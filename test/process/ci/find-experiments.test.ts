import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { experimentsAt } from "../../../ci/changes.ts";
import { run } from "../../../toolchain/exec.ts";

test("experimentsAt finds the experiment files in any folder of a repository, at any commit", async () => {
  const cwd = await mkdtemp(join(tmpdir(), "orrery-repository-"));
  const git = (...args: string[]) =>
    run("git", ["-c", "user.name=a", "-c", "user.email=a@example.org", ...args], { cwd });
  try {
    await mkdir(join(cwd, "networks"));
    await writeFile(join(cwd, "kv.yaml"), "# first\nschema: orrery/v1\n");
    await writeFile(join(cwd, "networks/chain.yml"), 'schema: "orrery/v1"\n');
    await writeFile(join(cwd, "values.yaml"), "schema: other/v1\n");
    await git("init", "--quiet");
    await git("add", ".");
    await git("commit", "--quiet", "--message", "one");
    await git("rm", "--quiet", "kv.yaml");
    await git("commit", "--quiet", "--message", "two");
    expect(await experimentsAt(cwd, "HEAD")).toEqual(["networks/chain.yml"]);
    expect(await experimentsAt(cwd, "HEAD~1")).toEqual(["kv.yaml", "networks/chain.yml"]);
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
});
