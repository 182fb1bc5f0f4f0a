import { mkdir, readFile, symlink, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { expect, test } from "vitest";
import { loadExperiment, nameOfExperiment, parseExperiment } from "../../../schema/load.ts";
import { temporaryFolder } from "../../support/toolchain.ts";

const network = `schema: orrery/v1
name: base
x-sizes: &sizes {cpu: 150m, replicas: 3}
network:
  system: custom
  <<: *sizes
  image: {pull: "node:1", go: example.org/node@v1.0.0}
  command: [node, --mode=a]
  env: {MODE: a, MASK: 0022, FLAG: True}
  files: {/setup.sh: !file setup.sh}
  ports: {http: 80}
  operations:
    pay: {post: /pay, json: {amount: 1000000000000000001, memo: x}}
    ping: {get: /}
workload:
  operations: {pay: 1, ping: 1}
  arrival: {rate: 10/s}
  phases: {warmup: 1s, measure: 30s}
faults: [{at: 5s, kind: kill, target: {ordinals: [0]}}]
`;

/** Writes the files next to `base/network.yaml`, and returns the path of the first. */
async function write(files: Record<string, string>): Promise<string> {
  const folder = await temporaryFolder();
  const all = { "base/network.yaml": network, "base/setup.sh": "echo base\n", ...files };
  for (const [name, text] of Object.entries(all)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), text);
  }
  return join(folder, Object.keys(files)[0] ?? "");
}

const extend = async (text: string) =>
  await loadExperiment(await write({ "own.yaml": `extends: base/network.yaml\n${text}` }));

test("a file with nothing but `extends` is the same experiment", async () => {
  const file = await write({ "own.yaml": "extends: base/network.yaml\n" });
  const base = await loadExperiment(join(dirname(file), "base/network.yaml"));
  expect((await loadExperiment(file)).experiment).toEqual(base.experiment);
  expect(base.experiment.network).toMatchObject({ env: { MASK: "0022", FLAG: "True" } });
});

test("merges mappings, replaces lists, and removes a key that is null", async () => {
  const { experiment } = await extend(
    "network: {env: {MODE: b, MASK: null}, command: [other]}\nworkload: {phases: {measure: 9s}}\nfaults: []\n",
  );
  expect(experiment).toMatchObject({ network: { replicas: 3, command: ["other"] }, faults: [] });
  expect(Object(experiment.network).env).toEqual({ MODE: "b", FLAG: "True" });
  expect(experiment.workload.phases).toMatchObject({ warmup: 1_000, measure: 9_000 });
});

test("replaces an image, a JSON body, the arrival and the mix of operations as a whole", async () => {
  const { experiment } = await extend(
    "network: {image: {go: example.org/node@v2.0.0}, operations: {pay: {json: {to: null}}}}\nworkload: {arrival: {users: 2}, operations: {ping: 1}}\n",
  );
  expect(JSON.stringify(experiment.network)).not.toContain("node:1");
  expect(Object(experiment.network).operations.pay.json).toEqual({ to: null });
  expect(experiment.workload.arrival).not.toHaveProperty("rate");
  expect(experiment.workload.operations).toEqual({ ping: 1 });
});

test("resolves the paths of each file from its own folder, over several levels", async () => {
  const file = await write({
    "a/b/own.yaml": "extends: ../../middle.yaml\nnetwork: {files: {/own.sh: !file setup.sh}}\n",
    "a/b/setup.sh": "echo own\n",
    "middle.yaml": "extends: base/network.yaml\nnetwork: {image: {packages: [curl], files: {/tool: ./tool}}}\n",
    tool: "",
  });
  expect((await loadExperiment(file)).experiment.network).toMatchObject({
    files: { "/setup.sh": "echo base\n", "/own.sh": "echo own\n" },
    image: { files: { "/tool": resolve(file, "../../../tool") } },
  });
  expect(await nameOfExperiment(file)).toBe("base");
});

test("the source that results store is complete, and has the overrides", async () => {
  const file = await write({ "own.yaml": "extends: base/network.yaml\nfaults: []\n" });
  const { source, experiment } = await loadExperiment(file, { "network.replicas": "5" });
  expect(experiment.network).toMatchObject({ replicas: 5 });
  expect(source).toContain("1000000000000000001");
  expect(parseExperiment(source, "experiment.yaml").experiment).toEqual(experiment);
});

test("reports each error in the file and at the line that has it", async () => {
  const file = await write({
    "own.yaml": "extends: base/network.yaml\nworkload:\n  workers: 0\n",
    "base/network.yaml": network.replace("measure: 30s", "measure: soon"),
  });
  const message = await loadExperiment(file).catch((error: Error) => error.message);
  expect(message).toContain("own.yaml:3 workload.workers");
  expect(message).toContain("base/network.yaml:18 workload.phases.measure");
});

test.each([
  [{ "own.yaml": "name: a\nextends: missing.yaml\n" }, /own\.yaml:2 extends: there is no file .*missing\.yaml/],
  [{ "own.yaml": "extends: [a.yaml, b.yaml]\n" }, /own\.yaml:1 extends: it must be the path of one file/],
  [{ "own.yaml": "extends: base/network.yaml\nfaults:\n# - later\n" }, /own\.yaml:2 faults: it has no value/],
  [{ "own.yaml": "extends: base/network.yaml\nwiave: null\n" }, /own\.yaml:2 wiave: null removes a key, but/],
  [{ "own.yaml": "extends: own.yaml\n" }, /extend each other: \S*own\.yaml → \S*own\.yaml/],
  [
    { "own.yaml": "extends: b.yaml\n", "b.yaml": "extends: own.yaml\n" },
    /b\.yaml:1 extends: the files extend each other/,
  ],
  [{ "own.yaml": "extends: b.yaml\n", "b.yaml": "schema: orrery/study/v1\n" }, /b\.yaml is not an experiment/],
  [{ "own.yaml": "extends: b.yaml\n", "b.yaml": "" }, /b\.yaml is not an experiment/],
  [{ "own.yaml": "extends: b.yaml\n", "b.yaml": "name: a\n---\nname: b\n" }, /b\.yaml is not an experiment/],
  [{ "own.yaml": "extends: b.yaml\n", "b.yaml": "name: a\nnetwork: {\n" }, /b\.yaml:\d/],
])("refuses %j", async (files, message) => {
  await expect(loadExperiment(await write(files))).rejects.toThrow(message);
});

test("refuses a cycle through a symbolic link", async () => {
  const file = await write({ "own.yaml": "extends: again/own.yaml\n" });
  await symlink(".", join(dirname(file), "again"));
  await expect(loadExperiment(file)).rejects.toThrow("the files extend each other");
});

test("refuses `extends` in a text that has no file to resolve it from", async () => {
  const text = `extends: other.yaml\n${await readFile("examples/kv.yaml", "utf8")}`;
  expect(() => parseExperiment(text, "text")).toThrow("text:1 extends: only a file can extend another");
});
