import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

const name = `downtime-${process.pid}`;
const experiment = `schema: orrery/v1
name: ${name}
seed: 3
network: {system: kv, replicas: 3, storage: 64Mi, cpu: 100m, memory: 128Mi}
workload:
  operations: {put: 1, get: 2}
  arrival: {rate: 60/s}
  phases: {warmup: 4s, measure: 50s, cooldown: 2s}
  timeout: 2s
  parameters: {keys: 50, valueSize: 64B}
observe: {logs: true}
faults:
  - {at: 2s, kind: start, target: {ordinals: [2]}}
  - {at: 10s, for: 20s, kind: disk, sync: 100ms, target: {ordinals: [0]}}
  - {at: 14s, for: 4s, kind: power, target: {ordinals: [0]}}
  - {at: 26s, for: 4s, kind: kill, target: {ordinals: [1]}}
  - {at: 39s, for: 4s, kind: wipe, target: {ordinals: [2]}}
objectives:
  - {metric: lost_writes, max: 0}
`;

test.skipIf(!cluster.available)(
  "faults can delay a member's start, keep a member down, and cut a member's power while its disk is slow",
  async () => {
    const env = cluster.environment();
    const folder = await mkdtemp(join(tmpdir(), "orrery-downtime-"));
    const file = join(folder, "experiment.yaml");
    await writeFile(file, experiment);
    onTestFinished(async () => {
      await removeStack(file, env);
      await rm(folder, { recursive: true, force: true });
    });
    const run = await runExperiment([file, "--results", folder], env, () => removeStack(file, env));
    expectVerdict(run, "pass");

    const [start, disk, ...crashes] = run.summary.faults.map(({ members }) => members[0] ?? expect.fail("no member"));
    expect(start?.goneAtMs).toBeLessThan(Date.parse(run.summary.started ?? ""));
    expect(start?.claims?.map(({ uid, newUid }) => newUid !== null && newUid !== uid)).toEqual([true]);
    expect(disk).toMatchObject({ endedByCrash: true });
    expect(disk?.calls).toBeGreaterThan(0);
    expect(crashes).toHaveLength(3);
    for (const { down } of crashes) expect(Number(down?.untilMs) - Number(down?.fromMs)).toBeGreaterThanOrEqual(4_000);
  },
);
