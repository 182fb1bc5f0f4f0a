import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { CoreV1Api } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Summary } from "../../schema/results/summary.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { parseRun, type Run, runExperiment } from "../support/run-experiment.ts";
import { expectVerdict, measure } from "../support/verdict.ts";

/**
 * The network has three fleets (groups of members with the same settings) and two DHT implementations. One member is
 * killed during record lookups.
 */
const name = `e2e-dht-${process.pid}`;
const experiment = `schema: orrery/v1
name: ${name}
seed: 3
network:
  system: dht
  bucketSize: 4
  storage: 128Mi
  fleets: [{name: plain, count: 4}, {name: quick, count: 3, client: fullrt}, {name: other, count: 1, client: js}]
workload:
  operations: {provide: 1, find: 1}
  arrival: {users: 1, thinkTime: 100ms}
  phases: {warmup: 2s, measure: 30s}
  parameters: {settle: 300ms}
faults:
  - {at: 8s, kind: kill, target: {ordinals: [1]}}
objectives:
  - {metric: found_ratio, min: 0.9}
  - {metric: success_ratio, min: 0.9}
`;

describe.skipIf(!cluster.available)("a DHT network", () => {
  let folder: string;
  let env: NodeJS.ProcessEnv;
  let run: Run;
  let summary: Summary;
  const file = () => join(folder, "experiment.yaml");
  const rows = async (query: string): Promise<Record<string, unknown>[]> => {
    const args = ["sql", name, query, "--results", join(folder, "results"), "--json"];
    const outcome = await orrery(args, env);
    expect(outcome.code, outcome.stderr).toBe(0);
    return JSON.parse(outcome.stdout);
  };

  /** Asserts that the database has a row for every answered operation of the latest run. */
  async function expectAllMeasurements(): Promise<void> {
    const answered = "outcome IN ('ok', 'not_found', 'error')";
    const [events] = await rows(`SELECT
      sum(CASE WHEN operation = 'provide' THEN 1 ELSE 0 END)::INT AS provides,
      sum(CASE WHEN operation = 'find' THEN 1 ELSE 0 END)::INT AS finds FROM events WHERE ${answered}`);
    const [written] = await rows(
      "SELECT (SELECT count(*) FROM provides_ecs)::INT AS provides, (SELECT count(*) FROM retrievals_ecs)::INT AS finds",
    );
    expect(written).toEqual(events);
  }

  /** Deletes the database's pod in the middle of the measure phase. */
  async function replaceDatabase(command: Promise<unknown>): Promise<void> {
    const api = cluster.config().makeApiClient(CoreV1Api);
    const namespace = `orrery-${name}`;
    const isRunning = async () => {
      const { items } = await api.listNamespacedPod({ namespace });
      return items.some(({ metadata, status }) => /^run-/.test(metadata?.name ?? "") && status?.phase === "Running");
    };
    const finished = command.then(() => true);
    while (!(await isRunning())) {
      if (await Promise.race([finished, sleep(500, false)])) return; // The command failed early; see its output.
    }
    await sleep(12_000);
    await api.deleteNamespacedPod({ namespace, name: "dht-database-0" });
  }

  beforeAll(async () => {
    env = cluster.environment();
    folder = await mkdtemp(join(tmpdir(), "orrery-e2e-"));
    await writeFile(file(), experiment);
    run = await runExperiment([file(), "--results", join(folder, "results")], env, () => removeStack(file(), env));
    summary = run.summary;
  });

  afterAll(async () => {
    await removeStack(file(), env);
    await rm(folder, { recursive: true, force: true });
  });

  test("the run passes", () => {
    expectVerdict(run, "pass");
  });

  test("members find records that were published by members of other fleets", () => {
    expect(summary.metrics.found_ratio).toBeGreaterThan(0.9);
    for (const pair of ["default.fullrt", "fullrt.default", "default.js", "js.fullrt"]) {
      expect(summary.metrics[`found_ratio.${pair}`], pair).toBeGreaterThan(0.9);
    }
  });

  test("every measurement is in the database", expectAllMeasurements);

  test("the database marks the killed member as offline, and records it again with new measurements after it restarts", async () => {
    expect(summary.faults).toMatchObject([{ kind: "kill", applied: true, members: [{ crashed: true }] }]);
    const nodes = await rows(`SELECT peer_id, offline_since IS NULL AS online,
      id IN (SELECT node_id FROM retrievals_ecs) AS measured FROM nodes_ecs ORDER BY id`);
    const duplicates = nodes.filter(({ peer_id }) => nodes.filter((other) => other.peer_id === peer_id).length === 2);
    expect(duplicates).toMatchObject([
      { online: false, measured: true },
      { online: true, measured: true },
    ]);
  });

  describeExtended("the database", () => {
    test("deleting the database pod during a run makes the run invalid, but loses no measurement", async () => {
      const disturbed = await measure(async () => {
        const command = orrery(
          ["run", file(), "--set", "faults=[]", "--results", join(folder, "results"), "--json"],
          env,
        );
        await replaceDatabase(command);
        return parseRun(await command);
      });
      expectVerdict(disturbed, "invalid");
      expect(disturbed.summary.reasons.filter(({ machine }) => machine !== true)).toMatchObject([
        { check: "members", text: expect.stringMatching(/^Pod dht-database-0: deleted, .* into the measure phase/) },
      ]);
      await expectAllMeasurements();
    });
  });
});
