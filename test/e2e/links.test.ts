import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { AppsV1Api, CoreV1Api } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { linkFaultKinds } from "../../schema/faults/link-faults.ts";
import { conductorResultSchema } from "../../schema/results/run-files.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { podProcesses } from "../support/pod-processes.ts";
import { type Run, runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/** Tests link faults on a real network. Each fault must affect the links that it selects, and no others. */
const name = `links-${process.pid}`;
const experiment = (measure: string, faults: string) => `schema: orrery/v1
name: ${name}
seed: 3
network: {system: kv, replicas: 5, storage: 64Mi, cpu: 100m, memory: 128Mi}
workload:
  operations: {put: 1, get: 3, get_local: 2}
  arrival: {rate: 60/s}
  phases: {warmup: 5s, measure: ${measure}, cooldown: 2s}
  timeout: 2s
  parameters: {keys: 50, valueSize: 64B}
faults:
${faults}
observe: {replication: {deadline: 60s}}
objectives:
  - {metric: lost_writes, max: 0}
  - {metric: replicated_ratio, min: 1}
`;

const oneLink = "links: {from: {ordinals: [0]}, to: {ordinals: [1]}}";
const kinds = `
  - {at: 2s, for: 7s, kind: delay, delay: 60ms, ${oneLink}}
  - {at: 11s, for: 7s, kind: loss, share: 0.3, ${oneLink}}
  - {at: 20s, for: 7s, kind: duplicate, share: 0.3, ${oneLink}}
  - {at: 29s, for: 7s, kind: reorder, share: 0.3, by: 80ms, ${oneLink}}
  - {at: 38s, for: 7s, kind: bandwidth, rate: 2Mbit/s, ${oneLink}}
  - {at: 47s, for: 7s, kind: partition, ${oneLink}}`;

const partitions = `
  - {at: 3s, for: 8s, kind: partition, links: {isolate: {role: leader}}}
  - {at: 16s, for: 8s, kind: partition, links: bridge}
  - {at: 29s, for: 6s, kind: partition, links: all}`;

describe.skipIf(!cluster.available)("links between members on the local cluster", () => {
  let folder: string;
  let file: string;
  let env: NodeJS.ProcessEnv;

  beforeAll(async () => {
    env = cluster.environment();
    folder = await mkdtemp(join(tmpdir(), "orrery-links-"));
    file = join(folder, "experiment.yaml");
  });

  afterAll(async () => {
    if (file === undefined) return;
    await removeStack(file, env);
    await rm(folder, { recursive: true, force: true });
  });

  const runWith = async (measure: string, faults: string): Promise<Run> => {
    await writeFile(file, experiment(measure, faults));
    return await runExperiment([file, "--results", join(folder, "results")], env);
  };

  test("each kind of link fault takes effect on the selected link and on no other link", async () => {
    const run = await runWith("58s", kinds);
    expectVerdict(run, "pass");
    expect(run.summary.faults.map(({ kind }) => kind).sort()).toEqual([...linkFaultKinds].sort());
    const conductor = await readFile(join(folder, "results", name, run.summary.run, "conductor.json"), "utf8");
    const network =
      conductorResultSchema.parse(JSON.parse(conductor)).network ?? expect.fail("no link evidence was recorded");
    expect(network.undisturbed).toBe(true);
    const changesByFault = network.periods.flatMap(({ faults: [fault], links }) =>
      fault === undefined ? [] : [{ fault, changed: links.filter(({ shape }) => shape !== undefined) }],
    );
    expect(changesByFault.map(({ fault, changed }) => [fault, changed.map(({ from, to }) => `${from} ${to}`)])).toEqual(
      [0, 1, 2, 3, 4, 5].map((fault) => [fault, ["kv-0 kv-1"]]),
    );
  });

  test("`orrery doctor` checks that the node supports link faults, using the images that the previous run loaded", async () => {
    const { stdout, stderr } = await orrery(["doctor", "--json"], env);
    const expectedChecks = ["packet queue", "packet duplication"].map((name) =>
      expect.objectContaining({ name, status: "ok" }),
    );
    expect(JSON.parse(stdout), stderr).toEqual(expect.arrayContaining(expectedChecks));
  });

  describeExtended("partitions and interruptions", () => {
    test("the store is available as long as some member can reach a majority, and converges after the partitions end", async () => {
      const run = await runWith("45s", partitions);
      expectVerdict(run, "pass"); // A pass means that no write was lost and that every write reached every member.
      const { summary } = run;
      const [isolated, bridged, fullyPartitioned] = summary.faults;
      expect(isolated).toMatchObject({ applied: true, leaderAfter: expect.stringMatching(/^kv-/) });
      expect(isolated?.leaderAfter).not.toBe(isolated?.leaderBefore);
      expect(isolated?.failover.state).toBe("recovered");
      expect(isolated?.failover_ms).toBeLessThan(8_000);
      expect(bridged).toMatchObject({ applied: true });
      expect(bridged?.failover_ms ?? 0).toBeLessThan(8_000);
      expect(fullyPartitioned?.failover_ms).toBeGreaterThan(5_000); // Writes fail without a quorum.
      expect(summary.operations.get_local?.errors).toBe(0);
    });

    /** Returns the processes of each pod of the network, by pod name. */
    const processes = async (): Promise<ReadonlyMap<string, readonly string[]>> => {
      const namespace = `orrery-${name}`;
      const { items } = await cluster.config().makeApiClient(CoreV1Api).listNamespacedPod({ namespace });
      const folders = items.map(async ({ metadata }) => {
        return [metadata?.name ?? "", await podProcesses(metadata?.uid ?? "no UID")] as const;
      });
      return new Map(await Promise.all(folders));
    };

    /** Returns the members with an active link fault, which shows as a netfilter queue in their network namespace. */
    const membersWithFaults = async (pods?: ReadonlyMap<string, readonly string[]>): Promise<readonly string[]> => {
      const names: string[] = [];
      for (const [pod, folders] of pods ?? (await processes())) {
        const queues = folders.map((folder) => readFile(join(folder, "net/netfilter/nfnetlink_queue"), "utf8"));
        const found = await Promise.allSettled(queues); // A process may exit before its file is read.
        if (found.some((result) => result.status === "fulfilled" && result.value !== "")) names.push(pod);
      }
      return names.sort();
    };

    test("link faults are removed when the fault agent is deleted and when the run is interrupted", async () => {
      await writeFile(file, experiment("10m", "  - {at: 0s, for: 9m, kind: delay, delay: 20ms}"));
      const run = spawn(
        process.execPath,
        [resolve("cli/orrery.js"), "run", file, "--results", join(folder, "results")],
        {
          env: { ...process.env, ...env },
          stdio: "ignore",
        },
      );
      const exit = once(run, "exit");
      try {
        const all = ["kv-0", "kv-1", "kv-2", "kv-3", "kv-4"];
        const pollOptions = { timeout: 180_000, interval: 100 };
        await expect.poll(() => membersWithFaults(), pollOptions).toEqual(all);
        // Lists the processes in advance, so that even on a busy machine the poll below is fast enough to see the short
        // time in which no fault agent runs.
        const pods = await processes();
        const namespace = `orrery-${name}-faults`;
        await cluster
          .config()
          .makeApiClient(CoreV1Api)
          .deleteCollectionNamespacedPod({ namespace, gracePeriodSeconds: 0 });
        await expect.poll(() => membersWithFaults(pods), { ...pollOptions, interval: 10 }).toEqual([]);
        await expect.poll(() => membersWithFaults(), pollOptions).toEqual(all); // The replacement agent applies the fault again.
        run.kill("SIGINT");
        await expect.poll(() => membersWithFaults(), pollOptions).toEqual([]);
        expect(await exit).toEqual([130, null]);
      } finally {
        run.kill("SIGINT"); // The command has already exited, unless an assertion failed.
        await exit;
      }
    });

    test("fault agents are removed when the experiment no longer has faults", async () => {
      await writeFile(file, experiment("2s", "  []"));
      const up = await orrery(["up", file], env);
      expect(up.code, up.stderr).toBe(0);
      const { items } = await cluster.config().makeApiClient(AppsV1Api).listDaemonSetForAllNamespaces();
      expect(items.filter(({ metadata }) => metadata?.namespace?.startsWith(`orrery-${name}`))).toEqual([]);
      const namespaces = await cluster.config().makeApiClient(CoreV1Api).listNamespace();
      expect(namespaces.items.map(({ metadata }) => metadata?.name)).not.toContain(`orrery-${name}-faults`);
    });
  });
});
