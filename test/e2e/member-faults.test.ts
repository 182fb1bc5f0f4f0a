import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type FaultKind, faultTraits, memberFaultKinds } from "../../schema/faults/faults.ts";
import { conductorResultSchema } from "../../schema/results/run-files.ts";
import type { FaultEvidence } from "../../schema/run/spec.ts";
import { removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { type Run, runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/**
 * One run with every kind of member fault, except `kill`, `start` (downtime.test.ts), `corrupt` (corrupt.test.ts) and
 * `rewire` (mesh.test.ts).
 */
const name = `member-faults-${process.pid}`;
const experiment = `schema: orrery/v1
name: ${name}
seed: 3
network: {system: kv, replicas: 3, storage: 64Mi, cpu: 100m, memory: 128Mi}
workload:
  operations: {put: 1, get: 2}
  arrival: {rate: 60/s}
  phases: {warmup: 5s, measure: 72s, cooldown: 2s}
  timeout: 2s
  parameters: {keys: 50, valueSize: 64B}
faults:
  - {at: 1s, for: 5s, kind: clock, offset: -5m, drift: 1%, target: {role: leader}}
  - {at: 8s, for: 4s, kind: disk, sync: 50ms, target: {role: leader}}
  - {at: 14s, for: 3s, kind: pause, target: {ordinals: [0]}}
  - {at: 19s, for: 6s, kind: slow, cpu: 50m, target: {ordinals: [1]}}
  - {at: 28s, kind: memory, target: {ordinals: [2]}}
  - {at: 38s, kind: power, target: {ordinals: [0]}}
  - {at: 48s, kind: wipe, target: {ordinals: [1]}}
actions:
  - {at: 62s, reconfigure: {replicas: 4}}
objectives:
  - {metric: lost_writes, max: 0}
`;

describe.skipIf(!cluster.available)("member faults on the local cluster", () => {
  let folder: string;
  let file: string;
  let env: NodeJS.ProcessEnv;
  let run: Run;
  let faults: readonly FaultEvidence[];

  /** Returns the evidence for the member that a kind of fault affected. */
  const hitBy = (kind: FaultKind) => {
    const fault = faults.find((candidate) => candidate.kind === kind);
    expect(fault, fault?.reason).toMatchObject({ applied: true, members: [{ readyAtMs: expect.any(Number) }] });
    return fault?.members[0] ?? expect.fail();
  };

  beforeAll(async () => {
    env = cluster.environment();
    folder = await mkdtemp(join(tmpdir(), "orrery-member-faults-"));
    file = join(folder, "experiment.yaml");
    await writeFile(file, experiment);
    run = await runExperiment([file, "--results", folder], env, () => removeStack(file, env));
    const conductor = await readFile(join(folder, name, run.summary.run, "conductor.json"), "utf8");
    faults = conductorResultSchema.parse(JSON.parse(conductor)).faults;
  });

  afterAll(async () => {
    if (file === undefined) return;
    await removeStack(file, env);
    await rm(folder, { recursive: true, force: true });
  });

  test("the store survives every kind of fault without losing a write", () => {
    expectVerdict(run, "pass");
    const kinds = [...faults.map(({ kind }) => kind), "kill", "start", "corrupt", "rewire"];
    const abrupt = memberFaultKinds.filter((kind) => !faultTraits[kind].isGraceful); // The others have their own suite.
    expect(kinds.sort()).toEqual([...abrupt, "reconfigure"].sort());
  });

  test("clock: the member's clock is offset during the fault, and is correct before and after it", () => {
    expect(hitBy("clock").clocks?.map(({ when, aheadMs }) => [when, Math.round(aheadMs / 60_000)])).toEqual([
      ["before", 0],
      ["during", -5],
      ["during", -5],
      ["after", 0],
    ]);
  });

  test("disk: the fault intercepts the member's disk sync calls", () => {
    expect(hitBy("disk").calls).toBeGreaterThan(0);
  });

  test("pause: the member stops responding and resumes in the same pod", () => {
    expect(hitBy("pause")).toMatchObject({ paused: true, goneAtMs: expect.any(Number), replacementUid: null });
  });

  test("slow: the node applies the CPU limit", () => {
    expect(hitBy("slow").cpu).toMatchObject([{ container: "kv" }]);
    const observations = faults.find(({ kind }) => kind === "slow")?.observations;
    expect(observations?.[0]?.what).toBe("kv-1 has these CPU limits: kv 0.05");
  });

  test("memory: the kernel kills the container, which restarts in the same pod", () => {
    // containerd sometimes misses the OOM event and reports the reason Error, so the kernel's count is checked instead.
    const { exitCode, oomKills, replacementUid } = hitBy("memory");
    expect({ exitCode, replacementUid }).toEqual({ exitCode: 137, replacementUid: null });
    expect(oomKills).toBeGreaterThan(0);
  });

  test("power: the volume loses power and the pod is replaced", () => {
    const { volumes, uid, replacementUid } = hitBy("power");
    expect(volumes).toMatchObject([{ isCut: true }]);
    expect([uid, null]).not.toContain(replacementUid);
  });

  test("wipe: the member restarts on a new volume", () => {
    const [claim = expect.fail("no claim was recorded")] = hitBy("wipe").claims ?? [];
    expect([claim.uid, null]).not.toContain(claim.newUid);
  });

  test("reconfigure: a fourth member joins", () => {
    expect(hitBy("reconfigure").pod).toBe("kv-3");
  });
});
