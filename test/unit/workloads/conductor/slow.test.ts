import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import type { Endpoint, FaultEvidence, PlannedMemberFault, RunSpec } from "../../../../schema/run/spec.ts";
import { createAgentFaultInjector } from "../../../../workloads/conductor/faults/agent-faults.ts";
import { executeFault } from "../../../../workloads/conductor/faults/execute-fault.ts";
import { slowFault } from "../../../../workloads/conductor/faults/slow.ts";
import { Kubernetes } from "../../../../workloads/conductor/kubernetes.ts";
import { FakeKubernetes } from "../support/fake-kubernetes.ts";

const endpoints: Endpoint[] = [{ group: "peer", ordinal: 0, pod: "peer-0", url: "http://peer-0:8080" }];
const fault: PlannedMemberFault = { index: 0, kind: "slow", atMs: 0, forMs: 600, cpu: 0.05, target: { ordinals: [0] } };
const usual = { requests: { cpu: "100m" }, limits: { cpu: "1" } };

let server: FakeKubernetes;

beforeEach(async () => {
  server = new FakeKubernetes();
  await server.start();
  server.create("peer-0", true);
});

afterEach(() => server.stop());

/** Carries the fault out, or goes on with it as a conductor that was started again does. */
async function slowed(cpu: typeof usual | undefined, earlier?: FaultEvidence): Promise<FaultEvidence[]> {
  const pod = server.pods.get("peer-0");
  if (cpu !== undefined && pod !== undefined) pod.cpu = cpu;
  const folder = await mkdtemp(join(tmpdir(), "orrery-slow-"));
  const tokenFile = join(folder, "token");
  await writeFile(tokenFile, server.token);
  const kubernetes = new Kubernetes({ url: server.url, tokenFile });
  onTestFinished(async () => {
    await kubernetes.close();
    await rm(folder, { recursive: true });
  });
  const saved: FaultEvidence[] = [];
  const scene = {
    spec: { run: "r", seed: 1, endpoints, pods: { namespace: "test", selector: {} } } as unknown as RunSpec,
    kubernetes,
    role: async () => ({ pod: "peer-0", ordinal: 0, role: "peer" }),
    now: Date.now,
    hit: new Set<string>(),
    byAgent: createAgentFaultInjector({}, ""),
    save: async (evidence: FaultEvidence) => {
      saved.push(structuredClone(evidence));
    },
    over: AbortSignal.timeout(20_000),
  };
  const plannedAtMs = Date.now();
  await executeFault(slowFault, fault, { plannedAtMs, latestAtMs: plannedAtMs + 10_000 }, scene, earlier);
  return saved;
}

describe("a slowed member", () => {
  test("has the limit that was asked for in its pod's status, and afterwards what it had", async () => {
    const evidence = (await slowed(usual)).at(-1);
    expect(evidence).toMatchObject({
      applied: true,
      cpu: 0.05,
      members: [{ pod: "peer-0", cpu: [{ container: "node", request: 0.1, limit: 1 }] }],
    });
    expect(evidence?.observations.map(({ what }) => what)).toEqual([
      "peer-0 has these CPU limits: node 0.05",
      "peer-0 has these CPU limits: node 1",
    ]);
    expect(server.resizes).toMatchObject(
      [
        { requests: { cpu: "25m" }, limits: { cpu: "50m" } },
        { requests: { cpu: "100m" }, limits: { cpu: "1000m" } },
      ].map((resources) => ({ spec: { containers: [{ name: "node", resources }] } })),
    );
  });

  test("of a pod that requests all it may use goes on doing so: its quality of service must not change", async () => {
    await slowed({ requests: { cpu: "1" }, limits: { cpu: "1" } });
    expect(JSON.stringify(server.resizes[0])).toContain('{"requests":{"cpu":"50m"},"limits":{"cpu":"50m"}}');
  });

  test("gets its CPU back from a conductor that was started again meanwhile", async () => {
    const saved = await slowed(usual);
    const middle = saved.find(({ members }) => members[0]?.goneAtMs != null);
    const last = (await slowed({ requests: { cpu: "25m" }, limits: { cpu: "50m" } }, middle)).at(-1);
    expect(last?.applied).toBe(true);
    expect(server.pods.get("peer-0")?.cpu).toMatchObject({ limits: { cpu: "1000m" } });
  });

  test("is left alone by that conductor if its fault was over: it may be another's by now", async () => {
    const over = (await slowed(usual)).at(-1);
    server.resizes.length = 0;
    const last = (await slowed({ requests: { cpu: "25m" }, limits: { cpu: "50m" } }, over)).at(-1);
    expect(last?.applied).toBe(true);
    expect(server.resizes).toEqual([]);
  });

  test("was not slow for all of the time when another pod took its place", async () => {
    const evidence = slowed(usual);
    await expect.poll(() => server.resizes.length).toBe(1);
    server.create("peer-0", true);
    Object.assign(server.pods.get("peer-0") ?? {}, { cpu: usual });
    expect((await evidence).at(-1)).toMatchObject({
      applied: false,
      reason: "peer-0 was started again while it was slow",
    });
  });

  test.each([
    ["a limit below it already", { requests: { cpu: "10m" }, limits: { cpu: "20m" } }],
    ["no limit, which could not be given back", undefined],
  ])("is none with %s", async (_, cpu) => {
    const evidence = (await slowed(cpu)).at(-1);
    expect(evidence).toMatchObject({
      applied: false,
      reason: "no container of peer-0 has a CPU limit above 0.05 cores",
    });
    expect(server.resizes).toEqual([]);
  });

  test("is not called applied where no kubelet does it", async () => {
    server.ignoreResizes = true;
    const evidence = (await slowed(usual)).at(-1);
    expect(evidence).toMatchObject({ applied: false, reason: slowFault.unverifiedReason });
  });
});
