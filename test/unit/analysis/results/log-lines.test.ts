import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { runValidityChecks } from "../../../../analysis/checks/validity.ts";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import { countMatchingLines, sourceNames } from "../../../../analysis/results/log-lines.ts";
import { analyseSimulatedRun, failedChecks, shortRun } from "../../../support/results/analysed-run.ts";

const metric = "log /panic|race/";

/** Analyses a run in which a member logged these lines. */
const analyseWithLogs = (texts: readonly string[], max: number, logs: object | null = {}, log = "panic|race") =>
  analyseSimulatedRun(
    {
      ...shortRun,
      objectives: [{ log, max }],
      editConductor: (conductor) => ({ ...conductor, ...(logs && { logs }) }),
    },
    async (folder) => {
      const lines = texts.map((text, index) => JSON.stringify({ atMs: index, pod: "kv-0", container: "kv", text }));
      await writeFile(join(folder, "logs.jsonl"), lines.map((line) => `${line}\n`).join(""));
    },
  );

test("a log objective counts the matching lines in the members' logs", async () => {
  const texts = ["starting", "data race found", "panic: no"];
  const analysis = await analyseWithLogs(texts, 1);
  const { summary } = analysis;
  expect(summary).toMatchObject({ verdict: "fail", metrics: { [metric]: 2 }, objectives: [{ metric, value: 2 }] });
  expect((await analyseWithLogs(texts, 2)).summary.verdict).toBe("pass");
  expect(renderReport(analysis)).toContain("<code>data race found</code>");
});

test("a run with incomplete logs is invalid, unless the collected lines already exceed the bound", async () => {
  const problem = "the conductor was started again while the run lasted";
  expect(failedChecks(await analyseWithLogs(["starting"], 0, { problem }))).toEqual(["log-lines"]);
  expect((await analyseWithLogs(["panic"], 0, { problem })).summary.verdict).toBe("fail");
  expect(failedChecks(await analyseWithLogs([], 0, null))).toEqual(["log-lines"]);
});

test("a lack of inotify instances gets its own advice, and a warning even if no objective needs the logs", async () => {
  const problem = "the log of kv-0 could not be streamed: failed to create fsnotify watcher: too many open files";
  const finding = { check: "log-lines", fix: expect.stringContaining("fs.inotify.max_user_instances") };
  const { summary, completeRun, data } = await analyseWithLogs([], 0, { problem });
  expect(summary.reasons).toMatchObject([finding]);
  const logs = { containerLimitBytes: 1, limitBytes: 1, isBestEffort: true as const };
  const unjudged = completeRun && { ...completeRun, objectives: [], spec: { ...completeRun.spec, logs } };
  const warnings = runValidityChecks(data, unjudged, []).flatMap((outcome) => outcome.warnings);
  expect(warnings).toContainEqual(expect.objectContaining(finding));
});

test("objectives match the text that `orrery logs` prints", async () => {
  const analysis = await analyseWithLogs(["\x1b[31mERR\x1b[0m root\tmismatch\r"], 0, {}, "^ERR root mismatch$");
  expect(analysis.summary.verdict).toBe("fail");
  expect(renderReport(analysis)).toContain("<code>ERR root mismatch</code>");
});

test.each([
  [String.raw`panic\|fatal`, "fatal: no disk", "invalid", "Write panic|fatal to count these lines, or panic[|]fatal"],
  [String.raw`panic\|fatal`, "all is well", "pass", undefined],
  [String.raw`panic\|fatal`, "panic|fatal", "fail", undefined],
  ["panic[|]fatal", "fatal: no disk", "pass", undefined],
  ["[ERROR] disk (full)", "[ERROR] disk (full)", "invalid", String.raw`Write \[ERROR\] disk \(full\) to`],
])(
  "a regex that may not mean what its author intended cannot pass by mistake: pattern %s on log line %j gives verdict %s",
  async (log, text, verdict, fix) => {
    const { summary } = await analyseWithLogs([text], 0, {}, log);
    expect(summary.verdict).toBe(verdict);
    expect(summary.reasons).toMatchObject(fix === undefined ? [] : [{ fix: expect.stringContaining(fix) }]);
  },
);

test("a pattern that reaches its time limit has no count, and makes the run invalid", async () => {
  const log = "^(?=a)(a+)+$";
  const { completeRun, data } = await analyseWithLogs(["b"], 0, {}, log);
  const line = { atMs: 0, pod: "kv-0", container: "kv", text: `${"a".repeat(100)}!` };
  const folder = await mkdtemp(join(tmpdir(), "orrery-logs-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, "logs.jsonl"), `${JSON.stringify(line)}\n`);
  const logged = await countMatchingLines(folder, [log], { batchMs: 20, totalMs: 20 });
  const outcomes = runValidityChecks(data, completeRun && { ...completeRun, logged }, []);
  expect(outcomes.flatMap(({ failures }) => failures)).toMatchObject([
    { check: "log-lines", text: expect.stringContaining("time limit") },
  ]);
});

test("a line's source includes the container name only if the pod has several containers", () => {
  const lines = ["a-0 main", "a-0 ipfs", "b-0 main"].map((source) => {
    const [pod = "", container = ""] = source.split(" ");
    return { atMs: 0, pod, container, text: "" };
  });
  expect(lines.map(sourceNames(lines))).toEqual(["a-0/main", "a-0/ipfs", "b-0"]);
});
