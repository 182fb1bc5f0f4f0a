import { expect, test } from "vitest";
import { loadExperiment } from "../../../../schema/load.ts";
import { isValidWithFaults } from "../../../../schema/study/fault-choices.ts";

const target = { ordinals: [0] };
const disk = { at: "5s", for: "10s", kind: "disk", sync: "100ms", target };
const timedFaults = [
  disk,
  { at: "5s", for: "10s", kind: "clock", offset: "5m", target },
  { at: "5s", for: "10s", kind: "slow", cpu: "50m", target },
  { at: "5s", for: "10s", kind: "pause", target },
];
const load = (...faults: object[]) =>
  loadExperiment("examples/kv.yaml", { faults: JSON.stringify(faults), objectives: "[]", observe: "{}" });

test.each(timedFaults)(
  "allows a crash after a $kind fault has been active for 2 s, or immediately after that fault ends",
  async (first) => {
    for (const kind of ["kill", "power", "wipe"]) {
      await load(first, { at: "7s", for: "5s", kind, target });
      await load(first, { at: "15s", kind, target });
      await expect(load(first, { at: "6s", kind, target })).rejects.toThrow("before that fault can be verified");
    }
    await expect(load(first, { at: "8s", kind: "memory", target })).rejects.toThrow("the same member is hit");
  },
);

test("allows a power fault on all members during a disk fault on all members", async () => {
  const { experiment } = await load(
    { ...disk, target: { share: 1 } },
    { at: "9s", kind: "power", target: { share: 1 } },
  );
  expect(experiment.faults).toHaveLength(2);
});

test.each([
  { at: "1s", for: "10s", kind: "kill", target },
  { at: "20s", kind: "start", target },
])("rejects a fault on a member that is down because of a $kind fault", async (first) => {
  await expect(load(first, disk)).rejects.toThrow("the same member is hit");
  await expect(load(first, { at: "9s", kind: "kill", target })).rejects.toThrow("the same member is hit");
  await load(first, { at: "23s", kind: "kill", target });
});

test("allows the fault search to schedule a kill of a member while another fault is active on that member", async () => {
  const { experiment } = await load();
  expect(isValidWithFaults(experiment, [disk, { at: "9s", kind: "kill", target }])).toBe(true);
});

test("allows a new fault on a member after a crash has ended the member's earlier fault", async () => {
  const pause = { at: "12s", for: "2s", kind: "pause", target };
  await load(disk, { at: "8s", kind: "kill", target }, pause);
  const wider = { ...disk, target: { ordinals: [1, 0] } };
  const other = { ...pause, target: { ordinals: [1] } };
  await expect(load(wider, { at: "8s", kind: "kill", target }, other)).rejects.toThrow("hit by faults[0] (disk)");
});
