import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { runSuite } from "../../support/runner/suite-process.ts";
import {
  busyMachine,
  emptyTally,
  readTally,
  type Tally,
  tallyText,
  withSkipFailures,
} from "../../support/runner/tally.ts";

/** Runs a test file as the runner does, in a vitest process with the project's reporter, and returns its tally. */
async function tallyOf(source: string, interrupt = new AbortController().signal): Promise<Tally> {
  const root = await mkdtemp(join(tmpdir(), "orrery-outcomes-"));
  onTestFinished(() => rm(root, { recursive: true }));
  const settings = { globals: true, pool: "threads", reporters: [resolve("test/support/runner/count-reporter.ts")] };
  await writeFile(join(root, "vitest.config.mjs"), `export default ${JSON.stringify({ test: settings })};`);
  await writeFile(join(root, "sample.test.mjs"), source);
  const tally = join(root, "tally");
  await runSuite({ name: "sample", args: ["--root", root], tally, interrupt, stdio: "ignore" });
  return readTally(tally);
}

test("a test passes only with the verdict that it expects, and only a run that the machine made invalid is repeated", async () => {
  const tally = await tallyOf(`
    import { expectVerdict, measure } from ${JSON.stringify(resolve("test/support/verdict.ts"))};
    const machine = { text: "No CPU.", machine: true };
const other = { text: "The fault was not applied." };
    const summaries = {
      pass: { verdict: "pass", reasons: [], objectives: [] },
      fail: { verdict: "fail", reasons: [], objectives: [{ met: false }] },
      busy: { verdict: "invalid", reasons: [machine], objectives: [] },
      invalid: { verdict: "invalid", reasons: [other], objectives: [] },
      both: { verdict: "invalid", reasons: [machine, other], objectives: [] },
    };
    const cases = ["pass: pass", "pass: busy pass", "fail: busy fail", "invalid: invalid", "pass: busy busy pass",
      "fail: busy busy fail", "pass: fail pass", "pass: invalid pass", "pass: both pass", "pass: busy fail", "fail: pass fail"];
    test.each(cases)("%s", async (text) => {
      const [expected, ...attempts] = text.split(/:? /);
      expectVerdict(await measure(async () => ({ summary: summaries[attempts.shift()] })), expected);
    });`);
  const caseOf = (name: string) => /sample\.test\.mjs: (.*)/.exec(name)?.[1];
  expect(tally.passed).toBe(4);
  expect(tally.skips.map(({ name, reason }) => [caseOf(name), reason])).toEqual([
    ["pass: busy busy pass", `${busyMachine}: No CPU.`],
    ["fail: busy busy fail", `${busyMachine}: No CPU.`],
  ]);
  expect(tally.failures.map(caseOf)).toEqual([
    "pass: fail pass",
    "pass: invalid pass",
    "pass: both pass",
    "pass: busy fail",
    "fail: pass fail",
  ]);
  expect(tally.retried.map(caseOf)).toEqual([
    "pass: busy pass: No CPU.",
    "fail: busy fail: No CPU.",
    "pass: busy busy pass: No CPU.",
    "fail: busy busy fail: No CPU.",
    "pass: busy fail: No CPU.",
  ]);
  expect(tally.suites).toEqual([{ name: "sample", ms: expect.any(Number) }]);
});

describe("a suite counts as failed", () => {
  test("if its process is killed", async () => {
    const { failures } = await tallyOf('test("dies", () => process.kill(process.pid, "SIGKILL"));');
    expect(failures).toEqual(["suite sample did not finish: vitest ended with SIGKILL."]);
  });

  test("if a hook fails before its tests", async () => {
    const { failures } = await tallyOf('beforeAll(() => { throw new Error("no network"); }); test("one", () => {});');
    expect(failures).toEqual([expect.stringMatching(/before its tests\nno network/)]);
  });

  test("if an interrupt kept it from starting", async () => {
    const { failures } = await tallyOf('test("one", () => {});', AbortSignal.abort());
    expect(failures).toEqual(["suite sample was not started, because the run was interrupted."]);
  });
});

describe("skipped tests", () => {
  const busy = { name: "a run", reason: `${busyMachine}: No CPU.` };
  const other = { name: "a page", reason: "no browser" };

  test.each([
    ["two because of the machine are allowed", [busy, busy], true, "5 passed, 0 failed, 2 skipped"],
    ["three because of the machine fail the build", [busy, busy, busy], false, "5 passed, 1 failed, 3 skipped"],
    ["a missing prerequisite is allowed by default", [other], false, "5 passed, 0 failed, 1 skipped"],
    ["a missing prerequisite fails a build that requires all tests", [other], true, "5 passed, 1 failed, 1 skipped"],
  ])("%s", (_, skips, requiresAll, lastLine) => {
    const lines = tallyText(withSkipFailures({ ...emptyTally, passed: 5, skips }, requiresAll)).split("\n");
    expect(lines.at(-2)).toBe(lastLine);
    expect(lines).toContain(`skipped: ${skips[0]?.name}: ${skips[0]?.reason}`);
  });
});
