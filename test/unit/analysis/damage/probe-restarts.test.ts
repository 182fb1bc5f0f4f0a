import { expect, test } from "vitest";
import { conclusion } from "../../../../analysis/report/conclusion.ts";
import { timelineEvents } from "../../../../analysis/timeline/events.ts";
import type { PodEvent } from "../../../../schema/network/member-pods.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";
import { analyseCrashedRun, exitAt, lineAt, measureFromMs } from "../../../support/results/crashed-run.ts";

const eventAt = (ms: number, reason: string, message: string): PodEvent => {
  return { atMs: measureFromMs + ms, lastAtMs: measureFromMs + ms, reason, container: "kv", message };
};
const failed = eventAt(2_000, "Unhealthy", "Liveness probe failed: HTTP probe failed with statuscode: 503");
const killing = eventAt(4_000, "Killing", "Container kv failed liveness probe, will be restarted");

async function summaryWith(events: PodEvent[], ends = [exitAt(5_000, 0, "Completed")]) {
  const containers = podRecord("kv-1").containers.map((one) => ({ ...one, probes: { liveness: "GET /health" } }));
  const pods = [podRecord("kv-0"), podRecord("kv-1", { containers, events, ends }), podRecord("kv-2")];
  const { summary } = await analyseCrashedRun(ends, [lineAt(4_500, "ERROR grpc: connection closed")], {
    killAtMs: null,
    editConductor: (conductor) => ({ ...conductor, members: { pods } }),
  });
  return summary;
}

test("the headline and the timeline name the probe that restarted a member, and quote no log line", async () => {
  const summary = await summaryWith([failed, killing]);
  const text =
    'was restarted by its liveness probe (GET /health), which failed with "HTTP probe failed with statuscode: 503"';
  expect(conclusion(summary)).toBe(`the run failed because kv-1 ${text}.`);
  expect(timelineEvents(summary, measureFromMs).map((event) => event.text)).toEqual(
    expect.arrayContaining([`kv-1: ${failed.message}`, `kv-1: container kv ${text} (unexpected)`]),
  );
});

test("the probe is named even if the kubelet has dropped its warning", async () => {
  expect(conclusion(await summaryWith([killing]))).toContain("kv-1 was restarted by its liveness probe (GET /health).");
});

test("a failed probe that restarted nothing does not explain an exit", async () => {
  expect(conclusion(await summaryWith([failed]))).toContain("kv-1 exited with exit code 0");
});

test("a restart by a probe explains only the next exit", async () => {
  const { damage } = await summaryWith([killing], [exitAt(5_000, 0, "Completed"), exitAt(8_000, 0, "Completed")]);
  expect(damage?.map(({ text }) => text.includes("probe"))).toEqual([true, false]);
});
