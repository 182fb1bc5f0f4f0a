import { describe, expect, test } from "vitest";
import { cluster } from "../support/cluster.ts";
import { runWithFaults } from "../support/run-with-faults.ts";
import { expectVerdict } from "../support/verdict.ts";

const fragile = "test/e2e/crash-points.yaml";
const kill = { at: "2s", kind: "kill", target: { ordinals: [1] } };

describe.skipIf(!cluster.available || process.arch !== "x64")("crashes at disk operations", () => {
  test("etcd survives crashes at disk operations, also during recovery, and the results name the file of each crash", async () => {
    const run = await runWithFaults("examples/custom.yaml", "45s", [
      { at: "2s", kind: "power", target: { role: "leader" }, crashPoint: { call: "sync", file: "*.wal", nth: 3 } },
      { ...kill, at: "15s", crashAgain: { call: "write", when: "after" } },
      { ...kill, at: "30s", kind: "power", crashAgain: { call: "sync", file: "db" } },
    ]);
    expectVerdict(run, "pass");
    expect(run.summary.faults.map(({ members }) => members)).toMatchObject([
      [{ crashPath: expect.stringMatching(/^\/data\/etcd\/member\/wal\/.+\.wal$/) }],
      // This is etcd's first write, which checks that its data directory is writable.
      [{ secondCrash: { path: "/data/etcd/.touch", crashed: true } }],
      [{ secondCrash: { path: "/data/etcd/member/snap/db", crashed: true } }],
    ]);
  });

  test.each([
    ["before", "fail"],
    ["after", "pass"],
  ] as const)(
    "if a program truncates its state file and crashes %s rewriting it, the verdict is %s",
    async (when, verdict) => {
      const run = await runWithFaults(fragile, "25s", [
        { ...kill, crashPoint: { when, call: "write", file: "state" } },
      ]);
      expectVerdict(run, verdict);
      const missed = run.summary.objectives.filter(({ met }) => !met).map(({ metric }) => metric);
      expect(missed).toEqual(verdict === "fail" ? ["restarts"] : []);
    },
  );

  test("the run is invalid if the disk operation chosen for the crash never occurs, and the reason lists those that did", async () => {
    const run = await runWithFaults(fragile, "10s", [{ ...kill, crashPoint: { call: "rename", within: "2s" } }]);
    expectVerdict(run, "invalid");
    expect(run.summary.faults[0]?.reason).toMatch(/did not reach a rename within 2 s.*write \/data\/state/);
  });
});
