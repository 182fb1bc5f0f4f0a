import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import type { Endpoint, FaultEvidence, PlannedUpgrade, RunSpec } from "../../../schema/run/spec.ts";
import { createAgentFaultInjector } from "../../../workloads/conductor/faults/agent-faults.ts";
import { HeightWatch } from "../../../workloads/conductor/height-watch.ts";
import { Kubernetes } from "../../../workloads/conductor/kubernetes.ts";
import { executeUpgrade, type UpgradeContext } from "../../../workloads/conductor/upgrades/execute-upgrade.ts";
import { IncompatibleVersions } from "../../../workloads/conductor/upgrades/incompatible-versions.ts";
import { PodVersions } from "../../../workloads/conductor/upgrades/pod-versions.ts";
import { FakeKubernetes, type FakePod } from "./fake-kubernetes.ts";

const names = ["kv-2", "kv-1", "kv-0"];
const measureMs = 600_000;

/** The state of a pod whose program exits at every start. */
export const crashLoop: Partial<FakePod> = {
  ready: false,
  waiting: "CrashLoopBackOff",
  restarts: 2,
  lastTermination: { exitCode: 1, reason: "Error" },
};

/** Starts a fake cluster with three members at height 1, which the conductor can upgrade until the test ends. */
export async function startUpgradeCluster() {
  const cluster = new FakeKubernetes();
  await cluster.start();
  for (const name of names) cluster.create(name, true);
  cluster.onDeleted = (name) => cluster.statefulSet.recreate(name);
  cluster.configMaps.set("stored-data", { name: "kv" });
  const folder = await mkdtemp(join(tmpdir(), "orrery-upgrade-"));
  await writeFile(join(folder, "token"), cluster.token);
  const kubernetes = new Kubernetes({ url: cluster.url, tokenFile: join(folder, "token") });

  const endpoints = names.map((pod, position) => ({ group: "", ordinal: 2 - position, pod, url: "http://unused" }));
  const pods = { namespace: "test", selector: {} };
  const spec = { run: "r", endpoints, pods, faults: [], phases: { measureMs } } as unknown as RunSpec;
  const versions = new PodVersions(spec, { sets: {}, pods: {} }, kubernetes, async () => undefined);
  const ended = new AbortController();
  const clock = { now: Date.now, over: ended.signal };
  const heads: Record<string, number> = Object.fromEntries(names.map((name) => [name, 1]));
  const headOf = async ({ pod }: Endpoint) => heads[pod] ?? Promise.reject(new Error("connection refused"));
  const heights = new HeightWatch(headOf, endpoints, Date.now(), clock);
  onTestFinished(async () => {
    ended.abort();
    await versions.release(AbortSignal.timeout(10_000));
    await kubernetes.close();
    await cluster.stop();
    await rm(folder, { recursive: true });
  });

  /** The last saved evidence of each upgrade. */
  const saved: FaultEvidence[] = [];
  const context: UpgradeContext = {
    ...clock,
    spec,
    kubernetes,
    versions,
    heights,
    outgrown: new IncompatibleVersions(spec, kubernetes, undefined),
    hit: new Set(),
    byAgent: createAgentFaultInjector(spec, ""),
    role: async ({ pod, ordinal }) => ({ pod, ordinal, role: "follower" }),
    save: async (evidence) => {
      saved[evidence.index] = structuredClone(evidence);
    },
  };
  const upgradeTo = async (image: string, changes: Partial<PlannedUpgrade> = {}): Promise<FaultEvidence> => {
    const upgrade: PlannedUpgrade = {
      index: spec.faults.length,
      kind: "upgrade",
      atMs: measureMs,
      pods: names,
      program: { image },
      version: image,
      before: ["node:one"],
      oneWay: false,
      ...changes,
    };
    spec.faults.push(upgrade);
    await executeUpgrade(upgrade, { plannedAtMs: Date.now(), latestAtMs: Date.now() + measureMs }, context, undefined);
    return saved[upgrade.index] as FaultEvidence;
  };
  const changePod = (name: string, state: Partial<FakePod>) => Object.assign(cluster.pods.get(name) ?? {}, state);
  return { cluster, context, heads, saved, upgradeTo, changePod, endRun: () => ended.abort() };
}
