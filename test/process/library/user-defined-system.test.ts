import { cp, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { text as textOf } from "node:stream/consumers";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { z } from "zod";
import { summarySchema } from "../../../schema/results/summary.ts";
import { fileListSchema } from "../../../schema/run/conductor-api.ts";
import { execute } from "../../support/cli.ts";
import { ProcessHarness } from "../../support/process-harness.ts";

// These tests run the project in examples/own-system, with this checkout in place of the installed package.

const entries = ["system", "components", "connector", "checker"];

let project: string;
beforeAll(async () => {
  project = await mkdtemp(join(tmpdir(), "orrery-own-system-"));
  await cp("examples/own-system", project, { recursive: true });
  const installed = join(project, "node_modules");
  await mkdir(join(installed, "orrery"), { recursive: true });
  for (const name of ["@pulumi", "zod"]) await symlink(resolve("node_modules", name), join(installed, name));
  await symlink(resolve("library"), join(installed, "orrery/library"));
  const exports = Object.fromEntries(entries.map((name) => [`./${name}`, `./library/${name}.ts`]));
  await writeFile(join(installed, "orrery/package.json"), JSON.stringify({ type: "module", exports }));
});
afterAll(() => rm(project, { recursive: true, force: true }));

const orrery = (...args: readonly string[]) =>
  execute(process.execPath, [resolve("cli/orrery.js"), ...args], {
    cwd: project,
    env: { ORRERY_HOME: join(project, "home") },
  });

const resourcesSchema = z.array(z.looseObject({ inputs: z.looseObject({ data: z.unknown().optional() }) }));
const connectorSchema = z.object({ "connector.ts": z.string(), "connector.js": z.string() });

test("renders an experiment of a user-defined system, and rejects metrics of other systems", async () => {
  const { code, stdout, stderr } = await orrery("render", "echo.yaml");
  expect(code, stderr).toBe(0);
  expect(stdout).toMatch(/kind: StatefulSet[\s\S]*--eval/);
  const text = await readFile(join(project, "echo.yaml"), "utf8");
  await writeFile(join(project, "wrong.yaml"), text.replace("metric: words", "metric: bad_anchors"));
  const result = await orrery("render", "wrong.yaml");
  expect(result).toMatchObject({ code: 3, stderr: expect.stringMatching(/no metric "bad_anchors".*words/) });
});

test("resources that get only their parent use the experiment's provider and transformations, and keep their URNs", async () => {
  const { code, stdout, stderr } = await execute(
    process.execPath,
    [resolve("test/support/print-resource-options.ts"), "echo.yaml"],
    { cwd: project },
  );
  expect(code, stderr).toBe(0);
  const resources: { urn: string; provider: string; timesTransformed: number }[] = JSON.parse(stdout);
  const isRight = ({ provider, timesTransformed }: (typeof resources)[number]) =>
    provider.includes("::cluster::") && timesTransformed === 1;
  expect(resources.filter((resource) => !isRight(resource))).toEqual([]);
  expect(resources.map(({ urn }) => urn.split("::").slice(2).join("::"))).toEqual(
    expect.arrayContaining([
      "orrery:components:Simulation$kubernetes:apps/v1:StatefulSet::network-members",
      "orrery:components:Simulation$kubernetes:core/v1:ConfigMap::connector",
    ]),
  );
});

test("the program of `orrery new --pulumi` offers only the settings that the system has", async () => {
  const { code, stderr } = await orrery("new", "echo.yaml", "--pulumi");
  expect(code, stderr).toBe(0);
  const program = await readFile(join(project, "index.mts"), "utf8");
  expect(program).toContain("replicas: config");
  expect(program).not.toContain("image:");
});

test("renders an experiment with the project's preset, whose driver is sent along, and checks the preset's fields", async () => {
  const { code, stdout, stderr } = await orrery("render", "kvstore.yaml");
  expect(code, stderr).toBe(0);
  expect(stdout).toMatch(/"keyPrefix": ?"example"[\s\S]*brotliDecompressSync/);
  const result = await orrery("render", "kvstore.yaml", "--set", "network.chain.keyPrefix=a=b");
  expect(result).toMatchObject({ code: 3, stderr: expect.stringContaining("network.chain.keyPrefix") });
});

test("rejects an invalid orrery.config.js at startup and reports the cause", async () => {
  const expectRejected = async (text: string, message: RegExp) => {
    await mkdir(join(project, "wrong"), { recursive: true });
    await writeFile(join(project, "wrong/orrery.config.js"), text);
    const result = await execute(process.execPath, [resolve("cli/orrery.js"), "results"], {
      cwd: join(project, "wrong"),
    });
    expect(result).toMatchObject({ code: 3, stderr: expect.stringMatching(message) });
  };
  await expectRejected(
    "export default { systems: [{ definition: { system: 'x' } }] }",
    /wrong.orrery\.config\.js[\s\S]*new URL/,
  );
  await expectRejected(
    "export default { systems: [{ definition: { system: 'core' } }] }",
    /cannot be called conductor or core/,
  );
  await expectRejected("export default {", /orrery\.config\.js: the module cannot be loaded/);
  await expectRejected(
    "const url = new URL('.', import.meta.url);" +
      "export default { systems: [{ definition: { system: 'half' }, component: url, connector: url }] }",
    /orrery\.config\.js systems: the definition of "half" is not complete/,
  );
  await expectRejected(
    "import { echo } from '../echo/definition.ts'; const url = new URL('.', import.meta.url);" +
      "export default { systems: [{ definition: { ...echo, system: 'kv' }, component: url, connector: url }] }",
    /there is a system "kv" already/,
  );
});

test("the Pulumi program finds a user-defined system in the experiment's directory when run from another directory", async () => {
  const otherProject = await mkdtemp(join(tmpdir(), "orrery-project-"));
  onTestFinished(() => rm(otherProject, { recursive: true }));
  await mkdir(join(otherProject, "stacks"));
  const config = { experiment: join(project, "echo.yaml"), target: "nowhere", rootSecret: "5e".repeat(32) };
  const env = {
    PULUMI_CONFIG: JSON.stringify(
      Object.fromEntries(Object.entries(config).map(([key, value]) => [`orrery:${key}`, value])),
    ),
    PULUMI_NODEJS_PROJECT: "orrery",
    PULUMI_NODEJS_STACK: "echo",
    PULUMI_TEST_MODE: "true",
  };
  const { stderr } = await execute(process.execPath, [resolve("stacks/main.ts")], {
    cwd: join(otherProject, "stacks"),
    env,
  });
  expect(stderr).toMatch(/no cluster target "nowhere"/); // The target is resolved only after the experiment has loaded.
});

const add = (line: string) => (text: string) => `${text}\n${line}\n`;
test.each([
  ["component", add('import "./missing.ts";'), /component\.ts: the module cannot be loaded: .*missing\.ts/],
  ["connector", add('import "./missing.ts";'), /connector\.ts: drivers cannot be given it: [\s\S]*missing\.ts/],
  ["connector", add('import { a } from "not-installed"; a();'), /connector\.ts: drivers cannot .*'not-installed'/],
  ["connector", add(`export const long = "${"é".repeat(600_000)}";`), /connector\.ts: .* it has 12\d{5} bytes/],
  ["connector", (text: string) => text.replace("export const role", "const role"), /does not export .*`role`/],
])(
  "rejects a user-defined %s module that cannot be used, before anything is deployed (case %#)",
  async (name, change, message) => {
    const file = join(project, `echo/${name}.ts`);
    const text = await readFile(file, "utf8");
    onTestFinished(() => writeFile(file, text));
    await writeFile(file, change(text));
    const result = await orrery("render", "echo.yaml");
    expect(result).toMatchObject({ code: 3, stderr: expect.stringMatching(message) });
  },
);

test.each([
  ["pass", 0],
  ["fail", 1],
])(
  "a run with the user-defined connector and checker gets the verdict %s if the server returns %d errors",
  async (verdict, errors) => {
    let requests = 0;
    const member = createServer(async (request, response) => {
      const body = await textOf(request);
      response.writeHead(errors > 0 && body.startsWith("word") && ++requests === 100 ? 502 : 200).end(body);
    });
    await new Promise<void>((listening) => member.listen(0, "127.0.0.1", listening));
    onTestFinished(() => void member.closeAllConnections());
    onTestFinished(() => void member.close());
    const image = await driverImage();
    onTestFinished(() => rm(image, { recursive: true }));
    const stage = await ProcessHarness.create(image);
    onTestFinished(() => stage.destroy());
    stage.kubernetes.create("echo-0", true);
    const { port } = member.address() as AddressInfo;
    const spec = stage.publish({
      run: verdict,
      experiment: "echo",
      system: "echo",
      operations: { say: 1 },
      parameters: {},
      checkers: ["server-errors"],
      arrival: { kind: "open", ratePerSecond: 100, process: "uniform" },
      endpoints: [{ group: "echo", ordinal: 0, pod: "echo-0", url: `http://127.0.0.1:${port}` }],
    });
    const { stdout } = await orrery("render", "echo.yaml", "--json");
    await writeFile(join(stage.folder, "checker-server-errors.mjs"), bundleIn(stdout));
    const conductor = await stage.startConductor();
    const driver = await stage.startDriver(spec);
    expect(await driver.exitCode(), driver.output).toBe(0);
    await stage.untilComplete(spec.run, conductor);

    const folder = join(project, "results", "echo", spec.run);
    const { files } = fileListSchema.parse(await (await stage.request(spec.run, "files")).json());
    for (const { path } of files) {
      await mkdir(dirname(join(folder, path)), { recursive: true });
      await writeFile(join(folder, path), await stage.file(spec.run, path));
    }
    const original = await readFile(join(project, "echo.yaml"), "utf8");
    const shortened = original
      .replace(/faults:\n.*\n/, "")
      .replace("min: 1000", "min: 200")
      .replace("warmup: 2s, measure: 10s", "warmup: 500ms, measure: 2s");
    await writeFile(join(folder, "experiment.yaml"), shortened);
    const report = await orrery("report", `echo/${spec.run}`, "--json");
    expect(report.stderr).not.toMatch(/error:/i);
    const summary = summarySchema.parse(JSON.parse(await readFile(join(folder, "summary.json"), "utf8")));
    expect(summary).toMatchObject({ system: "echo", verdict, metrics: { words: 250 - errors, server_errors: errors } });
    expect(await readFile(join(folder, "report.html"), "utf8")).toContain("system-specific metrics");
  },
  120_000,
);

test.each([
  [
    "misspelled field",
    (text: string) => text.replace("violations: {", "violation: {"),
    /not a checker[\s\S]*"violation"/,
  ],
  [
    "duplicate metric name",
    (text: string) => text.replaceAll("server_errors", "lost_writes"),
    /metric lost_writes already exists/,
  ],
  ["violation that has no bound", (text: string) => text.replace(", max: 0", ""), /needs .* min or max/],
])("before deployment, rejects a checker that has a %s", async (_, change, message) => {
  const file = join(project, "server-errors.ts");
  const text = await readFile(file, "utf8");
  onTestFinished(() => writeFile(file, text));
  await writeFile(file, change(text));
  expect(await orrery("render", "echo.yaml")).toMatchObject({ code: 3, stderr: expect.stringMatching(message) });
});

/** Returns the code of the checker in the ConfigMap of a rendered run. */
function bundleIn(rendered: string): string {
  const schema = z.object({
    "spec.json": z.string().includes('"server-errors"'),
    "checker-server-errors.mjs": z.string(),
  });
  const found = resourcesSchema.parse(JSON.parse(rendered)).find(({ inputs }) => schema.safeParse(inputs.data).success);
  return schema.parse(found?.inputs.data)["checker-server-errors.mjs"];
}

/** Creates a directory like /app in the driver image, with the connector's ConfigMap files at their mount path. */
async function driverImage(): Promise<string> {
  const app = await mkdtemp(join(tmpdir(), "orrery-driver-image-"));
  for (const name of ["workloads", "checkers", "presets", "schema", "nodes/shared", "package.json"]) {
    await cp(resolve(name), join(app, name), { recursive: true });
  }
  await symlink(resolve("node_modules"), join(app, "node_modules"));
  const { stdout } = await orrery("render", "echo.yaml", "--json");
  const files = resourcesSchema.parse(JSON.parse(stdout)).flatMap(({ inputs }) => {
    const found = connectorSchema.safeParse(inputs.data);
    return found.success ? Object.entries(found.data) : [];
  });
  await mkdir(join(app, "workloads/echo"));
  for (const [name, text] of files) await writeFile(join(app, "workloads/echo", name), text);
  return app;
}
