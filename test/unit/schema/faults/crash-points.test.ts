import { expect, test } from "vitest";
import { faultsNeed } from "../../../../components/workload/run-spec.ts";
import { experimentLoader } from "../../../../schema/load.ts";

const kill = { at: "5s", kind: "kill", target: { ordinals: [0] } };
const point = { call: "sync" };

async function load(faults: readonly object[], example = "custom") {
  return (await experimentLoader(`examples/${example}.yaml`))({ faults: JSON.stringify(faults) }).experiment;
}

test("a kill fault requires fault agents on the nodes only if it specifies a crash point", async () => {
  expect(faultsNeed(await load([kill]), "agents")).toBe(false);
  expect(faultsNeed(await load([{ ...kill, crashPoint: point }]), "agents")).toBe(true);
  expect(faultsNeed(await load([{ ...kill, crashAgain: point }]), "x86-64")).toBe(true);
});

test.each([
  [
    "a kill that repeats before its crash point times out",
    [{ ...kill, crashPoint: point, repeat: { every: "6s", times: 2 } }],
    /every.*12000ms/,
  ],
  ["a downtime combined with crashAgain", [{ ...kill, for: "2s", crashAgain: point }], "restart at once"],
  [
    "another fault on a member that is waiting for its crash point",
    [
      { ...kill, crashPoint: point },
      { ...kill, at: "12s" },
    ],
    "same member",
  ],
  [
    "a crash point during a disk fault, which also traces the member",
    [
      { ...kill, at: "1s", for: "9s", kind: "disk", sync: "1s" },
      { ...kill, crashPoint: point },
    ],
    "same member",
  ],
])("rejects %s", async (_, faults, rule) => {
  await expect(load(faults)).rejects.toThrow(rule);
});

test("rejects a crash point for members without a volume", async () => {
  await expect(load([{ ...kill, crashPoint: point }], "mesh")).rejects.toThrow("no volume");
});
