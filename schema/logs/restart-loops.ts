/**
 * If a shell loop or a supervisor restarts a crashed program, the container keeps running and Kubernetes counts no
 * restart.
 */
import type { ValidationFinding } from "../advice/fixes.ts";

export const hiddenRestartsRule =
  "it seems to restart a program inside the container. Kubernetes does not see such a crash, so `restarts` does not count it.";
export const hiddenRestartsFix =
  "Run the program in the foreground, with `exec` in a script, or write a log line when it exits and judge that with a `log` objective.";

/** An endless shell loop with its body, or a loop that repeats the program in its condition. */
const loops =
  /\b(?:while\s+(?:true|:|\[ 1 \]|sleep [\d.]+)|(?:until|while\s+!)\s([^;\n]{1,500}))\s*[;\n]\s*do\b([\s\S]{0,2000}?)\bdone\b(.{0,200}\n?\s*\S?)/g;
const supervisors = /(?:^|[\s/])(?:supervisord|runsv|runsvdir|s6-svscan|pm2-runtime|nodemon|monit)(?:\s|$)/;
/** A loop body that only waits or prints. */
const idle = /^(?:\s|;|(?:sleep|echo|printf|date|wait|true|:)(?![\w-])[^;\n]*(?=[;\n]))*$/;

function restartsProgram(script: string): boolean {
  const hasLoop = [...script.matchAll(loops)].some(([, condition, body = "", after = ""]) =>
    // A loop only waits for something if it has a `break`, or if it has a condition and other commands follow it.
    condition === undefined ? !idle.test(body) && !/\bbreak\b/.test(body) : /^[\s;]*$/.test(after),
  );
  return hasLoop || supervisors.test(script);
}

/** Warns about each command line or script that restarts a program. */
export const restartLoopWarnings = (
  scripts: readonly (Pick<ValidationFinding, "path" | "segments"> & { readonly text: string })[],
): ValidationFinding[] =>
  scripts.flatMap(({ text, ...place }) =>
    restartsProgram(text) ? { ...place, rule: hiddenRestartsRule, fix: hiddenRestartsFix } : [],
  );

/** The lines with which dash, ash, bash, supervisord and PM2 report that a child process crashed. */
export const crashReport = new RegExp(
  [
    String.raw`^(\S+: line \d+: +\d+ )?(Segmentation fault|Aborted|Bus error|Illegal instruction|Floating point exception|Killed)( \(core dumped\)|$|  )`,
    String.raw`exited: \S+ \(.*; not expected\)`,
    String.raw`App \[.*\] exited with code \[[1-9]`,
  ].join("|"),
);
