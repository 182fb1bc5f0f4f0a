import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readEvents } from "../../../../analysis/results/events.ts";
import { checkHistories, type HistoryCheckResult } from "../../../../checkers/linearizability/histories.ts";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import { systems } from "../../../../schema/systems/index.ts";
import { systemClock } from "../../../../workloads/core/clock.ts";
import { EventLog } from "../../../../workloads/core/event-log.ts";
import { Load } from "../../../../workloads/core/load.ts";
import { connect } from "../../../../workloads/kv/connector.ts";
import { type Behaviour, startStubNetwork } from "../../../support/stubs/stub-kv.ts";

const operationCount = 600;

/**
 * Runs eight users against three stub kv members through the real connector, with the given behavior on the second
 * member. Returns the result of checking the event log for linearizability, as the analysis of a run does.
 */
async function historiesWith(behaviour: Behaviour, keys: number): Promise<HistoryCheckResult> {
  const members = await startStubNetwork(3);
  const folder = await mkdtemp(join(tmpdir(), "orrery-histories-"));
  onTestFinished(async () => {
    await Promise.all(members.map((member) => member.stop()));
    await rm(folder, { recursive: true, force: true });
  });
  const [, second] = members;
  if (second !== undefined) {
    second.behaviour = behaviour;
  }
  const spec: RunSpec = {
    schema: "orrery/run/v1",
    run: "r",
    experiment: "kv",
    system: "kv",
    seed: 7,
    workers: 1,
    operations: { put: 2, get: 3, delete: 1, get_local: 1 },
    arrival: { kind: "closed", users: 8, thinkTimeMs: 0.3 },
    phases: { warmupMs: 0, measureMs: 600_000, cooldownMs: 0 },
    timeoutMs: 20_000,
    parameters: { keys, valueSize: 16, distribution: "uniform" },
    endpoints: members.map(({ endpoint }) => endpoint),
    pods: { namespace: "n", selector: {} },
    faults: [],
    conductorUrl: "http://127.0.0.1:1",
  };
  const connector = await connect(spec, { worker: 0 });
  const log = new EventLog(0);
  const startUs = Math.ceil(systemClock.nowUs());
  const load = new Load({ spec, worker: 0, startUs, endUs: startUs + 600e6 }, connector, systemClock, {
    offered: () => undefined,
    sent: () => undefined,
    dropped: () => undefined,
    completed: (done) => {
      log.add(done, true, done.outcome.code ?? "ok");
      if (log.rows === operationCount) load.stop();
    },
  });
  await load.run();
  await connector.close();
  const file = join(folder, "events.parquet");
  await log.write(file);
  return checkHistories([{ index: 0, events: await readEvents(file, 0) }], {
    writes: systems.kv.writes,
    reads: ["get"],
  });
}

test.each<[Behaviour, number]>([
  ["serve", 20],
  ["serve", 1],
  ["503", 20],
  ["applied-504", 20],
  ["reset", 20],
])("with the behavior %s on one member, the histories of %i keys are linearizable", async (behaviour, keys) => {
  const result = await historiesWith(behaviour, keys);
  expect(result).toMatchObject({ keys, violated: 0, unchecked: 0, reasons: [] });
  expect(result.accesses).toBeGreaterThan(operationCount / 2);
});

test.each<Behaviour>(["stale-reads", "drop-writes"])(
  "detects a linearizability violation if a member has the behavior %s",
  async (behaviour) => {
    const { violated, violation } = await historiesWith(behaviour, 20);
    expect(violated).toBeGreaterThan(0);
    expect(violation?.key).toMatch(/^w0-\d+$/);
    expect(violation?.proof.length).toBeLessThan(5);
    expect(violation?.proof.some(({ kind }) => kind === "read")).toBe(true);
  },
);
