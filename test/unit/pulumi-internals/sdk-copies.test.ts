import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { requireOneSdk } from "../../../pulumi-internals/sdk-copies.ts";
import { temporaryFolder } from "../../support/toolchain.ts";

/** Installs packages by their paths, and returns a module of the installed Orrery. */
async function install(versions: Record<string, string>): Promise<string> {
  const modules = join(await temporaryFolder(), "node_modules");
  for (const [path, version] of Object.entries(versions)) {
    await mkdir(join(modules, path), { recursive: true });
    await writeFile(join(modules, path, "package.json"), JSON.stringify({ version }));
  }
  return join(modules, "orrery/index.js");
}

const project = { "@pulumi/pulumi": "3.150.0", "@pulumi/kubernetes": "4.34.2" };

test("accepts one copy of the SDK", async () => {
  const orrery = await install(project);
  expect(() => requireOneSdk(orrery)).not.toThrow();
});

test("names both copies if Orrery has its own", async () => {
  const orrery = await install({ ...project, "orrery/node_modules/@pulumi/pulumi": "3.280.0" });
  expect(() => requireOneSdk(orrery)).toThrow(/Orrery loads 3\.280\.0 in .*orrery.node_modules.*loads 3\.150\.0/);
});
