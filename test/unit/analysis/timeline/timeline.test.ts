import { appendFile, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { nextSteps } from "../../../../analysis/report/next-steps.ts";
import { renderSummary } from "../../../../analysis/report/terminal.ts";
import { writeReports } from "../../../../analysis/report/write-reports.ts";
import { ResultsDatabase } from "../../../../analysis/sql/database.ts";
import { readExcerpt } from "../../../../analysis/timeline/excerpt.ts";
import { filterOf, type TimelineSelection } from "../../../../analysis/timeline/selection.ts";
import { entriesOf, readTimeline, rowsOf } from "../../../../analysis/timeline/timeline.ts";
import { analyseCrashedRun, captureFile, exitAt, lineAt, measureFromMs } from "../../../support/results/crashed-run.ts";

const lines = [
  lineAt(1_000, "panic: x"),
  lineAt(9_000, "\u001b[1mback"),
  { ...lineAt(-60_000, "start", "kv-2"), container: "init" },
  lineAt(500, 'says "atMs":1,', "kv-2"),
];

async function openRun() {
  const {
    summary,
    data: { folder },
  } = await analyseCrashedRun([exitAt(1_500)], lines);
  const read = async (selection: TimelineSelection) =>
    await readTimeline(folder, summary, measureFromMs, await filterOf(selection, folder, summary, measureFromMs));
  const sources = async (selection: TimelineSelection) =>
    rowsOf(entriesOf(await read(selection)), measureFromMs).map(({ source }) => source.trim());
  return { folder, summary, read, sources };
}

test("merges and filters lines and events, and keeps an omitted stretch that started earlier", async () => {
  const { sources, read } = await openRun();
  expect(await sources({ around: "damage", window: 600 })).toEqual(["[omitted]", "kv-2", "[damage]", "kv-1", "[exit]"]);
  expect(await sources({ around: "1s", window: 600, member: ["1"] })).toEqual(["[damage]", "kv-1", "[exit]"]);
  expect(await sources({ around: "fault:1", window: 1, member: ["kv-1"] })).toEqual(["[fault]"]);
  expect(await sources({ from: 11_900, to: 12_100 })).toEqual(["[capture]", "[capture]"]);
  expect((await read({ container: ["init"] })).lines).toMatchObject([{ text: "start" }]);
});

test("rejects selections that the run does not have, and names the choices", async () => {
  const { read } = await openRun();
  await expect(read({ member: ["7"] })).rejects.toThrow(/kv-0, kv-1, kv-2/);
  await expect(read({ container: ["x"] })).rejects.toThrow(/init, kv/);
  await expect(read({ around: "fault:2" })).rejects.toThrow(/damage, fault:1, end/);
  await expect(read({ from: 2, to: 1 })).rejects.toThrow(/later than --to/);
  await expect(read({ window: 1 })).rejects.toThrow(/needs --around/);
});

test("an invalid run without damage points to the logs around its halt", async () => {
  const { folder, summary } = await openRun();
  const halted = {
    ...summary,
    verdict: "invalid" as const,
    damage: [],
    halts: [{ from_ms: 6_000, to_ms: null, text: "" }],
  };
  expect(nextSteps(halted, folder, "/")[0]).toContain("--around halt");
  expect(await filterOf({ around: "halt", window: 1 }, folder, halted, 0)).toMatchObject({
    fromMs: 5_999,
    toMs: 6_001,
  });
});

test("reports damaged files, and keeps the intact lines", async () => {
  const { folder, read } = await openRun();
  await appendFile(join(folder, "logs.jsonl"), '{"atMs":');
  await writeFile(join(folder, "diagnostics.json"), "{");
  expect(await read({})).toMatchObject({
    lines: { length: 4 },
    problems: ["logs.jsonl has 1 damaged line.", expect.stringContaining("diagnostics.json is damaged")],
  });
});

test("only a run that did not pass has an excerpt and next steps", async () => {
  const { folder, summary } = await openRun();
  expect(nextSteps(summary, folder, join(folder, "../.."))).toEqual([
    "Logs: orrery logs kv/run-1 --around damage --member kv-1 --results .",
    "Captures: kv/run-1/captures",
  ]);
  expect(nextSteps({ ...summary, verdict: "pass" }, folder, "/")).toEqual([]);
  expect(await readExcerpt(folder, { ...summary, verdict: "pass" })).toBeNull();
});

test("the suggested command and the reports begin at the last start of the container that crashed", async () => {
  const noise = Array.from({ length: 50 }, (_, index) => lineAt(25_000 + index, "noise"));
  const analysis = await analyseCrashedRun(
    [exitAt(3_500, 0, "Completed"), exitAt(31_000), exitAt(35_000)],
    [lineAt(-1_000, "old key"), lineAt(4_000, "new key"), ...noise, lineAt(30_000, "panic: wrong key")],
  );
  const { folder } = analysis.data;
  const summary = { ...analysis.summary, damage: analysis.summary.damage?.slice(1) };
  const command = "orrery logs kv/run-1 --from 1s --to 40s --member kv-1";
  expect(nextSteps(summary, folder, join(folder, "../.."))[0]).toBe(`Logs: ${command} --results .`);
  const files = await writeReports(folder, { ...analysis, summary });
  for (const file of [files.markdown, files.html]) {
    const report = await readFile(file, "utf8");
    expect(report).toMatch(/new key.*panic: wrong key.*--from 1s --to 40s --member kv-1/s);
    expect(report).not.toContain("old key");
  }
});

test("the reports show the start of a long dump as inert text, and link to the captures", async () => {
  const dump = Array.from({ length: 5_000 }, (_, index) => lineAt(1_000, `frame ${index}.`));
  const panic = lineAt(1_000, "panic: <img src=x> [a](b)\u001b[2J\n```\n]]>");
  const analysis = await analyseCrashedRun(
    [exitAt(1_500)],
    [...Array(100).fill(lineAt(1_000, "noise")), panic, ...dump],
  );
  const files = await writeReports(analysis.data.folder, analysis);
  const page = await readFile(files.html, "utf8");
  expect(page).toContain("<bdi>panic: &lt;img");
  expect(page).toContain(`<a href="${captureFile}">stacks</a>`);
  expect(page).toContain("HTTP 500: &lt;b&gt;");
  expect(page).not.toMatch(/<img src=x|frame 100\./);
  const [before, fenced, after, ...more] = (await readFile(files.markdown, "utf8")).split(/^ *```/m);
  expect(more).toEqual([]);
  expect(fenced).toContain("frame 0.");
  expect(after).toContain(`](${captureFile})`);
  expect(`${before}${after}`).not.toMatch(/<img|<b>|\[a\]\(b\)/);
  expect(await readFile(files.junit, "utf8")).toContain("1. At 1 s: kv-1 crashed with &quot;panic: &lt;img");
  expect(renderSummary(analysis.summary, { color: false, width: 100 })).not.toContain("\u001b");
});

test("SQL has a table of the lines", async ({ onTestFinished }) => {
  const database = await ResultsDatabase.open([(await openRun()).folder]);
  onTestFinished(() => database.close());
  expect((await database.query("SELECT line, at_s, text FROM Logs WHERE at_s > 5")).rows).toEqual([[2, 9, "back"]]);
  expect((await database.query("SELECT count(*) FROM logs")).rows).toEqual([[4]]);
});

test("names the container of a line even if the pod's other containers wrote nothing in the period", async () => {
  const { folder, summary } = await openRun();
  const containers = summary.members?.pods.find(({ pod }) => pod === "kv-1")?.containers ?? [];
  containers.push(...containers.map((container) => ({ ...container, name: "wallet" })));
  const timeline = await readTimeline(folder, summary, measureFromMs, {
    fromMs: measureFromMs,
    toMs: measureFromMs + 2_000,
  });
  const rows = rowsOf(timeline.lines ?? [], measureFromMs, timeline.containers);
  expect(rows.map(({ source }) => source.trim())).toEqual(["kv-2", "kv-1/kv"]);
});
