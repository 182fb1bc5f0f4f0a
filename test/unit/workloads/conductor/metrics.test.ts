import { expect, test } from "vitest";
import { metricsText } from "../../../../workloads/conductor/metrics.ts";
import type { Run } from "../../../../workloads/conductor/run.ts";

const blocks = { pods: [{ pod: "member-0", head: 9, final: 5 }], transactions: 0, blockIntervalMs: 1_500 };
const worker = { index: 0, lastSeenAtMs: 99_000, doneAtMs: null, progress: { blocks, p99Ms: null } };

/** Returns the samples whose names have a prefix, at second 100 of a run. */
function samples(prefix: string, status: object): string[] {
  const whole = { run: "r", state: "running", nowMs: 100_000, workers: [], faults: [], ...status };
  return metricsText([{ status: () => whole } as unknown as Run])
    .split("\n")
    .filter((line) => line.startsWith(prefix));
}

test("the chain's figures are exported while the driver reports them", () => {
  expect(samples("orrery_chain", { workers: [worker] })).toEqual([
    'orrery_chain_head_height{run="r",member="member-0"} 9',
    'orrery_chain_final_height{run="r",member="member-0"} 5',
    'orrery_chain_transactions_total{run="r"} 0',
    'orrery_chain_block_interval_seconds{run="r"} 1.5',
  ]);
  expect(samples("orrery_chain", { workers: [{ ...worker, lastSeenAtMs: 90_000 }] })).toEqual([]);
  expect(samples("orrery_chain", { workers: [worker], state: "complete" })).toEqual([]);
});

test.each([
  ["has not started", { actedAtMs: null }, false],
  ["has not ended", { actedAtMs: 10_000, members: [{ readyAtMs: null }] }, true],
  ["has ended", { actedAtMs: 10_000, members: [{ readyAtMs: 99_000 }] }, false],
  ["started and ended since the last scrape", { actedAtMs: 97_000, members: [{ readyAtMs: 98_000 }] }, true],
  ["is not verified yet", { actedAtMs: 10_000, applied: false, reason: "it was not carried out" }, true],
])("a fault that %s is marked as in progress only if it is", (_, evidence, isActive) => {
  const faults = [{ index: 0, kind: "kill", applied: true, members: [], ...evidence }];
  const expected = isActive ? ['orrery_fault_active{run="r",fault="0",kind="kill"} 1'] : [];
  expect(samples("orrery_fault_active", { faults })).toEqual(expected);
});
