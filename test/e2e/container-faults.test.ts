import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

const file = join(import.meta.dirname, "container-faults.yaml");

test.skipIf(!cluster.available)(
  "faults affect only the target container, and a crash of another container fails the run",
  async () => {
    const env = cluster.environment();
    const folder = await mkdtemp(join(tmpdir(), "orrery-container-faults-"));
    onTestFinished(async () => {
      await removeStack(file, env);
      await rm(folder, { recursive: true, force: true });
    });
    const run = await runExperiment([file, "--results", folder], env, () => removeStack(file, env));
    expectVerdict(run, "fail");

    const { objectives, faults } = run.summary;
    expect(objectives.filter(({ met }) => !met)).toMatchObject([
      {
        metric: "restarts",
        value: 1,
        reason: expect.stringContaining("-2: container front ended: Error, exit code 3"),
      },
    ]);
    expect(faults.filter(({ applied }) => !applied)).toEqual([]);
    const [kill, pause, , , , slow, memory, delayed] = faults.map(({ members }) => members[0]);
    const onlyStoreStopped = [
      { container: "front", stopped: 0 },
      { container: "store", running: 0, stopped: 1 },
    ];
    expect(kill).toMatchObject({ processes: onlyStoreStopped, exitCode: 137, replacementUid: null });
    expect(Number(kill?.down?.untilMs) - Number(kill?.down?.fromMs)).toBeGreaterThanOrEqual(4_000);
    expect(kill?.restartedAtMs).toBeGreaterThan(Number(kill?.down?.untilMs));
    expect(pause?.processes).toMatchObject(onlyStoreStopped);
    expect(slow?.cpu?.map(({ container }) => container)).toEqual(["store"]);
    expect(memory?.exitCode).toBe(137);
    expect(delayed).toMatchObject({ restarts: 1, restartedAtMs: expect.any(Number) });
  },
);
