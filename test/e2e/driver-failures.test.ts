import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { CoreV1Api } from "@kubernetes/client-node";
import { describe, expect, onTestFinished, test } from "vitest";
import type { StudyRecord } from "../../schema/study/record.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { podProcesses } from "../support/pod-processes.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/** A connector whose functions start a timer that throws: `get` on every 30th call, and `role` once. */
const throwingConnector = `const calls = { get: 0, role: 0 };
export const connect = async ({ host, port }) => ({
  get: async () => {
    if (++calls.get === 30) setTimeout(() => { throw new Error("the response was cut short"); }, 10);
    return await (await fetch("http://" + host + ":" + port + "/")).text();
  },
  role: async () => {
    if (++calls.role === 3 && !globalThis.hasThrown) {
      globalThis.hasThrown = true;
      setTimeout(() => { throw new Error("the role could not be parsed"); }, 10);
    }
    await (await fetch("http://" + host + ":" + port + "/")).text();
    return /^member-0/.test(host) ? "leader" : "follower";
  },
});
`;

const webServers = (name: string, requests: string, faults = "[]"): string => `schema: orrery/v1
name: ${name}
network: {
  system: custom, image: {packages: [python3]}, replicas: 2, ports: {http: 8080}, cpu: 100m, ready: {get: /},
  command: [python3, -m, http.server, "8080", --directory, /proc/sys/kernel/random],
  ${requests}
  }
workload: {operations: {get: 1}, arrival: {rate: 10/s}, phases: {warmup: 1s, measure: 12s}, workers: 1}
faults: ${faults}
objectives:
  - {metric: success_ratio, min: 0.2}
`;

/** Writes an experiment into a new folder. The folder and the network are removed when the test ends. */
async function writeProject(experiment: string) {
  const folder = await mkdtemp(join(tmpdir(), "orrery-drivers-"));
  const file = join(folder, "experiment.yaml");
  await writeFile(file, experiment);
  await writeFile(join(folder, "connector.js"), throwingConnector);
  onTestFinished(async () => {
    await removeStack(file, cluster.environment());
    await rm(folder, { recursive: true, force: true });
  });
  return { folder, file };
}

/** Waits for a driver to send load, and kills its processes. */
async function killDriver(namespace: string): Promise<void> {
  const api = cluster.config().makeApiClient(CoreV1Api);
  const runningDriver = async (): Promise<string | undefined> => {
    const { items } = await api.listNamespacedPod({ namespace, labelSelector: "app.kubernetes.io/name=driver" });
    return items.find(({ status }) => status?.phase === "Running")?.metadata?.uid;
  };
  await expect.poll(runningDriver, { timeout: 300_000, interval: 500 }).toBeDefined();
  await delay(4_000);
  const processes = await podProcesses((await runningDriver()) ?? "none");
  expect(processes).not.toEqual([]);
  for (const folder of processes) process.kill(Number(basename(folder)), "SIGKILL");
}

describe.skipIf(!cluster.available)("failures in drivers and in the conductor", () => {
  test("a run whose connector throws from timers, in an operation and in role, reaches a verdict and names both exceptions", async () => {
    const { folder, file } = await writeProject(
      webServers(
        `throws-${process.pid}`,
        `connector: !file connector.js, role: {call: role, leader: "body == 'leader'"}, operations: {get: {call: get}}`,
        "[{at: 3s, for: 2s, kind: pause, target: {role: leader}}]",
      ),
    );
    const result = await runExperiment([file, "--results", folder], cluster.environment());
    expectVerdict(result, "pass");
    const warnings = result.summary.warnings.map(({ text }) => text).join("\n");
    expect(warnings).toMatch(/connector\.js:4\b.*the response was cut short/);
    expect(warnings).toMatch(/connector\.js:10\b.*the role could not be parsed/);
    expect(result.summary.faults).toMatchObject([{ kind: "pause", applied: true }]);
  });

  test("a search continues after its driver is killed once", async () => {
    const name = `killed-${process.pid}`;
    const { folder, file } = await writeProject(webServers(name, "operations: {get: {get: /}}"));
    const study = join(folder, "study.yaml");
    await writeFile(study, `schema: orrery/study/v1\nexperiment: ${file}\nbreak: {with: [pause], for: 100s}\n`);
    const [search] = await Promise.all([
      orrery(["study", study, "--parallel=1", "--results", folder, "--found", folder, "--json"], cluster.environment()),
      killDriver(`orrery-${name}`),
    ]);
    expect(search.code, search.stderr).toBe(0);
    const { runs }: StudyRecord = JSON.parse(search.stdout);
    expect(runs.at(-1)?.verdict, search.stderr).toBe("pass");
  });
});
