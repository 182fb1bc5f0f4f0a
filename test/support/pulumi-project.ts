/** A user's Pulumi project, with a backend and a passphrase of its own. */

import { existsSync } from "node:fs";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { expect, onTestFinished } from "vitest";
import { execute, orrery } from "./cli.ts";
import { linkOwnProgram } from "./own-program.ts";
import { temporaryFolder } from "./toolchain.ts";

export const agingChain = resolve("test/e2e/aging-chain.yaml");

/** Copies the template, with a small chain and the sources of this checkout. `program` replaces the body of index.mts. */
export async function linkedProject(program?: string): Promise<string> {
  const folder = await temporaryFolder();
  await linkOwnProgram("examples/pulumi", folder, process.cwd());
  await writeFile(join(folder, "chain.yaml"), `extends: ${agingChain}\n`);
  if (program !== undefined) await writeProgram(folder, program);
  return folder;
}

export const writeProgram = (folder: string, body: string): Promise<void> =>
  writeFile(
    join(folder, "index.mts"),
    `import * as k8s from "@pulumi/kubernetes";
    import * as pulumi from "@pulumi/pulumi";
    import * as orrery from "orrery/components";
    const { env } = process;
    ${body}`,
  );

/**
 * Creates a stack, which is destroyed after the test.
 *
 * @param enter The command prefix that enters the network namespace from which the cluster is reachable
 */
export async function openPulumiStack(
  cwd: string,
  stack: string,
  base: NodeJS.ProcessEnv,
  enter: readonly string[] = [],
) {
  const tools = JSON.parse((await orrery(["env", "--tools", "--json"], base)).stdout);
  const home = await temporaryFolder();
  const login = { PULUMI_HOME: home, PULUMI_BACKEND_URL: `file://${home}`, PULUMI_CONFIG_PASSPHRASE: "mine" };
  const env: NodeJS.ProcessEnv = { ...base, ...tools, ...login, PULUMI_SKIP_UPDATE_CHECK: "true" };
  const attempt = async (...args: string[]) => {
    const [program = "", ...words] = [...enter, "pulumi", "--non-interactive", ...args];
    const { code, stdout, stderr } = await execute(program, words, { cwd, env });
    return { code, stdout, text: stdout + stderr };
  };
  const pulumi = async (...args: string[]): Promise<string> => {
    const { code, stdout, text } = await attempt(...args);
    expect(code, text.slice(-6_000)).toBe(0);
    return stdout;
  };
  await pulumi("stack", "init", stack);
  onTestFinished(async () => void (await pulumi("destroy", "--yes", "--skip-preview")), 600_000);
  /** An update repeats an invalid run, which a busy machine can cause. */
  const attemptUp = async (...flags: string[]) => {
    const update = () => attempt("up", "--yes", "--skip-preview", ...flags);
    const first = await update();
    return first.text.includes("INVALID: ") ? await update() : first;
  };
  return {
    /** The variables of later commands. A test may change them. */
    env,
    attempt,
    pulumi,
    attemptUp,
    async up(...flags: string[]): Promise<string> {
      const { code, text } = await attemptUp(...flags);
      expect(code, text.slice(-6_000)).toBe(0);
      return text;
    },
    outputs: async () => JSON.parse(await pulumi("stack", "output", "--json")),
  };
}

/** Takes a project through a broken image, a sound one, and updates that change nothing. */
export async function expectGatedRelease(folder: string, base: NodeJS.ProcessEnv): Promise<void> {
  const sound = await readFile("test/support/chains/aging-chain.py", "utf8");
  await writeFile(join(folder, "sound.py"), sound);
  await writeFile(join(folder, "forgetful.py"), sound.replace("/data/chain.db", ":memory:"));
  const network = { command: ["python3", "/node.py"] };
  const faults = [{ at: "4s", kind: "kill", target: { ordinals: [0] } }];
  await writeFile(
    join(folder, "chain.yaml"),
    JSON.stringify({ extends: agingChain, network, faults, workload: { phases: { measure: "15s" } } }),
  );
  const template = await readFile(join(folder, "index.mts"), "utf8");
  const image = '{ packages: ["python3"], files: { "/node.py": process.env.BUILD + ".py" } }';
  const release =
    'new pulumi.ComponentResource("team:index:Release", "release-" + process.env.BUILD, {}, { dependsOn: run });';
  await writeFile(join(folder, "index.mts"), `${template.replace('config.get("image")', image)}${release}`);
  const { env, pulumi, up, attemptUp, outputs } = await openPulumiStack(folder, "local", base);
  const runCount = async () => (await readdir(join(folder, "results/testnet"))).length;

  env.BUILD = "sound";
  expect(await pulumi("preview")).toMatch(/StatefulSet.*release-sound.*a preview sends no load/s);
  expect(await up()).toMatch(/PASS[:,] /);
  expect(existsSync((await outputs()).report)).toBe(true);

  env.BUILD = "forgetful";
  const failure = {
    code: expect.toSatisfy((code) => code !== 0),
    text: expect.stringMatching(/error:.*FAIL: the run failed because/),
  };
  expect(await attemptUp()).toMatchObject(failure);
  const runs = await runCount();
  expect(await attemptUp()).toMatchObject(failure);
  expect(await runCount()).toBe(runs);
  expect(await outputs()).toMatchObject({ verdict: "fail" });
  const state = await pulumi("stack", "export");
  expect(["release-sound", "release-forgetful"].filter((name) => state.includes(name))).toEqual(["release-sound"]);

  env.BUILD = "sound";
  expect(await up()).toMatch(/PASS[:,] /);
  await pulumi("up", "--yes", "--expect-no-changes");
}
