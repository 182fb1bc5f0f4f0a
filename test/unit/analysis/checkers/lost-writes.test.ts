import { describe, expect, test } from "vitest";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import { renderMarkdown } from "../../../../analysis/report/markdown.ts";
import { renderSummary } from "../../../../analysis/report/terminal.ts";
import { minDetectableLoss } from "../../../../checkers/durability/totals.ts";
import type { WorkerResult } from "../../../../schema/results/run-files.ts";
import { analysed } from "../run.ts";
import { durability } from "../validity-cases/changes.ts";

const kind = (acknowledged: number, readBack: number) => ({ acknowledged, readBack });

test.each([
  ["everything was read back: one lost write", [kind(50, 50)], 1 / 50],
  ["half was: ten", [kind(600, 300)], 10 / 600],
  ["nothing was", [kind(600, 0)], 1],
  ["no delete was: all of these, and then ten writes", [kind(600, 300), kind(60, 0)], 70 / 660],
  ["nothing of the one kind there is", [kind(0, 0), kind(9, 0)], 1],
])("the smallest loss that shows where %s", (_, kinds, share) =>
  expect(minDetectableLoss(kinds)).toBeCloseTo(share, 9),
);

test("a loss that is said to show does so in 999 of 1,000 cases, whichever writes were lost", () => {
  for (const [all, readBack] of [
    [100, 50],
    [637, 160],
    [20_000, 5_000],
    [1_000_000, 5_000],
  ] as const) {
    const lost = Math.round(minDetectableLoss([kind(all, readBack)]) * all);
    let unseen = 1; // all lost ones are among those that were not read back
    for (let one = 0; one < lost; one += 1) unseen *= Math.max(0, (all - readBack - one) / (all - one));
    expect(unseen).toBeLessThanOrEqual(0.001);
    expect(unseen).toBeGreaterThan(0.0001);
  }
});

describe("writes that only some members have", () => {
  const missing = durability({
    missing: 4,
    members: [0, 1, 2].map((ordinal) => ({ ordinal, keys: 100, lacks: ordinal === 1 ? 4 : 0 })),
    examples: [{ key: "w0-3", expected: ["0-b.now"], found: "0-a.old", earlierRun: true, members: [1], lost: false }],
  });
  const run = (metric: string, max = 0) =>
    analysed({
      objectives: [{ metric, max }],
      editWorker: (worker) => (worker.worker === 0 ? missing(worker) : worker),
    });

  test("fail the run unless an objective on missing_writes allows them", async () => {
    const { summary } = await run("lost_writes", 4);
    expect(summary).toMatchObject({ verdict: "fail", metrics: { lost_writes: 0, missing_writes: 4 } });
    expect(summary.objectives).toMatchObject([
      { metric: "lost_writes", met: true },
      { metric: "missing_writes", implied: true, reason: expect.stringMatching(/4 are missing at member 1; to allow/) },
    ]);
    expect((await run("missing_writes", 3)).summary.verdict).toBe("fail");
    expect((await run("missing_writes", 4)).summary.verdict).toBe("pass");
  });

  test("are shown with key, values and member wherever a run is told of", async () => {
    const analysis = await run("lost_writes");
    const { summary } = analysis;
    const texts = [
      renderSummary(summary, { color: false, width: 100 }),
      renderMarkdown(summary),
      renderReport(analysis),
    ];
    for (const text of texts) {
      expect(text).toMatch(/w0-3.*0-b\.now.*0-a\.old, left by an earlier run.*member 1/s);
    }
  });
});

test("lost writes fail a run that has no objective on them", async () => {
  const verdictWith = async (metric: string) =>
    (await analysed({ objectives: [{ metric, max: 100 }], editWorker: durability({ lost: 2 }) })).summary.verdict;
  expect(await verdictWith("missing_writes")).toBe("fail");
  expect(await verdictWith("lost_writes")).toBe("pass");
});

test("runs of older versions, which do not say what was sampled, are judged as they were", async () => {
  const editWorker = ({ durability: found, ...worker }: WorkerResult) => {
    const { acknowledged = 0 } = found ?? {};
    return { ...worker, durability: { acknowledged, keysChecked: 8, keysUnread: 0, lost: 0, examples: [] } };
  };
  const { summary } = await analysed({ editWorker });
  expect(summary.verdict).toBe("pass");
  expect(summary.durability).not.toHaveProperty("shown_loss");
  expect(summary.metrics).not.toHaveProperty("missing_writes");
});
