import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { CoreV1Api } from "@kubernetes/client-node";
import { afterAll, assert, beforeAll, describe, expect, test } from "vitest";
import { conclusion } from "../../analysis/report/conclusion.ts";
import { leftoversOf } from "../../local/cluster/leftovers.ts";
import { clusterPaths } from "../../local/cluster/paths.ts";
import { sendSignal } from "../../local/cluster/processes.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { parseRun } from "../support/run-experiment.ts";
import { expectVerdict, measure } from "../support/verdict.ts";

const name = `outages-${process.pid}`;

/** These servers close each connection, so the driver needs DNS for every request. */
const experiment = `schema: orrery/v1
name: ${name}
network: {
  system: custom, image: {packages: [python3]}, replicas: 2, ports: {http: 8080}, cpu: 50m, ready: {get: /},
  command: [python3, -m, http.server, "8080", --directory, /proc/sys/kernel/random],
  operations: {get: {get: /}}
  }
workload: {operations: {get: 1}, arrival: {rate: 10/s}, phases: {warmup: 1s, measure: 16s}, workers: 1}
objectives:
  - {metric: success_ratio, min: 0.9}
`;

const namespace = `orrery-${name}`;

/** @param sinceMs The driver of an earlier run may still be listed as running. */
async function isLoadStarting(sinceMs: number): Promise<boolean> {
  const api = cluster.config().makeApiClient(CoreV1Api);
  const { items } = await api.listNamespacedPod({ namespace, labelSelector: "app.kubernetes.io/name=driver" });
  const driver = items.find(
    ({ metadata, status }) => status?.phase === "Running" && Number(metadata?.creationTimestamp) > sinceMs - 1_000,
  )?.metadata?.name;
  if (driver === undefined) return false;
  return (await api.readNamespacedPodLog({ namespace, name: driver })).includes("every worker is there");
}

/** Stops a program of the test cluster for 10 s of the load. */
async function stopDuringLoad(program: string): Promise<void> {
  const sinceMs = Date.now();
  const processes = await leftoversOf(clusterPaths(OrreryHome.fromEnvironment(cluster.environment())));
  const found = processes.find(({ kind, what }) => kind === "process" && what.endsWith(` ${program}`));
  assert(found !== undefined, `the cluster has no process ${program}`);
  const pid = Number.parseInt(found.what, 10);
  await expect.poll(() => isLoadStarting(sinceMs), { timeout: 300_000, interval: 500 }).toBe(true);
  await delay(4_000);
  sendSignal(pid, "SIGSTOP");
  try {
    await delay(10_000);
  } finally {
    sendSignal(pid, "SIGCONT");
  }
}

describe.skipIf(!cluster.available)("a sound network during an outage of the cluster", () => {
  let folder = "";
  const file = () => join(folder, "experiment.yaml");
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-outages-"));
    await writeFile(file(), experiment);
  });
  afterAll(async () => {
    await removeStack(file(), cluster.environment());
    await rm(folder, { recursive: true, force: true });
  });

  async function runWithout(program: string) {
    const run = orrery(["run", file(), "--results", folder, "--json"], cluster.environment());
    const [outcome] = await Promise.all([run, stopDuringLoad(program)]);
    return parseRun(outcome);
  }

  test("gets an invalid run that names DNS, if it misses an objective while DNS is down", async () => {
    const { summary } = await runWithout("coredns");
    expect(summary.objectives).toMatchObject([{ metric: "success_ratio", met: false }]);
    expect(summary.verdict).toBe("invalid");
    expect(conclusion(summary)).toMatch(/because the cluster's DNS was down for 1\d s from second \d/);
  });

  test("gets a pass that names the API server, which the load does not need", async () => {
    const run = await measure(() => runWithout("kube-apiserver"));
    expectVerdict(run, "pass");
    expect(conclusion(run.summary)).toMatch(/passed, but the Kubernetes API server was down for 1\d s from second \d/);
  });
});
