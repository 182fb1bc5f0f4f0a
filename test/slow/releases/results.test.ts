import { createHash } from "node:crypto";
import { readdirSync } from "node:fs";
import { cp, mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { z } from "zod";
import { readBaseline } from "../../../analysis/compare/baseline.ts";
import { requireComparable } from "../../../analysis/compare/compare.ts";
import { readRunRecord } from "../../../analysis/compare/runs.ts";
import { judgeRun } from "../../../engine/run/judge/judge.ts";
import { recordedPath, releases } from "../../support/releases.ts";

const summarySchema = z.looseObject({
  verdict: z.string(),
  objectives: z.array(z.looseObject({ metric: z.string(), met: z.boolean() })),
  metrics: z.record(z.string(), z.number()),
});

/** Returns the SHA-256 of each file in a folder, except the reports, which are regenerated from the results. */
async function hashesOf(folder: string): Promise<Map<string, string>> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile() && !/^(report|analysis|junit)\./.test(entry.name));
  const hashes = files.map(async ({ parentPath, name }) => {
    const file = join(parentPath, name);
    return [
      relative(folder, file),
      createHash("sha256")
        .update(await readFile(file))
        .digest("hex"),
    ] as const;
  });
  return new Map((await Promise.all(hashes)).sort());
}

/** The runs that were recorded with earlier releases. */
const runs = releases.flatMap((release) =>
  readdirSync(recordedPath(release, "results")).flatMap((name) =>
    readdirSync(recordedPath(release, "results", name)).map((run) => ({ release, name, run })),
  ),
);

/** The metrics that earlier releases reported as 0 or 1 although the experiment had nothing to measure. */
const unmeasured: Readonly<Record<string, readonly string[]>> = {
  "released-quorum": ["lost_writes", "missing_writes", "pace_ratio"],
  kv: ["linearizable"],
};

describe.each(runs)("run $name/$run recorded with release $release", ({ release, name, run }) => {
  let scratch: string;
  let folder: string;

  beforeAll(async () => {
    scratch = await mkdtemp(join(tmpdir(), "orrery-results-"));
    await cp(recordedPath(release, "results"), scratch, { recursive: true });
    folder = join(scratch, name, run);
  });
  afterAll(async () => await rm(scratch, { recursive: true, force: true }));

  test("gets the recorded verdict and metrics, and analysis does not modify its result files", async () => {
    const before = await hashesOf(folder);
    const recorded = summarySchema.parse(JSON.parse(await readFile(join(folder, "summary.json"), "utf8")));
    const { summary, recomputed } = await judgeRun(folder);
    expect(summary.verdict).toBe(recorded.verdict);
    // `summary` falls back to the stored verdict, so only `recomputed` shows what the current rules decide.
    expect(recomputed.verdict, JSON.stringify(recomputed.reasons)).toBe(recorded.verdict);
    expect(recomputed.objectives).toMatchObject(recorded.objectives.map(({ metric, met }) => ({ metric, met })));
    const measured = Object.entries(recorded.metrics).filter(([metric]) => !unmeasured[name]?.includes(metric));
    expect(recomputed.metrics).toMatchObject(Object.fromEntries(measured));
    expect(await hashesOf(folder)).toEqual(before);
  });

  test("has a baseline, saved by that release, that new runs can still be compared against", async () => {
    const baselines = recordedPath(release, "baselines");
    const names = (await readdir(baselines)).map((file) => file.replace(/\.json$/, ""));
    const loaded = await Promise.all(names.map(async (one) => await readBaseline(baselines, one)));
    const [earlier, ...others] = loaded.flatMap((one) => one?.runs ?? []).filter((one) => one.run === run);
    // The recorded run stands for a new run here, because the current code reads both in the same way.
    const { record, against } = await readRunRecord(folder);
    expect(against).toEqual([]);
    expect(others).toEqual([]);
    if (earlier === undefined) throw new Error(`no baseline was created from ${run}`);
    expect(() => requireComparable([earlier, { ...record, run: "new" }])).not.toThrow();
  });
});
