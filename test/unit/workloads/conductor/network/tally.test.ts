import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { unshapedLink } from "../../../../../schema/links/links.ts";
import { ProbePeriod } from "../../../../../workloads/conductor/network/probe-period.ts";
import { LinkTally } from "../../../../../workloads/conductor/network/tally.ts";

const link = { from: "kv-0", to: "kv-1" };
const numbers = Array.from({ length: 100 }, (_, number) => number);
const pods = { "kv-0": "a", "kv-1": "b" };
const sender = { name: "kv-0", uid: "a" };
const receiver = { name: "kv-1", uid: "b" };
const names = new Map([
  ["198.18.0.1", "kv-0"],
  ["198.18.0.2", "kv-1"],
]);
const report = { received: [], sent: {}, trains: [], queueFull: 0, bufferFull: 0 };

test("counts packets that a reorder fault delayed, even if no other packet overtook them", () => {
  const tally = new LinkTally(link, { ...unshapedLink, jitterMs: 2, reorder: 0.1, reorderMs: 20 });
  tally.received(
    numbers,
    numbers.map((number) => 8_000 + (number % 5) * 1_000 + (number % 10 === 3 ? 20_000 : 0)),
  );
  expect(tally.result()).toMatchObject({ received: 100, late: 0, heldBack: 0.1 });
});

test("reports a delayed share of 0 if a reorder fault delayed no packets, and omits the share if there is no reorder fault", () => {
  const reordering = new LinkTally(link, { ...unshapedLink, reorder: 0.1, reorderMs: 20 });
  reordering.received(
    numbers,
    numbers.map((number) => 100 + number),
  );
  expect(reordering.result().heldBack).toBe(0);
  expect(new LinkTally(link, undefined).result()).not.toHaveProperty("heldBack");
});

test("uses bounded memory for millions of probes, and still counts duplicate and late probes", () => {
  setFlagsFromString("--expose-gc");
  const collectGarbage: () => void = runInNewContext("gc");
  const usedMiB = () => {
    collectGarbage();
    return process.memoryUsage().heapUsed / 2 ** 20;
  };
  const tally = new LinkTally(link, undefined);
  const beforeMiB = usedMiB();
  for (let first = 0; first < 2_000_000; first += 100) {
    const batch = numbers.map((number) => first + number);
    tally.received([...batch.slice(0, 98), first + 99, first + 98, first], batch);
  }
  expect(usedMiB() - beforeMiB).toBeLessThan(10);
  expect(tally.result()).toMatchObject({ received: 2_000_000, late: 20_000, duplicates: 20_000 });
});

test("a probe period accepts late reports for a limited time after it ends, and then ignores them", () => {
  const period = new ProbePeriod({ number: 0, fromAtMs: 0, faults: [], pods, links: [{ link, shape: unshapedLink }] });
  const receive = (sequence: number) => {
    const received = [{ from: "198.18.0.1", period: 0, sequence: [sequence], us: [100] }];
    period.addReport(receiver, { ...report, received }, names);
    return period.result().links[0]?.received;
  };
  expect(receive(0)).toBe(1);
  period.end(1_000, pods);
  period.finish(20_000);
  expect(receive(1)).toBe(2);
  period.finish(120_000);
  expect(receive(2)).toBe(2);
});

test.each([
  ["counts all probes to a pod that was not replaced", unshapedLink, pods, 0, 130],
  [
    "excludes the probes after the last received one if the pod was replaced",
    unshapedLink,
    { ...pods, "kv-1": "c" },
    0,
    100,
  ],
  [
    "counts all probes on a cut link even if the pod was replaced",
    { ...unshapedLink, cut: true },
    { "kv-0": "a" },
    100,
    130,
  ],
])("a probe period %s", (_, shape, after, firstLost, sent) => {
  const period = new ProbePeriod({ number: 0, fromAtMs: 0, faults: [], pods, links: [{ link, shape }] });
  const sequence = numbers.slice(firstLost);
  period.addReport(sender, { ...report, sent: { "198.18.0.2": { 0: 130 } } }, names);
  period.addReport(
    receiver,
    { ...report, received: [{ from: "198.18.0.1", period: 0, sequence, us: sequence }] },
    names,
  );
  period.end(3_000, after);
  expect(period.result().links).toEqual([expect.objectContaining({ sent, received: sequence.length })]);
});

test.each([
  ["count as lost if the pod still appears in an agent's report after the period ended", [receiver], 130],
  ["are not counted if the pod died before the agent's next report", [], 100],
  ["are not counted if the agent's next report covers only the replacement pod", [{ ...receiver, uid: "c" }], 100],
])("probes that a pod has not received by the end of a period %s", (_, reportedPods, sent) => {
  const period = new ProbePeriod({ number: 0, fromAtMs: 0, faults: [], pods, links: [{ link, shape: unshapedLink }] });
  const received = [{ from: "198.18.0.1", period: 0, sequence: numbers, us: numbers }];
  period.addReport(receiver, { ...report, received }, names);
  period.end(3_000, pods);
  period.addReport(sender, { ...report, sent: { "198.18.0.2": { 0: 130 } } }, names);
  for (const pod of reportedPods) period.addReport(pod, report, names);
  period.finish(120_000);
  expect(period.result().links).toEqual([expect.objectContaining({ sent, received: 100 })]);
});
