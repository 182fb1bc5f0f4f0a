import { createHash } from "node:crypto";
import { mkdir, readdir, symlink, writeFile } from "node:fs/promises";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { runTokenHeader, timeReplySchema } from "../../../../schema/run/conductor-api.ts";
import type { PlannedFault } from "../../../../schema/run/spec.ts";
import { RunStore } from "../../../../workloads/conductor/result-store.ts";
import { ProcessHarness, tokenOf, until } from "../../../support/process-harness.ts";

let stage: ProcessHarness;

beforeEach(async () => {
  stage = await ProcessHarness.create();
});

afterEach(async () => {
  await stage.destroy();
});

const digestOf = (text: string): string => createHash("sha256").update(text).digest("hex");

const join = (run: string, worker: number, pod = `pod-${worker}`): Promise<Response> =>
  stage.request(run, `workers/${worker}/join`, { method: "POST", body: JSON.stringify({ pod, node: "node-a" }) });

const put = (run: string, name: string, text: string, sha256 = digestOf(text), worker = 0): Promise<Response> =>
  stage.request(run, `workers/${worker}/files/${name}`, {
    method: "PUT",
    body: text,
    headers: { "x-orrery-sha256": sha256 },
  });

const done = (run: string, worker: number): Promise<Response> =>
  stage.request(run, `workers/${worker}/done`, { method: "POST" });

const kill: PlannedFault = { index: 0, kind: "kill", atMs: 4_000, target: { ordinals: [2] } };

describe("the start barrier", () => {
  test("gives all workers the same start time, only after the last worker has joined", async () => {
    const { run } = stage.publish({ workers: 3 });
    await stage.startConductor();
    const early = [join(run, 0), join(run, 1)];
    let responseCount = 0;
    for (const response of early) {
      void response.then(() => {
        responseCount += 1;
      });
    }
    await sleep(500);
    expect(responseCount).toBe(0);
    expect((await stage.status(run)).state).toBe("waiting");
    const lastMs = (await stage.status(run)).nowMs;
    const responses = await Promise.all([...early, join(run, 2)]);
    const starts = await Promise.all(
      responses.map(async (response) => (await response.json()) as { startAtMs: number }),
    );
    expect(new Set(starts.map(({ startAtMs }) => startAtMs)).size).toBe(1);
    expect(starts[0]?.startAtMs).toBeGreaterThan(lastMs + 1000);
    // A worker may repeat the request if the response was lost.
    expect((await (await join(run, 1)).json()) as unknown).toEqual(starts[0]);
    expect((await join(run, 1, "another-pod")).status).toBe(409);
    expect((await join(run, 3)).status).toBe(404);
  });

  test("starts the run once if workers join concurrently", async () => {
    const { run } = stage.publish({ workers: 8, phases: { warmupMs: 0, measureMs: 5_000, cooldownMs: 0 } });
    const conductor = await stage.startConductor();
    const responses = await Promise.all(Array.from({ length: 8 }, (_, worker) => join(run, worker)));
    expect(new Set(responses.map(({ status }) => status))).toEqual(new Set([200]));
    expect(conductor.output.match(/all workers have joined/g)).toHaveLength(1);
  });

  test("records the pods before the start time, even if the API server lists them slowly", async () => {
    const { run } = stage.publish({ workers: 1 });
    const conductor = await stage.startConductor();
    stage.kubernetes.listDelayMs = 3_000;
    await join(run, 0);
    await put(run, "worker.json", "{}");
    await done(run, 0);
    const { members, startAtMs } = await stage.untilComplete(run, conductor);
    expect(members?.pods.map(({ seenAtMs }) => seenAtMs < (startAtMs ?? 0))).toEqual([true, true, true]);
  });

  test("the time endpoint returns the times at which the conductor received and answered the request", async () => {
    await stage.startConductor();
    const reply = timeReplySchema.parse(await (await fetch(`${stage.url}/v1/time`)).json());
    expect(Math.abs(reply.receivedAtMs - Date.now())).toBeLessThan(60_000); // The unit is ms since the Unix epoch.
    expect(reply.sentAtMs).toBeGreaterThanOrEqual(reply.receivedAtMs);
  });
});

test("lists kubelets in Prometheus's HTTP service discovery format, and omits nodes without an IP address", async () => {
  stage.kubernetes.nodes.set("a", { Hostname: "a", InternalIP: "198.18.0.1" });
  stage.kubernetes.nodes.set("b", { InternalIP: "fd00::1" });
  stage.kubernetes.nodes.set("c", { Hostname: "c" });
  await stage.startConductor();
  expect(await (await fetch(`${stage.url}/v1/nodes`)).json()).toEqual([
    { targets: ["198.18.0.1:10250"], labels: { node: "a" } },
    { targets: ["[fd00::1]:10250"], labels: { node: "b" } },
  ]);
});

describe("access to a run", () => {
  test("is denied with 401 for reads and writes without the run's token", async () => {
    const { run } = stage.publish();
    await stage.startConductor();
    const tokens = [undefined, "", tokenOf("other"), tokenOf(run).slice(1), `${tokenOf(run)}0`];
    for (const token of tokens) {
      const headers: Record<string, string> = token === undefined ? {} : { [runTokenHeader]: token };
      for (const [method, path] of [
        ["GET", "status"],
        ["GET", "files"],
        ["POST", "workers/0/done"],
      ] as const) {
        const response = await fetch(`${stage.url}/v1/runs/${run}/${path}`, { method, headers });
        expect(response.status, `${method} ${path} ${token}`).toBe(401);
      }
    }
    expect((await stage.request(run, "status")).status).toBe(200);
  });

  test("returns 404 until the run's ConfigMap exists", async () => {
    await stage.startConductor();
    expect((await stage.request("later", "status")).status).toBe(404);
    stage.publish({ run: "later" });
    expect((await stage.request("later", "status")).status).toBe(200);
  });
});

describe("result file uploads", () => {
  test("are rejected and not stored if the checksum does not match", async () => {
    const { run } = stage.publish();
    await stage.startConductor();
    const response = await put(run, "events.parquet", "abc", digestOf("abd"));
    expect(response.status).toBe(400);
    expect(await response.text()).toContain(digestOf("abc"));
    expect((await stage.request(run, "files/workers/0/events.parquet")).status).toBe(404);
    expect((await put(run, "events.parquet", "abc")).status).toBe(201);
    expect((await stage.file(run, "workers/0/events.parquet")).toString()).toBe("abc");
  });

  test("never overwrite a stored file, and cannot add files to a completed run", async () => {
    const { run } = stage.publish();
    const conductor = await stage.startConductor();
    await join(run, 0);
    expect((await done(run, 0)).status).toBe(409); // The worker has not uploaded its results yet.
    expect((await put(run, "worker.json", "one")).status).toBe(201);
    expect((await put(run, "worker.json", "one")).status).toBe(201);
    expect((await put(run, "worker.json", "two")).status).toBe(409);
    expect((await done(run, 0)).status).toBe(204);
    await stage.untilComplete(run, conductor);
    expect((await put(run, "worker.json", "one")).status).toBe(201);
    expect((await put(run, "worker.json", "two")).status).toBe(409);
    expect((await put(run, "late.json", "new")).status).toBe(409);
    expect((await stage.file(run, "workers/0/worker.json")).toString()).toBe("one");
  });

  test("reject invalid file names, and downloads cannot leave the run's folder", async () => {
    const { run } = stage.publish();
    await stage.startConductor();
    for (const name of ["..%2fspec.json", "a%00b", "x.part", "A"]) {
      expect((await put(run, name, "x")).status, name).toBe(400);
    }
    for (const path of ["..%2f..%2fstate.json", "workers/..%2f..%2f..%2frun-key"]) {
      expect([400, 404]).toContain((await stage.request(run, `files/${path}`)).status);
    }
  });
});

describe.skipIf(process.platform !== "linux")("a full results volume", () => {
  // Writes to these paths fail with a real ENOSPC from the kernel. Only Linux has /dev/full.
  const fill = async (run: string, name: string): Promise<void> => {
    const folder = path.join(stage.folder, "data/runs", run, "files/workers/0");
    await mkdir(folder, { recursive: true });
    for (let part = 1; part < 10; part += 1) {
      await symlink("/dev/full", path.join(folder, `${name}.${part}.part`));
    }
  };

  test("causes an upload to fail with 507 without leaving a partial file, and is reported in the run's status", async () => {
    const { run } = stage.publish();
    await stage.startConductor();
    await fill(run, "events.parquet");
    const response = await put(run, "events.parquet", "abc");
    expect(response.status).toBe(507);
    expect(await response.text()).toMatch(/volume is full.*ENOSPC.*then run again/);
    expect((await stage.request(run, "files/workers/0/events.parquet")).status).toBe(404);
    expect((await stage.status(run)).problem).toMatch(/volume is full/);
    expect((await put(run, "worker.json", "{}")).status).toBe(201);
  });

  test("is reported in the run's status without crashing the conductor if fault evidence cannot be saved", async () => {
    const phases = { warmupMs: 0, measureMs: 60_000, cooldownMs: 0 };
    const { run } = stage.publish({ phases, faults: [{ ...kill, atMs: 0 }] });
    const conductor = await stage.startConductor();
    expect((await join(run, 0)).status).toBe(200);
    await symlink("/dev/full", path.join(stage.folder, "data/runs", run, "state.json.part"));
    await until(
      async () => /not be injected or recorded.*ENOSPC/.test((await stage.status(run)).problem ?? ""),
      () => conductor.output,
    );
  });

  test("makes the driver exit with code 4 and print the cause, without retrying", async () => {
    const spec = stage.publish();
    await stage.startConductor();
    await fill(spec.run, "events.parquet");
    const driver = await stage.startDriver(spec);
    expect(await driver.exitCode(), driver.output).toBe(4);
    expect(driver.output).toMatch(/events\.parquet.*507.*volume is full/);
    expect(driver.output).not.toContain("retrying");
  });

  test("is prevented by deleting the oldest completed runs, but never a run in progress", async () => {
    const storeRun = async (name: string, startAtMs: number, complete: boolean): Promise<void> => {
      const folder = path.join(stage.folder, "data/runs", name);
      await mkdir(path.join(folder, "files"), { recursive: true });
      await writeFile(path.join(folder, "files/spec.json"), JSON.stringify(stage.publish({ run: name })));
      const worker = { pod: "a", node: "b", joinedAtMs: startAtMs, doneAtMs: complete ? startAtMs : null };
      const state = { firstJoinAtMs: startAtMs, startAtMs, workers: [worker], faults: [], complete };
      await writeFile(path.join(folder, "state.json"), JSON.stringify(state));
    };
    for (let age = 0; age < 13; age += 1) {
      await storeRun(`old-${age}`, Date.now() - age * 60_000, true);
    }
    await storeRun("under-way", Date.now() - 30_000, false);
    await mkdir(path.join(stage.folder, "data/runs/foreign"), { recursive: true });
    const data = path.join(stage.folder, "data");
    // Space counts as scarce if the free fraction of the volume is below `scarceShare`: never for 0, always for 2.
    const retentionOf = (scarceShare: number) => ({ keep: 11, keepWhenScarce: 12, scarceShare });
    expect(await RunStore.findExpired(data, retentionOf(0), "new")).toEqual(["old-12", "old-11"]);
    expect(await RunStore.findExpired(data, retentionOf(2), "new")).toEqual(["old-12"]);
    expect(await RunStore.findExpired(data, retentionOf(2), "old-12")).toEqual([]);
    const { run } = stage.publish({ run: "new" });
    await stage.startConductor();
    expect((await stage.request(run, "status")).status).toBe(200);
    const remaining = await readdir(path.join(stage.folder, "data/runs"));
    const old = remaining.filter((name) => name.startsWith("old-")).map((name) => Number(name.slice(4)));
    expect([2, 10]).toContain(old.length); // The count depends on the free space on the test machine.
    expect(old.sort((a, b) => a - b)).toEqual(old.map((_, age) => age));
    expect(remaining).toEqual(expect.arrayContaining(["new", "under-way", "foreign"]));
  });
});

describe("an interrupted run", () => {
  const longPhases = { warmupMs: 0, measureMs: 120_000, cooldownMs: 0 };
  const waitForLoad = (run: string) => until(async () => (await progressOf(run)) > 50);

  test("stops its drivers and completes with partial results", async () => {
    const spec = stage.publish({ phases: longPhases, faults: [{ ...kill, atMs: 60_000 }] });
    const conductor = await stage.startConductor();
    const driver = await stage.startDriver(spec);
    await waitForLoad(spec.run);
    expect((await stage.request(spec.run, "stop", { method: "POST" })).status).toBe(204);
    const { faults, workers } = await stage.untilComplete(spec.run, conductor);
    expect(faults).toMatchObject([{ applied: false }]);
    expect(workers).toMatchObject([{ doneAtMs: null }]);
    expect(await driver.exitCode(), driver.output).toBe(4);
  });

  test("is not resumed by a restarted conductor", async () => {
    const spec = stage.publish({ phases: longPhases, faults: [kill] });
    const first = await stage.startConductor();
    await join(spec.run, 0);
    await stage.request(spec.run, "stop", { method: "POST" });
    await first.end("SIGKILL");
    const second = await stage.startConductor();
    await stage.untilComplete(spec.run, second);
    expect(stage.kubernetes.deletions).toEqual([]);
  });

  test("is recorded as never started if some workers had not joined", async () => {
    const { run } = stage.publish({ workers: 2, faults: [kill] });
    const conductor = await stage.startConductor();
    const waiting = join(run, 0);
    await until(async () => (await stage.status(run)).workers[0]?.joinedAtMs !== null);
    await stage.request(run, "stop", { method: "POST" });
    expect((await waiting).status).toBe(410);
    const { startAtMs, faults } = await stage.untilComplete(run, conductor);
    expect([startAtMs, faults[0]?.reason]).toEqual([null, "the run never started"]);
  });

  test("a run that is still in progress is stopped when the first worker of the next run joins", async () => {
    const old = stage.publish({ run: "old", phases: longPhases, faults: [kill] });
    const conductor = await stage.startConductor();
    const driver = await stage.startDriver(old);
    await waitForLoad(old.run);
    const { run } = stage.publish({ run: "new", phases: longPhases });
    expect((await stage.request(run, "status")).status).toBe(200);
    expect((await stage.status(old.run)).state).toBe("running");
    expect((await join(run, 0)).status).toBe(200);
    await stage.untilComplete(old.run, conductor);
    expect(await driver.exitCode(), driver.output).toBe(4);
    expect((await stage.status(run)).problem).toBeUndefined();
    expect(stage.kubernetes.deletions).toEqual([]);
  });
});

describe("a conductor restart", () => {
  test("resumes a run with the same start time and faults, without affecting the driver", async () => {
    const spec = stage.publish({
      phases: { warmupMs: 0, measureMs: 12_000, cooldownMs: 500 },
      faults: [{ index: 0, kind: "kill", atMs: 10_000, target: { ordinals: [2] } }],
    });
    stage.kubernetes.onDeleted = (name) => void stage.kubernetes.create(name, true);
    const first = await stage.startConductor();
    const driver = await stage.startDriver(spec);
    await until(async () => (await stage.status(spec.run)).state === "running" && (await progressOf(spec.run)) > 50);
    const { startAtMs, workers } = await stage.status(spec.run);
    await first.end("SIGKILL");
    await sleep(300);
    const second = await stage.startConductor();
    const after = await stage.status(spec.run);
    expect([after.startAtMs, after.workers[0]?.joinedAtMs]).toEqual([startAtMs, workers[0]?.joinedAtMs]);
    expect(after.state).toBe("running");
    expect(await driver.exitCode(), driver.output).toBe(0);
    const result = await stage.untilComplete(spec.run, second);
    expect(result.faults[0]).toMatchObject({ applied: true, plannedAtMs: (startAtMs ?? 0) + 10_000 });
    expect(stage.kubernetes.deletions).toHaveLength(1);
    const { operations } = await stage.workerResult(spec.run);
    expect((operations.put?.succeeded ?? 0) + (operations.get?.succeeded ?? 0)).toBe(2400);
  });

  test("does not repeat a kill fault that was already injected", async () => {
    const spec = stage.publish({
      phases: { warmupMs: 0, measureMs: 4000, cooldownMs: 0 },
      faults: [{ index: 0, kind: "kill", atMs: 500, target: { ordinals: [2] } }],
    });
    const first = await stage.startConductor();
    const driver = await stage.startDriver(spec);
    await until(() => stage.kubernetes.deletions.length === 1);
    await first.end("SIGKILL");
    stage.kubernetes.create("kv-2", true);
    const second = await stage.startConductor();
    expect(await driver.exitCode(), driver.output).toBe(0);
    const { faults } = await stage.untilComplete(spec.run, second);
    expect(faults[0]?.applied).toBe(true);
    expect(stage.kubernetes.deletions).toHaveLength(1);
  });

  test("preserves the results of a completed run", async () => {
    const { run } = stage.publish();
    const first = await stage.startConductor();
    await join(run, 0);
    await put(run, "worker.json", "one");
    await done(run, 0);
    const result = await stage.untilComplete(run, first);
    await first.end("SIGTERM");
    stage.kubernetes.configMaps.clear(); // The run's ConfigMap is deleted while the conductor is down.
    const second = await stage.startConductor();
    expect(await stage.untilComplete(run, second)).toEqual(result);
  });
});

async function progressOf(run: string): Promise<number> {
  return (await stage.status(run)).workers[0]?.progress?.completed ?? 0;
}

test("serves worker progress in the Prometheus text format", async () => {
  const { run } = stage.publish();
  await stage.startConductor();
  await join(run, 0);
  const body = { phase: "measure", offered: 9, completed: 8, failed: 1, inFlight: 1, ratePerSecond: 4, p99Ms: 250 };
  const response = await stage.request(run, "workers/0/progress", { method: "POST", body: JSON.stringify(body) });
  expect(response.status).toBe(204);
  const text = await (await fetch(`${stage.url}/metrics`)).text();
  expect(text).toContain('orrery_worker_completed_total{run="test-1",worker="0"} 8\n');
  expect(text).toContain('orrery_worker_latency_p99_seconds{run="test-1",worker="0"} 0.25\n');
});
