import { describe, expect, test } from "vitest";
import { endOfFault } from "../../schema/run/spec.ts";
import { cluster } from "../support/cluster.ts";
import { runWithFaults } from "../support/run-with-faults.ts";
import { expectVerdict } from "../support/verdict.ts";

/** Runs an example with the given faults, expects it to pass, and returns what the run recorded about each fault. */
async function faultsIn(example: string, faults: readonly object[]) {
  const run = await runWithFaults(`examples/${example}.yaml`, "55s", faults);
  expectVerdict(run, "pass");
  return run.summary.faults.map((fault) => ({ ...fault, endMs: endOfFault(fault) ?? Number.NaN }));
}

describe.skipIf(!cluster.available)("faults triggered by the state of the network", () => {
  test("a killed etcd leader stays down until a pause of the new leader ends, and is then restarted and paused itself", async () => {
    const [down, successor, pause] = await faultsIn("custom", [
      { name: "down", at: "2s", for: "45s", until: { after: "successor" }, kind: "kill", target: { role: "leader" } },
      {
        name: "successor",
        at: { after: "down", event: "leader-changed" },
        for: "3s",
        kind: "pause",
        target: { role: "leader" },
      },
      { at: { after: "down", delay: "1s" }, for: "3s", kind: "pause", target: { role: "last-restarted" } },
    ]);
    expect(successor?.members[0]?.pod).toBe(down?.leaderAfter);
    expect(down?.members[0]?.down?.untilMs).toBeGreaterThanOrEqual(Number(successor?.endMs));
    expect(down?.forMs).toBeLessThan(45_000);
    expect(pause?.members[0]?.pod).toBe(down?.members[0]?.pod);
    expect(pause?.actedAtMs).toBeGreaterThanOrEqual(Number(down?.endMs) + 1_000);
  });

  test("the validator that lags most is paused during a partition, and the next fault starts only after it has caught up", async () => {
    const [cut, behind, pause] = await faultsIn("cometbft", [
      {
        name: "cut",
        at: "2s",
        for: "40s",
        until: { after: "behind" },
        kind: "partition",
        links: { isolate: { ordinals: [2] } },
      },
      {
        name: "behind",
        at: { after: "cut", event: "started", delay: "6s" },
        for: "3s",
        kind: "pause",
        target: { role: "furthest-behind" },
      },
      { at: { after: "behind", event: "caught-up" }, for: "3s", kind: "pause", target: { ordinals: [0] } },
    ]);
    expect(behind?.members).toMatchObject([{ pod: "member-2" }]);
    expect(cut?.endMs).toBeGreaterThanOrEqual(Number(behind?.endMs));
    expect(pause?.actedAtMs).toBeGreaterThan(Number(cut?.endMs));
  });
});
