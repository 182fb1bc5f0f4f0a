import { describe, expect, test } from "vitest";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import { renderMarkdown } from "../../../../analysis/report/markdown.ts";
import { renderSummary } from "../../../../analysis/report/terminal.ts";
import { minDetectableLoss } from "../../../../checkers/durability/totals.ts";
import type { WorkerResult } from "../../../../schema/results/run-files.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";
import { durability } from "../../../support/results/run-edits.ts";

const writeCounts = (acknowledged: number, readBack: number) => ({ acknowledged, readBack });

test.each([
  ["one write if all writes were read back", [writeCounts(50, 50)], 1 / 50],
  ["ten writes if half of the writes were read back", [writeCounts(600, 300)], 10 / 600],
  ["100 % if no write was read back", [writeCounts(600, 0)], 1],
  ["all deletes plus ten writes if no delete was read back", [writeCounts(600, 300), writeCounts(60, 0)], 70 / 660],
  ["100 % if there are only deletes and none was read back", [writeCounts(0, 0), writeCounts(9, 0)], 1],
])("the minimum detectable loss is %s", (_, kinds, share) => expect(minDetectableLoss(kinds)).toBeCloseTo(share, 9));

test("a loss of the minimum detectable size is detected with a probability of at least 99.9 %", () => {
  for (const [total, readBack] of [
    [100, 50],
    [637, 160],
    [20_000, 5_000],
    [1_000_000, 5_000],
  ] as const) {
    const lost = Math.round(minDetectableLoss([writeCounts(total, readBack)]) * total);
    let missProbability = 1; // The probability that none of the lost writes is read back.
    for (let index = 0; index < lost; index += 1)
      missProbability *= Math.max(0, (total - readBack - index) / (total - index));
    expect(missProbability).toBeLessThanOrEqual(0.001);
    expect(missProbability).toBeGreaterThan(0.0001);
  }
});

describe("writes that are missing on some members", () => {
  const missing = durability({
    missing: 4,
    members: [0, 1, 2].map((ordinal) => ({ ordinal, keys: 100, lacks: ordinal === 1 ? 4 : 0 })),
    examples: [{ key: "w0-3", expected: ["0-b.now"], found: "0-a.old", earlierRun: true, members: [1], lost: false }],
  });
  const run = (metric: string, max = 0) =>
    analyseSimulatedRun({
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

  test("are listed with key, values and member in the terminal, Markdown and HTML reports", async () => {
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

test("lost writes fail the run unless an objective on lost_writes allows them", async () => {
  const verdictWith = async (metric: string) =>
    (await analyseSimulatedRun({ objectives: [{ metric, max: 100 }], editWorker: durability({ lost: 2 }) })).summary
      .verdict;
  expect(await verdictWith("missing_writes")).toBe("fail");
  expect(await verdictWith("lost_writes")).toBe("pass");
});

test("results from older releases, which do not record the sample size, pass without the newer metrics", async () => {
  const editWorker = ({ durability: readBack, ...worker }: WorkerResult) => {
    const { acknowledged = 0 } = readBack ?? {};
    return { ...worker, durability: { acknowledged, keysChecked: 8, keysUnread: 0, lost: 0, examples: [] } };
  };
  const { summary } = await analyseSimulatedRun({ editWorker });
  expect(summary.verdict).toBe("pass");
  expect(summary.durability).not.toHaveProperty("shown_loss");
  expect(summary.metrics).not.toHaveProperty("missing_writes");
});

test("the report counts writes, not keys, if each key that was read back holds several writes", async () => {
  const { summary } = await analyseSimulatedRun({ editWorker: durability({ keysChecked: 10 }) });
  const all = summary.durability?.acknowledged;
  expect(summary.durability).toMatchObject({ keys_checked: 20, writes_checked: all });
  const markdown = renderMarkdown(summary);
  expect(markdown).toContain(`${all} of ${all} acknowledged writes were read back from 20 keys`);
  expect(markdown).toContain(`${all} were read back from 20 keys and none was lost; enough to detect`);
});
