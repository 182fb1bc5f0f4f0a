import { describe, expect, test } from "vitest";
import type { WorkerResult } from "../../../../schema/results/run-files.ts";
import { analyseSimulatedRun, asSystem, statesOf } from "../../../support/results/analysed-run.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";
import type { RunOptions } from "../../../support/results/results.ts";
import { changeOperations, durability, firstWorker } from "../../../support/results/run-edits.ts";

type ReadBack = NonNullable<WorkerResult["durability"]>;

/** Analyses a run without objectives or faults, so only the properties determine the verdict. */
const run = (options: RunOptions = {}) => analyseSimulatedRun({ objectives: [], killAtMs: null, ...options });
const states = async (options: RunOptions) => statesOf(await run(options));
const withoutReadBack = (worker: WorkerResult): WorkerResult => ({ ...worker, durability: null });
const editReadBack =
  (edit: (readBack: ReadBack) => Partial<ReadBack>) =>
  (worker: WorkerResult): WorkerResult => ({
    ...worker,
    durability: worker.durability && { ...worker.durability, ...edit(worker.durability) },
  });
const withSilentMembers = (...ordinals: number[]) =>
  editReadBack(({ members = [] }) => ({
    members: members.map((member) => (ordinals.includes(member.ordinal) ? { ...member, keys: 0 } : member)),
  }));

test("the evidence of a passing run states how many writes, keys, members and operations were checked", async () => {
  const { summary } = await run();
  expect(summary.verdict).toBe("pass");
  expect(summary.properties).toMatchObject([
    { name: "durability", state: "held", text: expect.stringMatching(/^(\d+) of \1 acknowledged writes were read/) },
    { name: "convergence", state: "held", text: expect.stringMatching(/^\d+ keys were compared at 3 members$/) },
    { name: "linearizability", state: "held", text: expect.stringMatching(/^\d+ operations on \d+ keys were/) },
    { name: "service", state: "held", text: expect.stringMatching(/^([\d,]+) of the last \1 succeeded/) },
    { name: "readiness", state: "held", text: "3 containers in 3 pods" },
  ]);
});

describe("a run with lost and missing writes", () => {
  const withMissingWrites = editReadBack(({ members = [] }) => ({
    lost: 3,
    missing: 4,
    members: members.map((member) => ({ ...member, lacks: member.ordinal === 1 ? 7 : 3 })),
  }));

  test("fails with a cause for each property if all observations are present", async () => {
    const analysis = await run({ editWorker: firstWorker(withMissingWrites) });
    expect(statesOf(analysis)).toMatchObject({ verdict: "fail", durability: "violated", convergence: "violated" });
    expect(analysis.summary.checkers?.[0]?.violations.map(({ cause }) => cause)).toEqual([
      expect.stringMatching(/^the network lost 3 of \d+ acknowledged writes$/),
      expect.stringMatching(/^4 of \d+ acknowledged writes are missing at members/),
    ]);
  });

  // Each case simulates a worker that did not observe the affected keys.
  test.each<[string, NonNullable<RunOptions["editWorker"]>]>([
    ["the read-back of one worker", firstWorker(withoutReadBack)],
    ["the read-back of all workers", withoutReadBack],
    ["any read-back responses for one worker", firstWorker(editReadBack(() => ({ keysChecked: 0 })))],
    [
      "read-back responses for the lost keys",
      firstWorker(editReadBack(({ keysChecked }) => ({ keysChecked: keysChecked - 7, keysUnread: 7 }))),
    ],
    [
      "the records of some acknowledged writes",
      firstWorker(
        editReadBack(({ acknowledged }) => ({ acknowledged: acknowledged - 7, keysChecked: acknowledged - 7 })),
      ),
    ],
    ["any records of acknowledged writes", durability({ acknowledged: 0, keysChecked: 0 })],
  ])("has unknown durability and convergence without %s", async (_, editWorker) => {
    const analysis = await run({ editWorker });
    expect(statesOf(analysis)).toMatchObject({ verdict: "invalid", durability: "unknown", convergence: "unknown" });
    const texts = analysis.summary.reasons.map(({ text }) => text);
    expect(texts).toEqual([...new Set(texts)]);
  });

  test.each([
    ["responses", withSilentMembers(1)],
    [
      "a read-back record",
      editReadBack(({ members = [] }) => ({ members: members.filter(({ ordinal }) => ordinal !== 1) })),
    ],
  ])("has unknown convergence without %s from the member that lacks writes", async (_, editWorker) => {
    expect(await states({ editWorker })).toMatchObject({
      verdict: "invalid",
      durability: "held",
      convergence: "unknown",
    });
  });
});

describe("the convergence property, when a member returns no keys in the read-back after the load", () => {
  const notChecked = { verdict: "pass", durability: "held", convergence: "not-checked" };
  const withLeader: RunOptions["editExperiment"] = (experiment) => ({
    ...experiment,
    network: {
      system: "custom",
      image: "example/store:1",
      ports: { http: 80 },
      role: { get: "/role", leader: "body == 'leader'" },
      operations: { put: { put: "/{key}", body: "{value}", writes: true }, get: { get: "/{key}", reads: "body" } },
    },
  });

  test("is not checked if all followers refuse reads, but is unknown if one follower refuses and another responds", async () => {
    expect(await states({ editExperiment: withLeader, editWorker: withSilentMembers(1, 2) })).toMatchObject(notChecked);
    expect(await states({ editExperiment: withLeader, editWorker: withSilentMembers(2) })).toMatchObject({
      convergence: "unknown",
    });
  });

  test("is unknown if the member never served a read, although most members did", async () => {
    const editOperations = changeOperations(({ endpoint }) => endpoint === 2, { endpoint: 0 });
    expect(await states({ editWorker: withSilentMembers(2), editOperations })).toMatchObject({
      verdict: "invalid",
      convergence: "unknown",
    });
  });

  test("is not checked if most members never served the load, unless there is an objective on missing_writes", async () => {
    const options = {
      editWorker: withSilentMembers(1, 2),
      editOperations: changeOperations(() => true, { endpoint: 0 }),
    };
    expect(await states(options)).toMatchObject(notChecked);
    const objectives = [{ metric: "missing_writes", max: 0 }];
    expect(await states({ ...options, objectives })).toMatchObject({ verdict: "invalid", convergence: "unknown" });
  });

  test("is not checked if the member was killed shortly before, but is unknown if it was killed long before", async () => {
    const killed = (await run({ killAtMs: 4_000 })).summary.faults[0]?.members[0]?.ordinal ?? -1;
    const options = { killAtMs: 4_000, editWorker: withSilentMembers(killed) };
    expect(await states(options)).toMatchObject(notChecked);
    expect(await states({ ...options, cooldownMs: 30_000 })).toMatchObject({ convergence: "unknown" });
  });

  test("holds if the experiment removed that member by scaling down", async () => {
    const scaledTo = (replicas: number): RunOptions => ({
      killAtMs: 4_000,
      cooldownMs: 30_000,
      editWorker: withSilentMembers(2),
      editConductor: (conductor) => ({
        ...conductor,
        faults: conductor.faults.map((fault) => ({ ...fault, kind: "reconfigure", replicas })),
      }),
    });
    expect(await states(scaledTo(2))).toMatchObject({ convergence: "held" });
    expect(await states(scaledTo(3))).toMatchObject({ convergence: "unknown" });
  });
});

describe("runs in which durability cannot be checked", () => {
  test("a read-only workload omits the durability and convergence properties", async () => {
    expect(await states({ operations: { get: 1 } })).toEqual({
      verdict: "pass",
      linearizability: "held",
      service: "held",
      readiness: "held",
    });
  });

  test("a system whose writes are not read back omits the durability and convergence properties", async () => {
    const options = { editExperiment: asSystem("quorum", "transfer", {}), operations: { transfer: 1 } };
    const { summary } = await run({ ...options, editWorker: withoutReadBack });
    expect(summary.properties?.filter(({ checker }) => checker === "durability")).toEqual([]);
  });

  test("if every write is rejected, durability is not checked and the success ratio fails the run", async () => {
    const editOperations = changeOperations(({ operation }) => operation === "put", { outcome: "no_leader" });
    expect(await states({ editOperations })).toMatchObject({ verdict: "fail", durability: "not-checked" });
  });
});

describe("an unknown property", () => {
  test("does not prevent a missed objective from failing the run", async () => {
    const objectives = [{ metric: "put.rate", min: "5000/s" }];
    expect(await states({ objectives, editWorker: withoutReadBack })).toMatchObject({
      verdict: "fail",
      durability: "unknown",
    });
  });

  test("makes the run invalid, not failed, if objectives are missed only because the data for that property is missing", async () => {
    const objectives = [
      { metric: "lost_writes", max: 0 },
      { metric: "linearizable", min: 1 },
    ];
    const editOperations = changeOperations(({ operation }) => operation === "get", { access: null });
    expect(await states({ objectives, editOperations, editWorker: withoutReadBack })).toMatchObject({
      verdict: "invalid",
    });
  });

  test("can be waived", async () => {
    const waiving = (...waive: string[]) =>
      states({ editWorker: withoutReadBack, editExperiment: (experiment) => ({ ...experiment, waive }) });
    expect(await waiving("durability")).toMatchObject({ verdict: "invalid", convergence: "unknown" });
    expect(await waiving("durability", "convergence")).toMatchObject({ verdict: "pass", durability: "not-checked" });
  });
});

describe("a pod in an additional group that is included in the read-back", () => {
  const editSpec: RunOptions["editSpec"] = (spec) => ({
    ...spec,
    readBackFrom: ["replica", "cache"],
    endpoints: spec.endpoints.map((endpoint) =>
      endpoint.ordinal === 2 ? { ...endpoint, group: "cache", groupOrdinal: 0, pod: "member-cache-0" } : endpoint,
    ),
  });
  const editConductor: RunOptions["editConductor"] = (conductor) => ({
    ...conductor,
    members: { pods: ["kv-0", "kv-1", "member-cache-0"].map((pod) => podRecord(pod)) },
  });
  const inGroup = { editSpec, editConductor };

  test("is named in the violation if it lacks writes", async () => {
    const withMissingWrites = editReadBack(({ members = [] }) => ({
      missing: 4,
      members: members.map((member) => ({ ...member, lacks: member.ordinal === 2 ? 4 : 0 })),
    }));
    const { summary } = await run({ ...inGroup, editWorker: firstWorker(withMissingWrites) });
    expect(summary.checkers?.[0]?.violations).toMatchObject([
      { cause: expect.stringMatching(/missing at member-cache-0$/) },
    ]);
  });

  test("prevents a pass if it served the load but returned no keys", async () => {
    expect(await states(inGroup)).toMatchObject({ verdict: "pass" });
    expect(await states({ ...inGroup, editWorker: withSilentMembers(2) })).toMatchObject({ verdict: "invalid" });
  });
});
