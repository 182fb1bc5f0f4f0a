import { queryObjects } from "node:v8";
import { expect, test } from "vitest";
import { unshapedLink } from "../../../../schema/links/links.ts";
import { ProbePeriod } from "../../../../workloads/conductor/network/probe-period.ts";
import { LinkTally } from "../../../../workloads/conductor/network/tally.ts";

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

test("packets that were held back are counted, also where none was near enough to overtake them", () => {
  const tally = new LinkTally(link, { ...unshapedLink, jitterMs: 2, reorder: 0.1, reorderMs: 20 });
  tally.received(
    numbers,
    numbers.map((number) => 8_000 + (number % 5) * 1_000 + (number % 10 === 3 ? 20_000 : 0)),
  );
  expect(tally.result()).toMatchObject({ received: 100, late: 0, heldBack: 0.1 });
});

test("without any held back, none is counted", () => {
  const reordering = new LinkTally(link, { ...unshapedLink, reorder: 0.1, reorderMs: 20 });
  reordering.received(
    numbers,
    numbers.map((number) => 100 + number),
  );
  expect(reordering.result().heldBack).toBe(0);
  expect(new LinkTally(link, undefined).result()).not.toHaveProperty("heldBack");
});

test("a link takes no more memory for more probes, and knows duplicates and late ones all the same", () => {
  const usedMiB = () => {
    queryObjects(LinkTally); // it collects what is garbage first
    return process.memoryUsage().heapUsed / 2 ** 20;
  };
  const tally = new LinkTally(link, undefined);
  const beforeMiB = usedMiB();
  for (let first = 0; first < 2_000_000; first += 100) {
    const some = numbers.map((number) => first + number);
    tally.received([...some.slice(0, 98), first + 99, first + 98, first], some);
  }
  expect(usedMiB() - beforeMiB).toBeLessThan(10);
  expect(tally.result()).toMatchObject({ received: 2_000_000, late: 20_000, duplicates: 20_000 });
});

test("a period keeps its result alone once its last probes must have come", () => {
  const period = new ProbePeriod({ number: 0, fromAtMs: 0, faults: [], pods, links: [{ link, shape: unshapedLink }] });
  const take = (sequence: number) => {
    const received = [{ from: "198.18.0.1", period: 0, sequence: [sequence], us: [100] }];
    period.addReport(receiver, { ...report, received }, names);
    return period.result().links[0]?.received;
  };
  expect(take(0)).toBe(1);
  period.end(1_000, pods);
  period.finish(20_000);
  expect(take(1)).toBe(2);
  period.finish(120_000);
  expect(take(2)).toBe(2);
});

test.each([
  ["a pod that stays", unshapedLink, pods, 0, 130],
  ["a pod that was replaced, without those after the last that came", unshapedLink, { ...pods, "kv-1": "c" }, 0, 100],
  ["a pod that was replaced, and that none was to reach", { ...unshapedLink, cut: true }, { "kv-0": "a" }, 100, 130],
])("probes count to %s", (_, shape, after, firstLost, sent) => {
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
  ["count as lost where its agent has told of them since", [receiver], 130],
  ["do not count where it died before its agent was asked again", [], 100],
  ["do not count where only its replacement was heard of", [{ ...receiver, uid: "c" }], 100],
])("the last probes to a pod %s", (_, heard, sent) => {
  const period = new ProbePeriod({ number: 0, fromAtMs: 0, faults: [], pods, links: [{ link, shape: unshapedLink }] });
  const received = [{ from: "198.18.0.1", period: 0, sequence: numbers, us: numbers }];
  period.addReport(receiver, { ...report, received }, names);
  period.end(3_000, pods);
  period.addReport(sender, { ...report, sent: { "198.18.0.2": { 0: 130 } } }, names);
  for (const pod of heard) period.addReport(pod, report, names);
  period.finish(120_000);
  expect(period.result().links).toEqual([expect.objectContaining({ sent, received: 100 })]);
});
