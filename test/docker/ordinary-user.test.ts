import { chmod, cp, mkdir, mkdtemp, realpath, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { run } from "../../toolchain/exec.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { lineProgress } from "../../toolchain/progress.ts";
import { resolveTools } from "../../toolchain/toolchain.ts";
import { kindNodeImage } from "../../toolchain/versions.ts";
import { type CommandOutcome, execute } from "../support/cli.ts";
import { parseRun } from "../support/run-experiment.ts";
import { expectVerdict, measure } from "../support/verdict.ts";
import { makeCompilerImages } from "./compiler-images.ts";
import { type DockerEngine, dockerEngine } from "./engine.ts";
import { makeNodeImage, nodeImage } from "./node-image.ts";

/**
 * docs/installation.md, second row: a user who is not root, with Node.js, Docker and no compiler. It does not prove that
 * official images of compilers build ours, nor that the tools can be downloaded: both come from this machine.
 */
describe("a user with Node.js and Docker", () => {
  const id = 61_234;
  let folder: string;
  let home: string;
  let engine: DockerEngine;
  const asUser = (...command: string[]): Promise<CommandOutcome> => {
    const user = [join(import.meta.dirname, "as-user.sh"), String(id), home, process.cwd()];
    const [first = "", ...rest] = [...engine.enter, "unshare", "--mount", ...user, ...command];
    return execute(first, rest, { env: engine.env, onStderr: (text) => void process.stderr.write(text) });
  };

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-user-"));
    home = join(folder, "home");
    await chmod(folder, 0o711); // the engine's socket is there
    engine = await dockerEngine(folder, {
      group: id,
      fill: async (env) => {
        const workshop = { home: OrreryHome.fromEnvironment(), folder, env };
        await makeNodeImage(workshop);
        return { [kindNodeImage]: nodeImage, ...(await makeCompilerImages(workshop)) };
      },
    });
    if (!engine.isPrivate) throw new Error("this test needs a Docker of its own, and the machine's answers");
    await furnish(home);
    await run("chown", ["-R", `${id}:${id}`, home]);
  });

  afterAll(async () => {
    await engine?.stop();
    await rm(folder, { recursive: true, force: true });
  });

  test("npm start makes a cluster with kind and passes", async () => {
    const started = await measure(async () => parseRun(await asUser("npm", "--silent", "start", "--", "--json")));
    expect(started.stderr).toContain("kind on your Docker");
    expectVerdict(started, "pass");
  });

  test("another run takes the cluster and the images that are there, and nothing is left in the end", async () => {
    const args = ["cli/orrery.js", "run", "examples/kv.yaml", "--target", "kind", "--destroy", "--json"];
    const again = await measure(async () => {
      const outcome = await asUser("node", ...args);
      expect(outcome.stderr).not.toContain("build image");
      return parseRun(outcome);
    });
    expect(await asUser("node", "cli/orrery.js", "kind", "down")).toMatchObject({ code: 0 });
    expect(await asUser("docker", "ps", "--all", "--quiet")).toMatchObject({ code: 0, stdout: "" });
    expectVerdict(again, "pass");
  });
});

/** Gives a home folder the project, the docker command, and the tools that releases of others would bring. */
async function furnish(home: string): Promise<void> {
  const cache = join(home, ".orrery/cache/tools");
  for (const path of [cache, join(home, "bin"), join(home, "orrery/node_modules")])
    await mkdir(path, { recursive: true });
  await run("sh", ["-c", 'git ls-files -z | tar --null --files-from=- -c | tar -C "$0" -x', join(home, "orrery")]);
  const progress = lineProgress((line) => process.stderr.write(`${line}\n`));
  const tools = await resolveTools(
    OrreryHome.fromEnvironment(),
    ["docker-engine", "kind", "pulumi", "kubernetes-plugin"],
    { progress },
  );
  await cp(await realpath(tools.path("docker")), join(home, "bin/docker"));
  for (const { name, path, source } of tools.entries) {
    if (name === "docker-engine" || source === "path") continue; // this user has what is on PATH
    await run("cp", ["-a", dirname(path), join(cache, basename(dirname(path)))]);
  }
}
