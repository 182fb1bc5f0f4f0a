import { appendFile, copyFile, mkdir, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { expect, test } from "vitest";
import { chooseTarget } from "../../../../../engine/run/prepare/target.ts";
import { portableExperiment } from "../../../../../engine/run/tested/portable-experiment.ts";
import { digestsOf } from "../../../../../engine/run/tested/program-digests.ts";
import { loadExperiment } from "../../../../../schema/load.ts";
import { run } from "../../../../../toolchain/exec.ts";
import { savedFile } from "../../../../support/saved-files.ts";
import { temporaryFolder } from "../../../../support/toolchain.ts";

const experiment = `schema: orrery/v1
name: store
network:
  system: custom
  image: {files: {/node: ./member}}
  replicas: 2
  command: [/node]
  ports: {http: 8080}
  volume: {path: /data, storage: 64Mi, from: "./data-{ordinal}"}
  init: [{image: {files: {/node: ./init}}, command: [/node]}]
  containers: {side: {image: {go: ./side}, command: [side]}}
  groups:
    web: {replicas: 1, ports: {http: 80}, image: {build: .}, command: [/node], volume: {path: /data, storage: 64Mi, from: ./web.tar}}
  setup: {image: {files: {/node: ./setup}}, command: [/node]}
  afterStart: {image: {files: {/node: ./after}}, command: [/node]}
  connector: {module: ./connector.mjs, files: [./node.proto]}
  operations: {put: {call: put, writes: true}, get: {call: get, reads: body}}
workload: {operations: {put: 1, get: 1}, arrival: {rate: 5/s}, phases: {measure: 120s}, workers: 1}
actions:
  - {at: 2s, upgrade: {image: {files: {/node: ./v2/member}}}}
`;

const projectFiles = {
  "store.yaml": experiment,
  ...Object.fromEntries(
    ["member", "v2/member", "init", "setup", "after", "web.tar", "node.proto", "data-0/db", "data-1/notes.md"].map(
      (name) => [name, name],
    ),
  ),
  "side/go.mod": "module side\n",
  Dockerfile: "FROM scratch\n",
  ".dockerignore": "*\n",
  "connector.mjs": "export const connect = () => ({});\n",
  "limit.cjs": "exports.limit = 1;\n",
  "checker.mjs": `import { limit } from "./limit.cjs";
export default { name: "mine", title: "Mine", metrics: {}, judge: () => limit };\n`,
  "driver.mjs": "export default () => 1;\n",
  "orrery.config.mjs": `export default {
  checkers: [new URL("./checker.mjs", import.meta.url)],
  presets: [{
    definition: { name: "mine", extends: "evm", operations: ["send"] },
    driver: new URL("./driver.mjs", import.meta.url),
  }],
};\n`,
};

async function checkout(more: Record<string, string> = {}): Promise<string> {
  const folder = await temporaryFolder();
  for (const [name, text] of Object.entries({ ...projectFiles, "infra/Pulumi.yaml": "", ...more })) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), text);
  }
  return folder;
}

async function testedIn(folder: string, changes = {}) {
  const { experiment } = await loadExperiment(join(folder, "store.yaml"), changes);
  const digests = await digestsOf(experiment, await chooseTarget({ target: "local" }));
  return { digests, experiment: portableExperiment(experiment) };
}

async function testedByProcess(cwd: string, file: string) {
  const env = { ...process.env, ORRERY_HOME: await temporaryFolder(), ORRERY_CACHE: await temporaryFolder() };
  return JSON.parse(await run(process.execPath, [resolve("test/support/print-tested.ts"), file], { cwd, env }));
}

const changedKeys = (before: Record<string, string>, after: Record<string, string>): string[] =>
  Object.keys({ ...before, ...after }).filter((key) => before[key] !== after[key]);

const connectorProgram = {
  "store.yaml": experiment.replace(/connector: .*/, "connector: {image: {files: {/c: ./node.proto}}, command: [/c]}"),
};

test.for([
  ["member", "image network"],
  ["v2/member", "image actions.0.upgrade"],
  ["init", "image network.init.0"],
  ["side/go.mod", "image network.containers.side"],
  ["Dockerfile", "image network.groups.web"],
  ["setup", "image network.setup"],
  ["after", "image network.afterStart"],
  ["connector.mjs", "image network.connector"],
  ["node.proto", "image network.connector"],
  ["node.proto", "image network.connector", connectorProgram],
  ["data-1/notes.md", "data 1 of network.volume.from"],
  ["web.tar", "data 0 of network.groups.web.volume.from"],
] as const)("a change of %s changes the digest %s and no other", async ([file, key, files]) => {
  const folder = await checkout(files);
  const before = await testedIn(folder);
  await appendFile(join(folder, file), "globalThis.changed = 2;\n");
  expect(changedKeys(before.digests, (await testedIn(folder)).digests)).toEqual([key]);
});

test("a saved network counts by its content and not by its path", async () => {
  const file = "store.yaml";
  const folder = await checkout({ [file]: experiment.replace(/ {2}groups:\n.*\n {2}setup.*\n/, "") });
  const from = (path: string) => testedIn(folder, { "network.from": path });
  const original = await savedFile();
  const copy = join(folder, "copy.orrery");
  await copyFile(original, copy);
  const before = await from(original);
  expect(await from(copy)).toEqual(before);
  const later = await from(await savedFile({ manifest: { savedAt: "2027-01-02T00:00:00Z" } }));
  expect(changedKeys(before.digests, later.digests)).toEqual(["saved network"]);
});

test("the imports of a checker that only judges, and the driver of a preset, have digests", async () => {
  const folder = await checkout({
    "chain.yaml": `schema: orrery/v1
name: chain
network: {system: custom, image: {files: {/node: ./member}}, replicas: 1, command: [/node], ports: {rpc: 8545}, chain: {preset: mine, final: {depth: 6}}}
workload: {operations: {send: 1}, arrival: {rate: 5/s}, phases: {measure: 20s}}
`,
  });
  const before = await testedByProcess(folder, "chain.yaml");
  for (const file of ["limit.cjs", "driver.mjs"]) await appendFile(join(folder, file), "globalThis.changed = 2;\n");
  const after = await testedByProcess(folder, "chain.yaml");
  expect(changedKeys(before.digests, after.digests)).toEqual([
    "driver of the preset mine",
    expect.stringMatching(/^checker .*mine/),
  ]);
}, 60_000);

test.for([
  ["a Git repository", { ".git": "" }],
  ["a plain folder", {}],
] as const)("nothing depends on where %s is, or on the working directory", { timeout: 60_000 }, async ([, files]) => {
  const first = await testedByProcess(await checkout(files), "store.yaml");
  const second = await testedByProcess(join(await checkout(files), "infra"), "../store.yaml");
  expect(second).toEqual(first);
  expect(JSON.stringify(first)).not.toContain("orrery-toolchain-");
});
