import { writeFile } from "node:fs/promises";
import { delimiter, dirname, join, resolve } from "node:path";
import { expect, test } from "vitest";
import { execute } from "../../../support/cli.ts";
import { temporaryFolder, writeProgram } from "../../../support/toolchain.ts";

async function createProject() {
  const cwd = await temporaryFolder();
  for (const name of ["pulumi", "pulumi-language-nodejs", "pulumi-resource-kubernetes"])
    await writeProgram(join(cwd, "bin", name), "echo v3.246.0");
  const PATH = [join(cwd, "bin"), dirname(process.execPath)].join(delimiter);
  const env = { PATH, ORRERY_HOME: join(cwd, "home"), ORRERY_CACHE: join(cwd, "cache") };
  return { cwd, env };
}

test("warns only in a YAML project whose language host is missing", async () => {
  const { cwd, env } = await createProject();
  const warningsFor = async (runtime: string): Promise<string> => {
    await writeFile(join(cwd, "Pulumi.yaml"), `name: test\nruntime: ${runtime}\n`);
    const { code, stderr } = await execute(process.execPath, [resolve("cli/orrery.js"), "env"], { cwd, env });
    expect(code, stderr).toBe(0);
    return stderr;
  };
  expect(await warningsFor("nodejs")).toBe("");
  expect(await warningsFor("yaml")).toContain("needs pulumi-language-yaml");
  await writeProgram(join(cwd, "bin/pulumi-language-yaml"), "");
  expect(await warningsFor("yaml")).toBe("");
});

test("sets KUBECONFIG only on request, and names the context if it is not the current one", async () => {
  const { cwd, env } = await createProject();
  const KUBECONFIG = join(cwd, "kubeconfig");
  const contexts = ["one", "other"].map((name) => ({ name, context: { cluster: "c", user: "u" } }));
  const clusters = [{ name: "c", cluster: { server: "https://127.0.0.1:9" } }];
  await writeFile(KUBECONFIG, JSON.stringify({ clusters, contexts, users: [], "current-context": "one" }));
  const run = (...args: string[]) =>
    execute(process.execPath, [resolve("cli/orrery.js"), "env", ...args], { cwd, env: { ...env, KUBECONFIG } });
  expect((await run()).stdout).not.toContain("KUBECONFIG");
  expect(await run("--kubeconfig", "--context", "other")).toMatchObject({
    stdout: expect.stringContaining(`export KUBECONFIG='${KUBECONFIG}'`),
    stderr: expect.stringContaining("kubectl --context other"),
  });
});
