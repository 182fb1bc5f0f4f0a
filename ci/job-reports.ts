import { appendFile, mkdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { type JunitSuite, junitSuites, loadSeconds, renderSuites } from "../analysis/report/junit.ts";
import { escapeMarkdown, markdownCode, markdownTable } from "../analysis/report/markdown.ts";
import { writeAtomically } from "../analysis/write-atomically.ts";
import type { Summary } from "../schema/results/summary.ts";
import { type FileResult, worstVerdict } from "./job-result.ts";

/** Destinations of a job's reports. */
export interface ReportPaths {
  /** Results folder. */
  readonly results: string;
  /** File that the summary is appended to. */
  readonly summary?: string;
  /** File that the outputs are appended to. */
  readonly outputs?: string;
}

/** GitHub drops a step summary above 1 MiB entirely. */
const summaryLimitBytes = 1_000_000;
const maxReasonLength = 2_000;

const verdictIcons = { pass: "✅", fail: "❌", error: "❌", invalid: "⚠️", inconclusive: "⚠️" } as const;

/** Replaces `summary.md` and `junit.xml` in the results folder. */
export async function writeJobReports(files: readonly FileResult[], { results }: ReportPaths): Promise<void> {
  await mkdir(results, { recursive: true });
  await writeAtomically(join(results, "summary.md"), jobMarkdown(files, Number.POSITIVE_INFINITY));
  await writeAtomically(join(results, "junit.xml"), jobJunit(files));
}

/** Appends the summary and the outputs to the files of the CI system. */
export async function publishJob(files: readonly FileResult[], paths: ReportPaths): Promise<void> {
  if (paths.summary !== undefined) await appendFile(paths.summary, jobMarkdown(files, summaryLimitBytes));
  if (paths.outputs === undefined) return;
  const outputs = {
    verdict: worstVerdict(files),
    repeated: files.flatMap(({ repeated }) => repeated).length,
    results: resolve(paths.results),
    junit: resolve(paths.results, "junit.xml"),
  };
  const lines = Object.entries(outputs).map(([name, value]) => `${name}=${value}\n`);
  await appendFile(paths.outputs, lines.join(""));
}

/** Returns the verdict of each file as plain text. */
export const jobText = (files: readonly FileResult[]): string =>
  files.map((result) => `${result.verdict.toUpperCase()}  ${result.file}: ${explanation(result)}`).join("\n");

const explanation = ({ reason, repeated }: FileResult): string => [reason, ...repeated.map(repetitionText)].join("\n");

function repetitionText({ experiment, run, reasons, properties = [] }: Summary): string {
  const unknown = properties.filter(({ state }) => state === "unknown");
  const causes = (reasons.length > 0 ? reasons : unknown).map(({ text }) => text);
  return `Run ${experiment}/${run} was invalid and was repeated on a new network: ${causes.join(" ")}`;
}

const truncateReason = (text: string): string =>
  text.length > maxReasonLength ? `${text.slice(0, maxReasonLength)}…` : text;

/** Renders the job summary, verdicts first. Sections that would exceed the size limit are omitted. */
function jobMarkdown(files: readonly FileResult[], limitBytes: number): string {
  const verdict = worstVerdict(files);
  const sections = [
    `# ${verdictIcons[verdict]} Orrery: ${verdict}`,
    markdownTable(
      ["file", "verdict", "reason"],
      files.map((one) => [
        markdownCode(one.file),
        `${verdictIcons[one.verdict]} ${one.verdict}`,
        escapeMarkdown(truncateReason(one.reason)),
      ]),
    ),
    ...files
      .flatMap(({ repeated }) => repeated)
      .map((run) => `${verdictIcons.invalid} ${escapeMarkdown(truncateReason(repetitionText(run)))}`),
    ...files.filter((one) => one.verdict !== "pass").flatMap(({ details }) => details),
    ...files.filter((one) => one.verdict === "pass").flatMap(({ details }) => details),
  ].map((section) => `${section.trimEnd()}\n\n`);
  const kept: string[] = [];
  let freeBytes = limitBytes;
  for (const section of sections) {
    const bytes = Buffer.byteLength(section);
    if (bytes > freeBytes) continue;
    kept.push(section);
    freeBytes -= bytes;
  }
  if (kept.length < sections.length) kept.push("This summary is shortened. `summary.md` in the results is complete.\n");
  return kept.join("");
}

/** Each file has a test case for its verdict, followed by its scenarios or the suites of its last run. */
function jobJunit(files: readonly FileResult[]): string {
  const suites = files.flatMap((result) => [
    verdictSuite(result),
    ...(result.scenarios ? [result.scenarios] : []),
    ...(result.run ? junitSuites(result.run) : []),
  ]);
  const seconds = files.reduce((sum, { run }) => sum + (run ? loadSeconds(run) : 0), 0);
  return renderSuites("orrery", suites, seconds);
}

function verdictSuite(result: FileResult): JunitSuite {
  const { file, verdict, reason } = result;
  const outcome = verdict === "pass" ? "passed" : "failed";
  return {
    name: file,
    cases: [{ name: "verdict", outcome, message: `${verdict}: ${truncateReason(reason)}`, text: explanation(result) }],
    seconds: 0,
    started: null,
    properties: { verdict },
  };
}
