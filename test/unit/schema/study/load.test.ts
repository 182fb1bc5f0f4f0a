import { cp, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { loadExperiment } from "../../../../schema/load.ts";
import { loadStudy } from "../../../../schema/study/load.ts";

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "orrery-study-test-"));
  await cp("examples/kv.yaml", join(folder, "kv.yaml"));
});
afterAll(async () => await rm(folder, { recursive: true }));

async function load(...lines: readonly string[]) {
  const file = join(folder, "members.yaml");
  await writeFile(file, ["schema: orrery/study/v1", "experiment: kv.yaml", ...lines, ""].join("\n"));
  return await loadStudy(file);
}

test("creates one experiment for each combination of varied values", async () => {
  const { name, points, repeat } = await load(
    "vary:",
    "  network.replicas: [3, 5]",
    "  workload.arrival: [{rate: 50/s}, {users: 4}]",
  );
  expect([name, repeat]).toEqual(["members", 3]);
  expect(points.map(({ loaded: { experiment } }) => [experiment.network, experiment.workload.arrival])).toMatchObject([
    [{ replicas: 3 }, { rate: 50 }],
    [{ replicas: 3 }, { users: 4 }],
    [{ replicas: 5 }, { rate: 50 }],
    [{ replicas: 5 }, { users: 4 }],
  ]);
});

test("keeps integers above 2^53 exact in vary and set", async () => {
  await cp("examples/custom.yaml", join(folder, "custom.yaml"));
  const file = join(folder, "amounts.yaml");
  const lines = [
    "schema: orrery/study/v1",
    "experiment: custom.yaml",
    "set: {network.operations.pay: {post: /pay, json: {fees: [1000000000000000001, 1.50]}}}",
    "vary: {network.operations.pay.json.amount: [9007199254740992, 9007199254740993]}",
  ];
  await writeFile(file, lines.join("\n"));
  const { vary, points } = await loadStudy(file);
  expect(Object.values(vary)).toEqual([["9007199254740992", "9007199254740993"]]);
  expect(points[1]?.loaded.experiment.network).toMatchObject({
    operations: { pay: { json: { amount: "{9007199254740993}", fees: ["{1000000000000000001}", 1.5] } } },
  });
});

test.each([
  [["vary: {network.replicas: [3, 90]}"], "members.yaml:3 network.replicas"],
  [["vary: {network.replica: [3]}"], 'unknown key "replica"'],
  [["vary: {network.replicas: [3, 3]}"], "a value is listed twice"],
  [["vary: {name: [a, b]}"], "all runs of a study share their name"],
  [[], "nothing varies"],
  [["find: {most: workload.arrival.rate, from: 100/s, to: 2/m}"], "must be numbers in the same unit"],
  [["find: {most: workload.arrival.rate, from: 100/s, to: 900000/s}"], "out of range"],
  [["vary: {network.replicas: [3]}", "repeat: 0"], "members.yaml:4 repeat"],
  [["vary: {network.replicas: [3]}", "repeats: 2"], 'unknown key "repeats"'],
])("rejects %s at load time", async (lines, message) => {
  await expect(load(...lines)).rejects.toThrow(message);
});

test("suggests `orrery study` if a study file is loaded as an experiment", async () => {
  await expect(loadExperiment("examples/study-kv.yaml")).rejects.toThrow("orrery study examples/study-kv.yaml");
});

test("treats a quoted value that looks like a YAML alias as a string", async () => {
  await expect(load('vary: {network.replicas: ["*a"]}')).rejects.toThrow(/network.replicas: "\*a" is not a whole/);
});

test.each([
  ["faultSearch: {with: [kill], maxConcurrent: 1}", "break: {with: [kill], atOnce: 1}"],
  ["find: {maximize: workload.workers, from: 1, to: 4}", "find: {most: workload.workers, from: 1, to: 4}"],
])("%s is the same study under the former names", async (plain, former) => {
  expect((await load(plain)).digest).toBe((await load(former)).digest);
});

test("reports a field under the name that the file uses, and refuses both names together", async () => {
  await expect(load("faultSearch:", "  maxConcurrent: 9")).rejects.toThrow("members.yaml:4 faultSearch.maxConcurrent:");
  await expect(load("faultSearch: {}", "break: {}")).rejects.toThrow(
    "members.yaml:4 break: it is another name of faultSearch",
  );
});

test.each([
  ["faultSerch: {}", /Write one of .*find, faultSearch, scenarios/],
  ["faultSearch: {maxConcurent: 2}", /Write one of .*upgrade, maxConcurrent, for/],
  ["find: {from: 1, to: 4}", /find\.maximize: it is missing\. Write maximize: /],
])("the advice for %s has the plain names", async (text, advice) => {
  await expect(load(text)).rejects.toThrow(advice);
});
