import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { LogLine } from "../../../schema/logs/log-format.ts";
import type { PodRecord } from "../../../schema/network/member-pods.ts";
import { type Diagnostics, diagnosticsFile, diagnosticsVersion } from "../../../schema/results/diagnostics.ts";
import { analyseSimulatedRun, shortRun } from "./analysed-run.ts";
import { podRecord } from "./conductor-results.ts";
import { startAtMs } from "./operation-results.ts";
import type { RunOptions } from "./results.ts";

export const measureFromMs = startAtMs + (shortRun.warmupMs ?? 0);

/** The times of lines and exits are milliseconds into the measure phase. */
export const lineAt = (ms: number, text: string, pod = "kv-1"): LogLine => ({
  atMs: measureFromMs + ms,
  pod,
  container: "kv",
  text,
});
export const exitAt = (ms: number, exitCode = 2, reason = "Error") => ({
  container: "kv",
  atMs: measureFromMs + ms,
  exitCode,
  reason,
});

export const captureFile = "captures/end/kv-1/stacks.txt";
const capture = { occasion: "end", atMs: measureFromMs + 12_000, pod: "kv-1" } as const;
const diagnostics: Diagnostics = {
  schema: diagnosticsVersion,
  omittedLines: [{ pod: "kv-2", container: "kv", fromMs: measureFromMs, toMs: measureFromMs + 6_000, lines: 70 }],
  captures: [
    { ...capture, item: "stacks", file: captureFile, bytes: 15 },
    { ...capture, item: "peers", bytes: 0, problem: "HTTP 500: <b>no</b>" },
  ],
};

/** Analyses a short run in which kv-1 exits. The run has logs, omitted lines, a capture and a failed capture. */
export const analyseCrashedRun = (ends: PodRecord["ends"], lines: readonly LogLine[], options: RunOptions = {}) =>
  analyseSimulatedRun(
    {
      ...options,
      editConductor: (conductor) => {
        const pods = [podRecord("kv-0"), podRecord("kv-1", { ends }), podRecord("kv-2")];
        const edited = { ...conductor, logs: {}, members: { pods } };
        return options.editConductor?.(edited) ?? edited;
      },
    },
    async (folder) => {
      await writeFile(join(folder, "logs.jsonl"), lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
      await writeFile(join(folder, diagnosticsFile), JSON.stringify(diagnostics));
      await mkdir(join(folder, captureFile, ".."), { recursive: true });
      await writeFile(join(folder, captureFile), "<h1>stacks</h1>");
    },
  );
