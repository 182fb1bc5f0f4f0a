import { describe, expect, test } from "vitest";
import { type RunEvents, timeAnnotations } from "../../../../analysis/report/charts/run-charts.ts";
import { traceFigures } from "../../../../analysis/report/charts/trace-waterfall.ts";
import { renderIndex } from "../../../../analysis/report/html/index-page.ts";
import type { Summary } from "../../../../schema/results/summary.ts";
import { tracesOf } from "../../../support/results/traces.ts";
import { analysed } from "../run.ts";

describe("the marks of pods that came back from a fault", () => {
  const marked = (seconds: readonly (number | null)[]) => {
    const members = seconds.map((second) => ({ readyAtMs: second === null ? null : second * 1_000 }));
    const happened = { faults: [{ actedAtMs: 0, failover_ms: null, leaderAfterAtMs: null, members }] };
    const course = { measureFromMs: 0, spec: { phases: { warmupMs: 0, measureMs: 60_000, cooldownMs: 0 } } };
    const { marks = [], keys = [] } = timeAnnotations(happened as unknown as RunEvents, course, 60_000);
    return { at: marks.filter(({ dash }) => dash === "dotted").map(({ at }) => at), key: keys.at(-1)?.name };
  };
  const many = Array.from({ length: 30 }, (_, index) => 40 - index);

  test("show each of a few pods", () => expect(marked([3, 1, null, 2])).toEqual({ at: [3, 1, 2], key: "pod back" }));

  test("show the first and the last of many, but no last one while a pod is down", () => {
    expect(marked(many)).toEqual({ at: [11, 40], key: "first and last pod back" });
    expect(marked([...many, null]).at).toEqual([11]);
    expect(marked(many.map(() => null)).at).toEqual([]);
  });
});

describe("the waterfall of sampled operations", () => {
  test("shows of each operation the median and the slowest, member under driver", () => {
    const text = traceFigures(tracesOf({ put: [4, 9, 30], get: [1, 2, 3, 8, 2] }), 0).text;
    expect(text).toContain("4 of 8 sampled operations");
    const titles = [...text.matchAll(/<h3>(.*?)<\/h3>/g)].map(([, title]) => title);
    expect(titles).toEqual([
      "get, the median: 2 ms",
      "get, the slowest: 8 ms",
      "put, the median: 9 ms",
      "put, the slowest: 30 ms",
    ]);
    expect(text.match(/">orrery-driver (get|put)<.*?">· orrery-kv (get|put)</gs)).toHaveLength(4);
  });

  test("leaves the warm-up out, and marks what failed", () => {
    const traces = tracesOf({ get: [1, 2] });
    const warm = {
      ...traces,
      traces: traces.traces.map((one) => ({
        ...one,
        spans: one.spans.map((span) => ({ ...span, attributes: { "orrery.phase": "warmup" } })),
      })),
    };
    expect(traceFigures(warm, 0).text).toContain("0 of 2 sampled operations");
    const failed = {
      ...traces,
      traces: traces.traces.map((one) => ({ ...one, spans: one.spans.map((span) => ({ ...span, failed: true })) })),
    };
    expect(traceFigures(failed, 0).text).toContain('stroke="var(--bad)"');
    expect(traceFigures(traces, 0).text).not.toContain('stroke="var(--bad)"');
  });

  test("survives spans that are each other's parents, and text from outside", () => {
    const traces = tracesOf({ "<b>": [1] });
    const [trace] = traces.traces;
    const spans = (trace?.spans ?? []).map((span, index, all) => ({
      ...span,
      parent: all[(index + 1) % all.length]?.id ?? null,
    }));
    const text = traceFigures({ ...traces, traces: [{ id: "t", spans }] }, 0).text;
    expect(text).toContain("&lt;b&gt;");
    expect(text).not.toContain("<b>");
  });
});

describe("the index over runs", () => {
  const kept = (summary: Summary | undefined, folder: string) => ({ folder, summary });

  test("lists every run, newest first, and draws what valid ones measured", async () => {
    const { summary } = await analysed();
    const faster: Summary = { ...summary, metrics: { ...summary.metrics, "get.latency.p99": 1 } };
    const invalid = (await analysed({ latenessMs: (random) => random() * 40 })).summary;
    const page = renderIndex("kv", [
      kept(summary, "run-1"),
      kept(undefined, "run-2"),
      kept(invalid, "run-3"),
      kept(faster, "run-4"),
    ]);
    expect(page).toContain("4 runs, 2 of them valid");
    expect([...page.matchAll(/href="(run-\d)\/report.html"/g)].map(([, run]) => run)).toEqual([
      "run-4",
      "run-3",
      "run-2",
      "run-1",
    ]);
    expect(page).toMatch(/<desc[^>]*>2 runs: between 1 ms and [\d.]+ ms, at last 1 ms\.<\/desc>/);
    expect(page).not.toMatch(/<script|\ssrc=|https?:/);
  });

  test("draws no trend of fewer than two valid runs, and leads nowhere else", async () => {
    const { summary } = await analysed();
    const page = renderIndex("kv", [kept(summary, `"><a href="//x`)]);
    expect(page).toContain("A trend needs two valid runs.");
    expect(page).not.toContain("<svg");
    expect(page).toContain('href="%22%3E%3Ca%20href%3D%22%2F%2Fx/report.html"');
  });
});
