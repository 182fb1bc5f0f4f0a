import { existsSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { logFile } from "../../schema/logs/log-format.ts";
import type { CaptureRecord } from "../../schema/results/diagnostics.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { type Anchor, anchorsOf, defaultWindowMs } from "../timeline/anchors.ts";

export const missingLogsFix =
  "Logs are kept unless the experiment sets observe: {logs: false} or Orrery may not read them. Older versions kept them only on request.";

const shellWord = (text: string): string => (/^[\w./:-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

/** Returns the command that prints the timeline around an anchor, from the last start of the anchor's pod on. */
export function logsCommand(run: string, { name, pod, atMs, startMs = atMs }: Anchor, results = "results"): string {
  const period =
    startMs < atMs - defaultWindowMs
      ? ["--from", `${Math.floor(startMs / 1000)}s`, "--to", `${Math.ceil((atMs + defaultWindowMs) / 1000)}s`]
      : ["--around", name];
  const member = pod === undefined ? [] : ["--member", pod];
  const folder = results === "results" ? [] : ["--results", results];
  return ["orrery", "logs", run, ...period, ...member, ...folder].map(shellWord).join(" ");
}

/** Returns the lines that end a verdict other than pass in the terminal. Paths are valid in `workingFolder`. */
export function nextSteps(summary: Summary, runFolder: string, workingFolder: string): string[] {
  if (summary.verdict === "pass") return [];
  const folder = resolve(runFolder);
  const shorten = (path: string): string => {
    const inside = relative(workingFolder, path) || ".";
    return inside.startsWith("..") ? path : inside;
  };
  const [anchor] = anchorsOf(summary);
  const run = `${basename(dirname(folder))}/${basename(folder)}`;
  const command = anchor && logsCommand(run, anchor, shorten(dirname(dirname(folder))));
  const captures = join(folder, "captures");
  return [
    ...(command === undefined ? [] : [`Logs: ${existsSync(join(folder, logFile)) ? command : "none were kept"}`]),
    ...(existsSync(captures) ? [`Captures: ${shorten(captures)}`] : []),
  ];
}

/** Returns the relative URL of a capture, unless a browser would open the file as a page and run a member's scripts. */
export const captureLink = ({ file }: CaptureRecord): string | undefined =>
  file === undefined || /\.(\w?html?|xht|mht|svgz?|xml|xslt?)$/.test(file) ? undefined : file;
