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
import { judgeRun } from "../../../cli/stages/judge/judge.ts";
import { recordedPath, releases } from "../../support/releases.ts";

const summarySchema = z.looseObject({
  verdict: z.string(),
  objectives: z.array(z.looseObject({ metric: z.string(), met: z.boolean() })),
  metrics: z.record(z.string(), z.number()),
});

/** Files of a folder with what is in them. Reports are made again from the results. */
async function contentsOf(folder: string): Promise<Map<string, string>> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile() && !/^(report|analysis|junit)\./.test(entry.name));
  const contents = files.map(async ({ parentPath, name }) => {
    const file = join(parentPath, name);
    return [
      relative(folder, file),
      createHash("sha256")
        .update(await readFile(file))
        .digest("hex"),
    ] as const;
  });
  return new Map((await Promise.all(contents)).sort());
}

/** Runs that releases made. */
const runs = releases.flatMap((release) =>
  readdirSync(recordedPath(release, "results")).flatMap((name) =>
    readdirSync(recordedPath(release, "results", name)).map((run) => ({ release, name, run })),
  ),
);

describe.each(runs)("run $name/$run of $release", ({ release, name, run }) => {
  let scratch: string;
  let folder: string;

  beforeAll(async () => {
    scratch = await mkdtemp(join(tmpdir(), "orrery-results-"));
    await cp(recordedPath(release, "results"), scratch, { recursive: true });
    folder = join(scratch, name, run);
  });
  afterAll(async () => await rm(scratch, { recursive: true, force: true }));

  test("a run is judged as it was, and reading it changes nothing", async () => {
    const before = await contentsOf(folder);
    const recorded = summarySchema.parse(JSON.parse(await readFile(join(folder, "summary.json"), "utf8")));
    const { summary } = await judgeRun(folder);
    expect(summary.verdict).toBe(recorded.verdict);
    expect(summary.objectives).toMatchObject(recorded.objectives.map(({ metric, met }) => ({ metric, met })));
    expect(summary.metrics).toMatchObject(recorded.metrics);
    expect(await contentsOf(folder)).toEqual(before);
  });

  test("the baseline made of it can be compared with new runs", async () => {
    const baselines = recordedPath(release, "baselines");
    const names = (await readdir(baselines)).map((file) => file.replace(/\.json$/, ""));
    const read = await Promise.all(names.map(async (one) => await readBaseline(baselines, one)));
    const [earlier, ...others] = read.flatMap((one) => one?.runs ?? []).filter((one) => one.run === run);
    const { record, against } = await readRunRecord(folder); // measured as new runs are
    expect(against).toEqual([]);
    expect(others).toEqual([]);
    if (earlier === undefined) throw new Error(`no baseline was made of ${run}`);
    expect(() => requireComparable([earlier, { ...record, run: "new" }])).not.toThrow();
  });
});
