import { cp, writeFile } from "node:fs/promises";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { describe, expect, test } from "vitest";
import { newStudyRecord } from "../../../../engine/studies/study.ts";
import type { ReportCardInputs } from "../../../../library/components.ts";
import { ReportCard } from "../../../../library/components.ts";
import { planCard } from "../../../../library/pulumi/card/planner.ts";
import { judgeCard } from "../../../../library/pulumi/card/study.ts";
import schema from "../../../../library/pulumi/schema.json" with { type: "json" };
import { knownValue, unknownOutput } from "../../../../pulumi-internals/outputs.ts";
import type { StateResources } from "../../../../pulumi-internals/stack-state.ts";
import { loadCheck } from "../../../../schema/study/load.ts";
import type { StudyRun } from "../../../../schema/study/record.ts";
import { render } from "../../../../stacks/render.ts";
import { runOnStubEngine } from "../../../support/stubs/stub-engine.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

const type = "orrery:index:ReportCard";
const file = "test/e2e/aging-chain.yaml";
const image = `example.org/node@sha256:${"1".repeat(64)}`;
const config = { "orrery:target": "local" };

async function plan(args: ReportCardInputs) {
  const plans: Awaited<ReturnType<typeof planCard>>[] = [];
  const program = async () =>
    plans.push(await planCard(new pulumi.ComponentResource(type, "card"), "card", args, { type, names: ["card"] }));
  await runOnStubEngine(program, { state: [], isPreview: true, config });
  return { network: plans[0]?.identity.network, key: plans[0]?.keys?.fingerprint };
}

async function preview(args: ReportCardInputs, state: StateResources = []) {
  const messages: string[] = [];
  let outputs: unknown;
  const program = async () => {
    const { verdict, scenarios, testedImages } = new ReportCard("card", args);
    outputs = await knownValue({ verdict, scenarios, testedImages });
  };
  await runOnStubEngine(program, { state, isPreview: true, config, log: (text) => messages.push(text) });
  return { outputs, text: messages.join("\n") };
}

test("a card declares nothing in the cluster", async () => {
  const graph = await render(() => void new ReportCard("card", { file }));
  expect(graph.map((one) => one.type)).toContain(type);
  expect(graph.filter((one) => one.type.includes("kubernetes"))).toEqual([]);
});

test("programs in other languages can describe the experiment of a card", () => {
  const names = ["file", "experiment", "name", "replicas", "image", "env", "set"];
  expect(Object.keys(schema.resources[type].inputProperties)).toEqual(expect.arrayContaining(names));
});

test.each<[string, () => object, RegExp]>([
  ["a misspelled argument", () => ({ onyl: ["wipe"] }), /onyl: there is no such argument/],
  ["an unknown scenario", () => ({ only: ["restart-al"] }), /"restart-al" cannot be listed/],
  ["a file as a scenario", () => ({ only: ["other.yaml"] }), /list of standard scenarios/],
  ["an empty selection", () => ({ only: [] }), /would test nothing/],
  ["no slots", () => ({ parallel: 0 }), /`parallel` must be a positive integer/],
  ["a secret variable", () => ({ env: { TOKEN: pulumi.secret("hunter2") } }), /no secret.*network.env.TOKEN/],
  ["a secret image", () => ({ image: pulumi.secret("hunter2") }), /no secret.*an image/],
  ["a secret trigger", () => ({ triggers: [pulumi.secret("hunter2")] }), /no secret.*a trigger/],
])("%s is refused", async (_, args, message) => {
  const error = await render(() => void new ReportCard("card", { file, ...args() })).then(String, String);
  expect(error).toMatch(message);
  expect(error).not.toContain("hunter2");
});

test("a release cannot use a gate that lets the update continue after a failure", async () => {
  const card = () => new ReportCard("card", { file, requirePass: false });
  for (const use of [() => card().testedImages, () => card().gate("1.0")])
    await expect(render(() => void use())).rejects.toThrow(/cannot hold back a release with `requirePass: false`/);
});

test("the networks of a card do not have the name of a Network with the same arguments", async () => {
  expect((await plan({ file, name: "testnet" })).network).toMatch(/^testnet-card-[0-9a-f]{6}$/);
  expect((await plan({ file, name: "x".repeat(40) })).network).toHaveLength(40);
});

test("the key covers the content, the selection and the triggers, but not how the card is run", async () => {
  const changes = [
    {},
    { image },
    { replicas: 2 },
    { only: ["restart-one"] },
    { skip: ["restart-one"] },
    { scale: 2 },
    { triggers: [1] },
  ];
  const keys = [];
  for (const change of changes) keys.push((await plan({ file, ...change })).key);
  expect(new Set(keys).size).toBe(changes.length);
  expect((await plan({ file, parallel: 2, results: "elsewhere" })).key).toBe(keys[0]);
});

test("a second checkout has the same key, until a file of its image changes", async () => {
  const first = await temporaryFolder();
  const second = await temporaryFolder();
  const network = { image: { files: { "/node": "node" } } };
  await writeFile(join(first, "chain.yaml"), JSON.stringify({ extends: join(process.cwd(), file), network }));
  await writeFile(join(first, "node"), "first build");
  await cp(first, second, { recursive: true });
  const keyIn = async (folder: string) => (await plan({ file: join(folder, "chain.yaml") })).key;
  expect(await keyIn(second)).toBe(await keyIn(first));
  await writeFile(join(second, "node"), "second build");
  expect(await keyIn(second)).not.toBe(await keyIn(first));
});

describe("a preview", () => {
  const passed = { verdict: "pass", scenarios: { "no-fault": "pass" } };
  async function stateWith(verdict: string): Promise<StateResources> {
    const { network, key } = await plan({ file, image });
    const texts = { conclusion: "Stored.", metrics: "{}", report: "", judgedAt: "2026" };
    const stored = { ...passed, ...texts, verdict, network, fingerprint: key, declared: key };
    const outputs = { stored: { ...stored, images: { network: image }, hasSecrets: false } };
    return [{ urn: "card", type, name: "card", outputs }];
  }
  const announced = { outputs: undefined, text: expect.stringContaining("the update starts a new run") };

  test("reuses a stored pass of the same content", async () => {
    const { outputs } = await preview({ file, image }, await stateWith("pass"));
    expect(outputs).toEqual({ ...passed, testedImages: { network: image } });
  });

  test("reports a stored failure", async () => {
    await expect(preview({ file, image }, await stateWith("fail"))).rejects.toThrow(/report card card: FAIL/);
  });

  test("announces a new card after an invalid one, and for unknown inputs", async () => {
    expect(await preview({ file, image }, await stateWith("invalid"))).toEqual(announced);
    const state = await stateWith("pass");
    expect(await preview({ file, image: unknownOutput<string>() }, state)).toEqual(announced);
    expect(await preview({ file, image, triggers: [unknownOutput()] }, state)).toEqual(announced);
  });
});

test.each<[string, Record<string, StudyRun["verdict"]>, string[], string]>([
  ["all scenarios have passed", { "no-fault": "pass", "restart-all": "pass" }, [], "pass"],
  ["a scenario has failed", { "no-fault": "pass", "restart-all": "fail" }, [], "fail"],
  ["a scenario has not run", { "no-fault": "pass" }, [], "invalid"],
  ["a scenario in `only` was skipped", { "no-fault": "pass", "restart-all": "pass" }, ["wipe"], "invalid"],
])("the verdict of a card in which %s", async (_, verdicts, skipped, verdict) => {
  const study = await loadCheck("examples/kv.yaml", {}, { only: ["restart-all"] });
  const runs = Object.entries(verdicts).map(
    ([scenario, verdict]) =>
      ({ run: scenario, settings: { scenario }, verdict, against: [], objectives: [] }) as unknown as StudyRun,
  );
  const record = { ...newStudyRecord(study, new Date(0)), runs };
  expect(judgeCard(record, { only: ["restart-all", ...skipped] })).toMatchObject({ verdict, scenarios: verdicts });
});
