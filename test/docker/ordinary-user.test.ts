import { chmod, cp, mkdir, mkdtemp, realpath, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import { run } from "../../toolchain/exec.ts";
import { lineProgress } from "../../toolchain/progress.ts";
import { resolveTools } from "../../toolchain/toolchain.ts";
import { kindNodeImage } from "../../toolchain/versions.ts";
import { type CommandOutcome, execute } from "../support/cli.ts";
import { parseRun } from "../support/run-experiment.ts";
import { expectVerdict, measure } from "../support/verdict.ts";
import { buildCompilerImages } from "./compiler-images.ts";
import { type DockerEngine, privateEngine } from "./engine.ts";
import { describeWithDocker, home } from "./fixture.ts";
import { buildNodeImage, nodeImage } from "./node-image.ts";

/**
 * These tests cover the installation without root in docs/getting-started/installation.md: the user has Node.js and Docker, but no
 * compiler. They do not cover the official compiler images or tool downloads, because they use local substitutes.
 */
describe.runIf(inject("docker").isRoot)("an unprivileged user without compilers", () => {
  const id = 61_234;
  let folder: string;
  let userHome: string;
  let engine: DockerEngine | undefined;
  const asUser = (...command: string[]): Promise<CommandOutcome> => {
    const user = [join(import.meta.dirname, "as-user.sh"), String(id), userHome, process.cwd()];
    const [first = "", ...rest] = [...(engine?.enter ?? []), "unshare", "--mount", ...user, ...command];
    const env = engine?.env ?? { DOCKER_HOST: `unix://${join(folder, "missing.sock")}` };
    return execute(first, rest, { env, onStderr: (text) => void process.stderr.write(text) });
  };
  const giveHomeToUser = () => run("chown", ["-R", `${id}:${id}`, userHome]);

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-user-"));
    userHome = join(folder, "home");
    await chmod(folder, 0o711); // The user must be able to reach the engine's socket in this folder.
    await copyProject(userHome);
    await giveHomeToUser();
  });

  afterAll(async () => {
    await engine?.stop();
    await rm(folder, { recursive: true, force: true });
  });

  test("npm start exits with code 3 and asks for Docker if no engine is running", async () => {
    expect(await asUser("npm", "--silent", "start")).toMatchObject({
      code: 3,
      stderr: expect.stringContaining("Docker"),
    });
  });

  describeWithDocker("with Docker", () => {
    beforeAll(async () => {
      engine = await privateEngine(folder, {
        group: id,
        loadImages: async (env) => {
          const context = { home, folder, env };
          await buildNodeImage(context);
          return { [kindNodeImage]: nodeImage, ...(await buildCompilerImages(context)) };
        },
      });
      await copyTools(userHome);
      await giveHomeToUser();
    });

    test("npm start creates a kind cluster and passes", async () => {
      const started = await measure(async () => parseRun(await asUser("npm", "--silent", "start", "--", "--json")));
      expect(started.stderr).toContain("kind on your Docker");
      expectVerdict(started, "pass");
    });

    test("a second run builds no image, and `kind down` removes all containers", async () => {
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
});

/** Copies the project into the user's home folder. as-user.sh mounts `node_modules` into the copy. */
async function copyProject(userHome: string): Promise<void> {
  await mkdir(join(userHome, "orrery/node_modules"), { recursive: true });
  await run("sh", ["-c", 'git ls-files -z | tar --null --files-from=- -c | tar -C "$0" -x', join(userHome, "orrery")]);
}

/** Copies the `docker` command, and the tools that a user with internet access would download, into the home folder. */
async function copyTools(userHome: string): Promise<void> {
  const cache = join(userHome, ".orrery/cache/tools");
  for (const path of [cache, join(userHome, "bin")]) await mkdir(path, { recursive: true });
  const progress = lineProgress((line) => process.stderr.write(`${line}\n`));
  const tools = await resolveTools(home, ["docker-engine", "kind", "pulumi", "kubernetes-plugin"], { progress });
  await cp(await realpath(tools.path("docker")), join(userHome, "bin/docker"));
  for (const { name, path, source } of tools.entries) {
    if (name === "docker-engine" || source === "path") continue; // The user finds these tools on PATH.
    await run("cp", ["-a", dirname(path), join(cache, basename(dirname(path)))]);
  }
}
