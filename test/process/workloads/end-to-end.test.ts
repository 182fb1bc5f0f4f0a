import { createHash } from "node:crypto";
import { afterEach, beforeEach, expect, test } from "vitest";
import { fileListSchema } from "../../../schema/run/conductor-api.ts";
import { ProcessHarness, until } from "../../support/process-harness.ts";

// The real driver and conductor run as separate processes. The network and the Kubernetes API server are stubs.

let stage: ProcessHarness;

beforeEach(async () => {
  stage = await ProcessHarness.create();
});

afterEach(async () => {
  await stage.destroy();
});

test("two workers start together, offer the full rate and upload files that match their checksums", async () => {
  const spec = stage.publish({ workers: 2 });
  const conductor = await stage.startConductor();
  const drivers = [await stage.startDriver(spec, 0), await stage.startDriver(spec, 1)];
  for (const driver of drivers) {
    expect(await driver.exitCode(), driver.output).toBe(0);
  }
  const result = await stage.untilComplete(spec.run, conductor);

  const list = fileListSchema.parse(await (await stage.request(spec.run, "files")).json());
  expect(list.files.map(({ path }) => path)).toEqual([
    "conductor.json",
    "spec.json",
    ...[0, 1].flatMap((worker) => [`workers/${worker}/events.parquet`, `workers/${worker}/worker.json`]),
  ]);
  for (const { path, bytes, sha256 } of list.files) {
    const body = await stage.file(spec.run, path);
    expect([body.length, createHash("sha256").update(body).digest("hex")]).toEqual([bytes, sha256]);
  }
  const workers = [await stage.workerResult(spec.run, 0), await stage.workerResult(spec.run, 1)];
  expect(new Set([result.startAtMs, ...workers.map(({ startAtMs }) => startAtMs)]).size).toBe(1);
  expect(result.workers.map(({ pod }) => pod)).toEqual(["run-test-1-0", "run-test-1-1"]);

  for (const worker of workers) {
    const { put, get } = worker.operations;
    expect((put?.offered ?? 0) + (get?.offered ?? 0)).toBe(200); // Each worker offers 100/s for 2 s.
    expect(put?.errors).toEqual({});
    expect(worker.health.inFlightLimit).toBeGreaterThanOrEqual(worker.health.maxInFlight);
    // The driver and the conductor share a clock here, so the measured offset can vary only by the round-trip times.
    const { end, roundTripMs, offsetMs, wallStepMs } = worker.clock;
    expect(Math.abs((end?.offsetMs ?? 1e9) - offsetMs)).toBeLessThan(roundTripMs + (end?.roundTripMs ?? 0) + 1);
    expect(Math.abs(wallStepMs ?? 1e9)).toBeLessThan(1000);
    expect(worker.durability).toMatchObject({ keysUnread: 0, lost: 0 });
    expect(worker.durability?.keysChecked).toBeGreaterThan(10);
    const events = await stage.events(spec.run, worker.worker);
    expect(events).toHaveLength(250); // This includes the warm-up.
    const startUs = BigInt(worker.startAtMs) * 1000n;
    const intended = events.map((event) => Number((event.intended_us as bigint) - startUs)).sort((a, b) => a - b);
    expect(intended).toEqual(Array.from({ length: 250 }, (_, slot) => (slot * 2 + worker.worker) * 5000));
    expect(new Set(events.map((event) => event.outcome))).toEqual(new Set(["ok"]));
    expect(new Set(events.map((event) => event.worker))).toEqual(new Set([worker.worker]));
  }
  const keys = stage.members.flatMap(({ requests }) => requests.map((request) => /w(\d)-/.exec(request)?.[1]));
  expect(new Set(keys)).toEqual(new Set(["0", "1"]));
});

test("the same seed produces the same requests", async () => {
  await stage.startConductor();
  const [member] = stage.members;
  const sent: string[][] = [];
  for (const run of ["first", "second"]) {
    for (const { requests } of stage.members) {
      requests.length = 0;
    }
    const phases = { warmupMs: 0, measureMs: 500, cooldownMs: 0 };
    const endpoints = stage.members.slice(0, 1).map(({ endpoint }) => endpoint);
    const driver = await stage.startDriver(stage.publish({ run, phases, endpoints }));
    expect(await driver.exitCode(), driver.output).toBe(0);
    // Operations use several connections and may arrive out of order, so the requests are sorted.
    sent.push(member?.requests.slice(0, 100).sort() ?? []);
  }
  expect(sent[0]).toHaveLength(100);
  expect(sent[1]).toEqual(sent[0]);
});

test("detects lost writes if a member acknowledges writes and drops them", async () => {
  const faulty = stage.members[1];
  if (faulty !== undefined) {
    faulty.behaviour = "drop-writes";
  }
  const spec = stage.publish();
  const conductor = await stage.startConductor();
  const driver = await stage.startDriver(spec);
  expect(await driver.exitCode(), driver.output).toBe(0);
  await stage.untilComplete(spec.run, conductor);
  const { durability } = await stage.workerResult(spec.run);
  expect(durability?.lost).toBeGreaterThan(0);
  expect(durability?.examples[0]).toMatchObject({ key: expect.stringMatching(/^w0-(sampled-)?\d+$/) });
});

test("each user of a closed workload has at most one operation in flight", async () => {
  const spec = stage.publish({ arrival: { kind: "closed", users: 4, thinkTimeMs: 5 } });
  const conductor = await stage.startConductor();
  const driver = await stage.startDriver(spec);
  expect(await driver.exitCode(), driver.output).toBe(0);
  await stage.untilComplete(spec.run, conductor);
  const { health, operations } = await stage.workerResult(spec.run);
  expect(health.maxInFlight).toBe(4);
  expect(operations.put?.succeeded).toBeGreaterThan(100);
});

test("tracks acknowledged writes on every member and detects members that lag or never report them", async () => {
  const [, lagging, silent] = stage.members;
  if (lagging === undefined || silent === undefined) {
    throw new Error("expected three members");
  }
  lagging.feed.delayMs = 150;
  silent.feed.delayMs = Number.POSITIVE_INFINITY;
  const spec = stage.publish({ workers: 2, replication: { deadlineMs: 2_000 } });
  const conductor = await stage.startConductor();
  const drivers = [await stage.startDriver(spec, 0), await stage.startDriver(spec, 1)];
  for (const driver of drivers) {
    expect(await driver.exitCode(), driver.output).toBe(0);
  }
  await stage.untilComplete(spec.run, conductor);
  for (const worker of [0, 1]) {
    const { replication, durability } = await stage.workerResult(spec.run, worker);
    const rows = await stage.rows(spec.run, "replication.parquet", worker);
    expect(rows).toHaveLength((durability?.acknowledged ?? 0) * 3);
    const delaysAt = (member: number): number[] =>
      rows
        .filter((row) => row.member === member && row.seen_us !== null)
        .map((row) => Number((row.seen_us as bigint) - (row.accepted_us as bigint)) / 1000);
    expect(delaysAt(0)).toHaveLength(rows.length / 3);
    expect(delaysAt(1)).toHaveLength(rows.length / 3);
    // The lagging member reports a write 150 ms after applying it. It applies the write before the driver receives the
    // acknowledgement, so the delay is measured from the send time.
    const sent = rows
      .filter((row) => row.member === 1)
      .map((row) => Number((row.seen_us as bigint) - (row.sent_us as bigint)));
    expect(Math.min(...sent)).toBeGreaterThan(149_000);
    expect(delaysAt(2)).toEqual([]);
    expect(new Set(rows.filter((row) => row.member === 2).map((row) => row.state))).toEqual(new Set(["missing"]));
    expect(replication?.events).toBe(rows.length / 3);
    expect(replication?.members.map(({ gaps }) => gaps)).toEqual([[], [], []]);
  }
  // Each worker requested only its key prefix. On a busy machine, a stream may also have been resumed with `after`.
  const queries = new Set(lagging.feed.queries.map((query) => query.replace(/&after=\d+$/, "")));
  expect(queries).toEqual(new Set(["prefix=w0-", "prefix=w1-"]));
});

test("the driver exits with code 4 if its connector throws, even while feeds are open", async () => {
  for (const member of stage.members) {
    member.behaviour = "nonsense";
  }
  const spec = stage.publish({ replication: { deadlineMs: 60_000 } });
  await stage.startConductor();
  const driver = await stage.startDriver(spec);
  expect(await driver.exitCode(), driver.output).toBe(4);
  expect(driver.output).toContain("not valid JSON");
});

test("the driver uploads its partial results on SIGTERM", async () => {
  const spec = stage.publish({ phases: { warmupMs: 0, measureMs: 60_000, cooldownMs: 0 } });
  const conductor = await stage.startConductor();
  const driver = await stage.startDriver(spec);
  await until(
    async () => ((await stage.status(spec.run)).workers[0]?.progress?.completed ?? 0) > 100,
    () => driver.output,
  );
  await driver.end("SIGTERM");
  expect(await driver.exitCode(), driver.output).toBe(0);
  await stage.untilComplete(spec.run, conductor);
  const worker = await stage.workerResult(spec.run);
  expect(worker.phases.at(-1)?.endMs).toBeLessThan(30_000);
  expect(await stage.events(spec.run)).toHaveLength(
    Object.values(worker.operations).reduce((sum, { sent }) => sum + sent, 0),
  );
});

test("the driver exits with code 3 if its worker index is out of range, and 4 if its token is rejected", async () => {
  const spec = stage.publish();
  await stage.startConductor();
  const outOfRange = await stage.startDriver(spec, 1);
  expect(await outOfRange.exitCode()).toBe(3);
  expect(outOfRange.output).toContain("JOB_COMPLETION_INDEX is 1, but the run has 1 workers");
  const unauthorized = await stage.startDriver(spec, 0, "00".repeat(32));
  expect(await unauthorized.exitCode()).toBe(4);
  expect(unauthorized.output).toContain("401");
});

test("with stopOnViolation, a reported violation ends the load and the faults, and the results are delivered", async () => {
  const phases = { warmupMs: 0, measureMs: 600_000, cooldownMs: 0 };
  const faults = [{ index: 0, kind: "kill" as const, atMs: 500_000, target: { ordinals: [2] } }];
  const spec = stage.publish({ phases, faults, stopOnViolation: true });
  const conductor = await stage.startConductor();
  const driver = await stage.startDriver(spec);
  const lastProgress = async () => (await stage.status(spec.run)).workers[0]?.progress;
  await until(async () => ((await lastProgress())?.completed ?? 0) > 50);
  const body = JSON.stringify({ ...(await lastProgress()), violation: true });
  expect((await stage.request(spec.run, "workers/0/progress", { method: "POST", body })).status).toBe(410);
  expect(await driver.exitCode(), driver.output).toBe(0);
  expect((await stage.untilComplete(spec.run, conductor)).faults).toMatchObject([{ applied: false }]);
  expect((await stage.status(spec.run)).problem).toBeUndefined();
  expect((await stage.workerResult(spec.run)).phases.map(({ name }) => name)).toEqual(["warmup", "measure"]);
});

test("the run ends during the warm-up without injecting faults if a member's pod is absent", async () => {
  const phases = { warmupMs: 600_000, measureMs: 600_000, cooldownMs: 0 };
  const spec = stage.publish({ phases, faults: [{ index: 0, kind: "kill", atMs: 0, target: { ordinals: [2] } }] });
  stage.kubernetes.pods.delete("kv-1");
  const conductor = await stage.startConductor();
  const driver = await stage.startDriver(spec);
  expect(await driver.exitCode(), driver.output).toBe(0);
  const { endedInWarmUp, faults } = await stage.untilComplete(spec.run, conductor);
  expect(endedInWarmUp).toMatch(/^pod .*kv-1.*: absent when the load began$/);
  expect([faults[0]?.actedAtMs, stage.kubernetes.deletions]).toEqual([null, []]);
});
