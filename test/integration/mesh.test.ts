import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { cargoBuild } from "../../images/cargo.ts";
import type { Endpoint, RunSpec } from "../../schema/run/spec.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { checkServer } from "../../workloads/mesh/conformance.ts";
import { freePort, ProcessHarness, until } from "../support/process-harness.ts";
import { YjsPeer } from "../support/stubs/yjs-peer.ts";

/** These tests run real peers on loopback, with the real driver and conductor. */
const size = 6;
const children: ChildProcess[] = [];
/** The ports on which the peers accept connections from neighbors, by ordinal. */
const peerPorts: number[] = [];
let stage: ProcessHarness;
let endpoints: readonly Endpoint[];

beforeAll(async () => {
  const home = OrreryHome.fromEnvironment();
  const program = await cargoBuild("nodes/mesh", "orrery-mesh", { home });
  const start = async (...args: readonly string[]) => {
    const peerPort = await freePort();
    const httpPort = await freePort();
    const ports = ["--peer-port", String(peerPort), "--http-port", String(httpPort)];
    children.push(spawn(program, [...args, ...ports], { stdio: "ignore" }));
    return { peerPort, httpPort };
  };
  const { peerPort: coordinator } = await start("coordinator", "--peers", String(size), "--graph", "ring");
  stage = await ProcessHarness.create();
  const peerEndpoints: Endpoint[] = [];
  for (let ordinal = 0; ordinal < size; ordinal += 1) {
    const pod = `mesh-${ordinal}`;
    const { peerPort, httpPort } = await start("peer", "--name", pod, "--coordinator", `127.0.0.1:${coordinator}`);
    peerPorts.push(peerPort);
    stage.kubernetes.create(pod, true);
    peerEndpoints.push({ group: "peer", ordinal, pod, url: `http://127.0.0.1:${httpPort}` });
  }
  endpoints = peerEndpoints;
  for (const { url } of peerEndpoints) {
    await until(async () => (await fetch(`${url}/readyz`)).ok);
  }
}, 1_200_000);

afterAll(async () => {
  await stage?.destroy();
  for (const child of children) {
    child.kill();
    if (child.exitCode === null) await once(child, "exit");
  }
});

test("every write reaches every peer while a rewire fault changes the neighbors of one peer", async () => {
  const faults = [{ index: 0, kind: "rewire", atMs: 1_000, target: { ordinals: [2] } }] satisfies RunSpec["faults"];
  const spec = stage.publish({
    experiment: "mesh",
    system: "mesh",
    operations: { read: 1, write: 1 },
    endpoints: [...endpoints],
    faults,
    arrival: { kind: "open", ratePerSecond: 20, process: "uniform" },
    phases: { warmupMs: 1_000, measureMs: 6_000, cooldownMs: 2_000 },
    parameters: { interval: 200, valueSize: 64, entries: 50 },
  });
  const conductor = await stage.startConductor();
  const driver = await stage.startDriver(spec);
  expect(await driver.exitCode(), driver.output).toBe(0);
  const { faults: faultEvidence } = await stage.untilComplete(spec.run, conductor);
  const { own: applicationMetrics, durability } = await stage.workerResult(spec.run);
  expect(durability).toMatchObject({ lost: 0, keysUnread: 0 });
  const { part = 0, of = 0 } = { ...applicationMetrics?.delivered_ratio } as { part?: number; of?: number };
  expect(of).toBeGreaterThan(0);
  expect(part).toBe(of);
  expect(applicationMetrics).toMatchObject({
    message_latency: { value: expect.any(Number) },
    resync_bytes_ratio: { note: expect.stringMatching(/times/) },
  });
  expect(faultEvidence).toMatchObject([{ kind: "rewire", applied: true }]);
}, 120_000);

test("a Yjs application connects as a neighbor and exchanges writes with a distant peer", async () => {
  const application = new YjsPeer("application", peerPorts[0] ?? 0);
  onTestFinished(() => application.close());
  const distantEntryUrl = `${endpoints[3]?.url}/entries/greeting`;
  await fetch(distantEntryUrl, { method: "PUT", body: "from afar" });
  await until(() => application.entries.get("client/greeting") === "from afar");
  application.entries.set("client/greeting", "from yjs");
  await until(async () => (await (await fetch(distantEntryUrl)).text()) === "from yjs");
});

test("a peer passes the conformance checks for mesh servers", async () => {
  const findings = await checkServer(endpoints[2]?.url ?? "");
  expect(findings.filter(({ problem }) => problem !== undefined)).toEqual([]);
}, 120_000);
