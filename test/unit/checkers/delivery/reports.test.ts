import { expect, test } from "vitest";
import { type PeerReport, PeerReports, peerReportSchema } from "../../../../checkers/delivery/reports.ts";
import type { FaultEvidence } from "../../../../schema/run/spec.ts";
import { endpointsOf } from "../../../support/results/link-results.ts";

const endpoints = endpointsOf(3);
const partition = { kind: "partition", actedAtMs: 1_000, forMs: 1_000, healedAtMs: 2_000, members: [], links: [] };

/** Every peer wrote 10 times. Peer 2 is slow, and received only 6 writes of each other peer. */
function reportOf(ordinal: number): PeerReport {
  const others = endpoints.filter((endpoint) => endpoint.ordinal !== ordinal).map(({ pod }) => pod);
  const latency = ordinal === 2 ? [[900_000, 6]] : [[1_000, 10]];
  const received = others.map((writer) => ({ writer, latency }));
  const name = endpoints[ordinal]?.pod;
  return peerReportSchema.parse({ name, plan: "run", neighbours: others, written: 10, longestGapMs: 1_000, received });
}

const measured = (reports: readonly PeerReport[], fault: object = partition) =>
  new PeerReports({ endpoints }, new Map(reports.entries()), [fault as FaultEvidence]).measurements();
const healthy = [reportOf(0), reportOf(1)];

test("complete reports reveal a peer that is slow and is missing writes", () => {
  expect(measured([...healthy, reportOf(2)])).toMatchObject({
    delivered_ratio: { part: 52, of: 60 },
    message_latency_p99: { value: 900 },
    resync_time: { problem: expect.stringContaining("still lacked writes") },
  });
});

test.each([
  ["the slow peer", healthy],
  ["every peer", []],
])("mesh-wide metrics have no value if the report of %s is missing", (_, reports) => {
  const measurements = measured(reports);
  const names = [
    "delivered_ratio",
    "message_latency",
    "message_latency_p99",
    "neighbour_latency",
    "resync_time",
    "write_gap",
  ];
  for (const name of names)
    expect(measurements[name], name).toEqual({ problem: expect.stringContaining("did not report") });
});

test("writes that are removed from a report count as not delivered", () => {
  expect(measured([...healthy, { ...reportOf(2), received: [] }]).delivered_ratio).toEqual({ part: 40, of: 60 });
});

test("still reports the latency of the other peers if a killed peer never restarts", () => {
  const kill = { kind: "kill", actedAtMs: 1_000, members: [{ ordinal: 2, readyAtMs: null }] };
  expect(measured(healthy, kill)).toMatchObject({
    message_latency: { value: 1 },
    delivered_ratio: { problem: expect.stringContaining("did not report") },
  });
});

test.each(["kill", "evict", "stop", "memory"])("expects the restart of a peer after the fault %s", (kind) => {
  const fault = { kind, actedAtMs: 1_000, members: [{ ordinal: 2, readyAtMs: 2_000 }] };
  const { delivered_ratio } = measured([...healthy, { ...reportOf(2), restarted: true }], fault);
  expect(delivered_ratio).not.toHaveProperty("problem");
});

test("the latency of each period comes from the merged histograms of the peers that did not restart", () => {
  const slot = (fromMs: number, us: number, count: number) => ({
    fromMs,
    slotMs: 1_000,
    latency: [[us, count] as [number, number]],
  });
  const reports = [
    { ...reportOf(0), timeline: [slot(2_000, 50_000, 2), slot(1_000, 1_000, 9)] },
    { ...reportOf(1), timeline: [slot(1_000, 7_000, 1)] },
    { ...reportOf(2), timeline: [slot(1_000, 900_000, 50)], restarted: true },
  ];
  expect(new PeerReports({ endpoints }, new Map(reports.entries()), []).tables().message_latencies?.rows).toEqual([
    { from_time: new Date(1_000), seconds: 1, received: 10, p50_ms: 1, p99_ms: 7, max_ms: 7 },
    { from_time: new Date(2_000), seconds: 1, received: 2, p50_ms: 50, p99_ms: 50, max_ms: 50 },
  ]);
});
