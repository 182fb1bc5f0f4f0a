import { readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { loadExperiment } from "../../../schema/load.ts";
import { render } from "../../../stacks/render.ts";
import { mockExistingResource } from "../../../stacks/sample.ts";
import { execute } from "../../support/cli.ts";
import { copyKeramikFiles, followGuide, migrationGuides } from "../../support/migration-guides.ts";
import { temporaryFolder } from "../../support/toolchain.ts";

const checkout = process.cwd();

/** Creates a folder with Keramik's files, and makes it the working directory of this test. */
async function enterFolder(): Promise<void> {
  const folder = await temporaryFolder();
  await copyKeramikFiles(folder);
  process.chdir(folder);
  onTestFinished(() => process.chdir(checkout));
}

const orreryNew = (...args: string[]) =>
  execute(process.execPath, [join(checkout, "cli/orrery.js"), "new", ...args], { cwd: process.cwd() });

/** Previews a program against mocks, with this checkout in place of the installed packages. */
async function expectNetworkAndRun(file: string, program: string, namespace: string): Promise<void> {
  const linked = program
    .replace("orrery/components", join(checkout, "library/components.ts"))
    .replace("@pulumi/pulumi", import.meta.resolve("@pulumi/pulumi"));
  await writeFile(file, linked);
  const graph = await render(async () => void (await import(resolve(file))), undefined, mockExistingResource);
  expect(graph.map(({ type }) => type)).toEqual(
    expect.arrayContaining(["orrery:index:Run", "kubernetes:apps/v1:StatefulSet"]),
  );
  expect(
    graph.filter(({ inputs }) => inputs.kind === "Namespace").map(({ inputs }) => Object(inputs.metadata).name),
  ).toContain(namespace);
}

test.each(migrationGuides)(
  "the program of %s and the generated one render in the project that its command writes",
  async (guide) => {
    await enterFolder();
    const { files, args, program } = await followGuide(guide, process.cwd());
    for (const file of files) await loadExperiment(file);
    const { code, stderr } = await orreryNew(...args);
    expect(code, stderr).toBe(0);
    const namespace = `orrery-${/^\w+/.exec(args.join(" "))}`;
    await expectNetworkAndRun("generated.mts", await readFile("index.mts", "utf8"), namespace);
    await expectNetworkAndRun("guide.mts", program, namespace);
  },
);

test("Keramik's Network file alone gets a program, and a Simulation alone is refused", async () => {
  await enterFolder();
  expect((await orreryNew("basic.yaml", "--pulumi")).stderr).toContain("there is no Network in it");
  expect((await orreryNew("small.yaml", "basic.yaml")).stderr).toContain("need --pulumi");
  expect((await orreryNew("kv", "basic.yaml", "--pulumi")).stderr).toContain("no second file can follow it");
  expect((await orreryNew("small.yaml", "--pulumi")).code).toBe(0);
  await expectNetworkAndRun("generated.mts", await readFile("index.mts", "utf8"), "orrery-small");
});
