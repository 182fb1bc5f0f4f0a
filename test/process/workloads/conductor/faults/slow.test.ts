import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import type { Endpoint, FaultEvidence, PlannedMemberFault, RunSpec } from "../../../../../schema/run/spec.ts";
import { createAgentFaultInjector } from "../../../../../workloads/conductor/faults/agent-faults.ts";
import { executeFault } from "../../../../../workloads/conductor/faults/execute-fault.ts";
import { slowFault } from "../../../../../workloads/conductor/faults/slow.ts";
import { Kubernetes } from "../../../../../workloads/conductor/kubernetes.ts";
import { FakeKubernetes } from "../../../../support/stubs/fake-kubernetes.ts";

const endpoints: Endpoint[] = [{ group: "peer", ordinal: 0, pod: "peer-0", url: "http://peer-0:8080" }];
const fault: PlannedMemberFault = { index: 0, kind: "slow", atMs: 0, forMs: 600, cpu: 0.05, target: { ordinals: [0] } };
const defaultCpu = { requests: { cpu: "100m" }, limits: { cpu: "1" } };

let server: FakeKubernetes;

beforeEach(async () => {
  server = new FakeKubernetes();
  await server.start();
  server.create("peer-0", true);
});

afterEach(() => server.stop());

/** Executes the fault, or resumes it from `earlier` as a restarted conductor does. Returns all saved evidence. */
async function executeSlowFault(cpu: typeof defaultCpu | undefined, earlier?: FaultEvidence): Promise<FaultEvidence[]> {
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
  const context = {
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
  await executeFault(slowFault, fault, { plannedAtMs, latestAtMs: plannedAtMs + 10_000 }, context, earlier);
  return saved;
}

describe("a slow fault", () => {
  test("applies the requested CPU limit to the pod, and restores the original limit afterward", async () => {
    const evidence = (await executeSlowFault(defaultCpu)).at(-1);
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

  test("keeps the CPU request equal to the limit in a Guaranteed pod, because the QoS class must not change", async () => {
    await executeSlowFault({ requests: { cpu: "1" }, limits: { cpu: "1" } });
    expect(JSON.stringify(server.resizes[0])).toContain('{"requests":{"cpu":"50m"},"limits":{"cpu":"50m"}}');
  });

  test("restores the CPU limit if the conductor restarts during the fault", async () => {
    const saved = await executeSlowFault(defaultCpu);
    const inProgress = saved.find(({ members }) => members[0]?.goneAtMs != null);
    const last = (await executeSlowFault({ requests: { cpu: "25m" }, limits: { cpu: "50m" } }, inProgress)).at(-1);
    expect(last?.applied).toBe(true);
    expect(server.pods.get("peer-0")?.cpu).toMatchObject({ limits: { cpu: "1000m" } });
  });

  test("does not resize the pod again after a conductor restart if the fault had already ended", async () => {
    const finished = (await executeSlowFault(defaultCpu)).at(-1);
    server.resizes.length = 0;
    const last = (await executeSlowFault({ requests: { cpu: "25m" }, limits: { cpu: "50m" } }, finished)).at(-1);
    expect(last?.applied).toBe(true);
    expect(server.resizes).toEqual([]);
  });

  test("is not counted as applied if the pod is replaced during the fault", async () => {
    const evidence = executeSlowFault(defaultCpu);
    await expect.poll(() => server.resizes.length).toBe(1);
    server.create("peer-0", true);
    Object.assign(server.pods.get("peer-0") ?? {}, { cpu: defaultCpu });
    expect((await evidence).at(-1)).toMatchObject({
      applied: false,
      reason: "peer-0 was started again while it was slow",
    });
  });

  test.each([
    ["a lower CPU limit already", { requests: { cpu: "10m" }, limits: { cpu: "20m" } }],
    ["no CPU limit to restore", undefined],
  ])("is not injected if the pod has %s", async (_, cpu) => {
    const evidence = (await executeSlowFault(cpu)).at(-1);
    expect(evidence).toMatchObject({
      applied: false,
      reason: "no container of peer-0 has a CPU limit above 0.05 cores",
    });
    expect(server.resizes).toEqual([]);
  });

  test("is not counted as applied if the kubelet ignores the resize", async () => {
    server.ignoreResizes = true;
    const evidence = (await executeSlowFault(defaultCpu)).at(-1);
    expect(evidence).toMatchObject({ applied: false, reason: slowFault.unverifiedReason });
  });
});
