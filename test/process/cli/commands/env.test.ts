import { writeFile } from "node:fs/promises";
import { delimiter, dirname, join, resolve } from "node:path";
import { expect, test } from "vitest";
import { execute } from "../../../support/cli.ts";
import { temporaryFolder, writeProgram } from "../../../support/toolchain.ts";

test("warns only in a YAML project whose language host is missing", async () => {
  const cwd = await temporaryFolder();
  for (const name of ["pulumi", "pulumi-language-nodejs", "pulumi-resource-kubernetes"])
    await writeProgram(join(cwd, "bin", name), "echo v3.246.0");
  const PATH = [join(cwd, "bin"), dirname(process.execPath)].join(delimiter);
  const env = { PATH, ORRERY_HOME: join(cwd, "home"), ORRERY_CACHE: join(cwd, "cache") };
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
