import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import { renderMarkdown } from "../../../../analysis/report/markdown.ts";
import { renderSummary } from "../../../../analysis/report/terminal.ts";
import { analyse, analyseRun } from "../../../../analysis/summary.ts";
import { drawCases } from "../../../support/verdicts/cases.ts";
import type { Design } from "../../../support/verdicts/designs.ts";
import type { Scenario } from "../../../support/verdicts/scenarios.ts";
import { simulate } from "../../../support/verdicts/simulation/simulate.ts";
import type { DrawnSlowdown } from "../../../support/verdicts/slowdowns.ts";
import { loadFromMs, measureFromMs, timelineOf } from "../../../support/verdicts/timeline.ts";

const root = await mkdtemp(join(tmpdir(), "orrery-pace-"));
afterAll(() => rm(root, { recursive: true }));

const sound = drawCases(1, { sound: 50 }).cases.map(({ scenario }) => scenario);
const plain = { members: 3, rejectedShare: 0, delayMs: 10, syncMs: 0 };
const regular = { intervals: "regular", blocks: "always", finality: "immediate", names: "none", pauseMs: 0 } as const;
const steady = { percent: 0, addedMs: 0, responseMs: 0, start: null, declaresGaps: false };

/** Simulates a network without faults, and returns its run folder. */
async function runOf(design: Partial<Design>, measureSeconds: number, slowdown: Partial<DrawnSlowdown> = {}) {
  const base = sound.find((one) => one.design.kind === design.kind && one.damage === null) as Scenario;
  const load = { measureSeconds, arrival: "poisson", perSecond: 8, workers: 1, hasObjectives: false } as const;
  const scenario = {
    ...base,
    design: { ...base.design, ...plain, ...design } as Design,
    experiment: { ...base.experiment, ...load, faults: [], upgradeStart: null },
    slowdown: { ...steady, ...slowdown },
  };
  const folder = await mkdtemp(join(root, "run-"));
  await simulate(timelineOf(scenario), folder);
  return folder;
}

const chain = (blockMs: number) => ({ kind: "chain", ...regular, acknowledges: "from mempool", blockMs }) as const;
const store = { kind: "store", followers: "forward" } as const;

async function judge(folder: string, ...objectives: object[]) {
  const file = join(folder, "experiment.yaml");
  await writeFile(file, stringify({ ...parse(await readFile(file, "utf8")), objectives }));
  return (await analyseRun(folder)).recomputed;
}

const keeps = (min: number) => ({ metric: "pace_ratio", min });

describe("a chain with 12 s blocks and 40 s of load", async () => {
  const folder = await runOf(chain(12_000), 40, { percent: 30 });

  test("has no pace_ratio, and its pass says that it could not have detected a slowdown", async () => {
    const summary = await judge(folder);
    expect(summary).toMatchObject({ verdict: "pass", shown_slowdown: { subjects: ["blocks"] } });
    expect(summary.metrics).not.toHaveProperty("pace_ratio");
    expect(renderMarkdown(summary)).toContain("This run could not have detected any slowdown of blocks");
  });

  test("is invalid with an objective on pace_ratio, unless it misses another objective", async () => {
    const { verdict, reasons } = await judge(folder, keeps(0.9));
    expect(verdict).toBe("invalid");
    expect(reasons.map(({ text }) => text)).toEqual([
      "The objective on pace_ratio lacks evidence: the run could not have detected any slowdown.",
    ]);
    expect((await judge(folder, keeps(0.9), { metric: "finality_gap", max: "5s" })).verdict).toBe("fail");
  });

  test("keeps a pass that an earlier version stored", async () => {
    const current = await judge(folder, keeps(0.9));
    const { shown_slowdown: _, ...earlier } = current;
    const objectives = current.objectives.map(({ reason: _, ...one }) => ({ ...one, value: 1, met: true }));
    const stored = { ...earlier, verdict: "pass", valid: true, reasons: [], objectives };
    await writeFile(join(folder, "summary.json"), JSON.stringify(stored));
    expect((await analyse(folder)).summary.verdict).toBe("pass");
  });
});

describe.each([
  { name: "chain", design: chain(1_500), noise: {}, subjects: "blocks" },
  { name: "store", design: store, noise: { responseMs: 100 }, subjects: "read and write" },
])("the limit of a $name", async ({ design, noise, subjects }) => {
  const folder = await runOf(design, 35, noise);
  const summary = await judge(folder);
  const { added_ms: limitMs = 0, halving_load_ms: halvingMs = 0 } = summary.shown_slowdown?.limit ?? {};

  test("is stated in the terminal and in the reports", async () => {
    const page = renderReport(await analyseRun(folder));
    const sentence = `This run could have detected a slowdown of ${subjects} by `;
    for (const text of [renderSummary(summary, { color: false, width: 200 }), renderMarkdown(summary), page])
      expect(text).toContain(sentence);
  });

  test("is about half as large with the stated load", async () => {
    const longer = await judge(await runOf(design, (halvingMs - (measureFromMs - loadFromMs)) / 1000, noise));
    const share = (longer.shown_slowdown?.limit?.added_ms ?? 0) / limitMs;
    expect(share).toBeGreaterThan(0.3);
    expect(share).toBeLessThan(0.7);
  });

  test("is detected, and misses an objective", async () => {
    const slowdown = { ...noise, addedMs: limitMs, percent: limitMs / 15 };
    const slowed = await judge(await runOf(design, 35, slowdown), keeps(0.9));
    expect(slowed.metrics.pace_ratio).toBeLessThan(0.9);
    expect(slowed.verdict).toBe("fail");
  });

  test("supports only an objective that allows such a slowdown", async () => {
    expect((await judge(folder, keeps(0.1))).verdict).toBe("pass");
    const { verdict, reasons } = await judge(folder, keeps(0.95));
    expect(verdict).toBe("invalid");
    expect(reasons[0]?.fix).toMatch(/^Run at least .* of load, or lower the bound\.$/);
  });
});

test("a store with steady responses meets an objective on pace_ratio, because more load would not halve its limit", async () => {
  const summary = await judge(await runOf(store, 20), keeps(0.9));
  expect(summary).toMatchObject({ verdict: "pass", metrics: { pace_ratio: 1 } });
  expect(renderMarkdown(summary)).toContain("more load would not halve that.");
});
