import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { orrery } from "../../../support/cli.ts";
import { ids, makeRuns } from "../../../support/compared-runs.ts";

const folder = await mkdtemp(join(tmpdir(), "orrery-compare-"));
const results = join(folder, "results");
const baselines = join(folder, "baselines");
const folderOptions = ["--results", results, "--baselines", baselines];
const before = ids(10);
const slow = ids(12);

beforeAll(async () => {
  await makeRuns(results, before, 1);
  await makeRuns(results, slow, 1.3);
}, 120_000);
afterAll(() => rm(folder, { recursive: true, force: true }));

describe("orrery compare", () => {
  test("exits with code 1 for a regression, and writes a Markdown report", async () => {
    const markdown = join(folder, "comparison.md");
    const outcome = await orrery(["compare", before.join(), slow.join(), "--markdown", markdown, ...folderOptions]);
    expect(outcome.code, outcome.stderr).toBe(1);
    expect(outcome.stdout).toMatch(/^REGRESSION .*get\.latency\.p50/);
    expect(outcome.stdout).toMatch(/worse +get\.latency\.p50 .*\+(2|3)\d(\.\d)? %/);
    const text = await readFile(markdown, "utf8");
    expect(text).toMatch(/^### Regression: /);
    expect(text).toMatch(/\| worse \| `get\.latency\.p50` \|/);
  });
});
