/** Finds the line of a log that most likely explains why its program exited. */
import { visibleText } from "./line-matcher.ts";

/** The kinds of lines, from the least to the most conclusive. A `panic` is a runtime's report of an unhandled error. */
const severities = ["other", "error", "fatal", "panic"] as const;
type Severity = (typeof severities)[number];

export interface ErrorLine {
  readonly atMs: number;
  readonly text: string;
  readonly severity: Severity;
}

const panicPatterns = [
  // Go
  /^(panic|fatal error): |^SIG(SEGV|BUS|ABRT|ILL|FPE): /,
  // Rust
  /\b[Tt]hread '[^']*'( \(\d+\))? (panicked at|has overflowed its stack)|^memory allocation of \d+ bytes failed/,
  // The JVM and .NET
  /^Exception in thread "|^(Terminating due to )?java\.lang\.OutOfMemoryError|^# +SIG[A-Z]+ \(|^Unhandled exception\. /,
  // Node.js and Python
  /^FATAL ERROR: |^Fatal Python error: /,
  // C and C++
  /\bAssertion (.* )?failed|^terminate called |^\*\*\* .* \*\*\*: terminated|\bERROR: \w+Sanitizer/,
  /^(double free or corruption|(free|malloc|realloc)\(\): )|^Segmentation fault/,
];
const fatalPatterns = [
  /^(panic|fatal)\b[^(]/i,
  /\b(FATAL|FTL|CRIT|CRITICAL|PANIC)\b/,
  /\b(level|lvl|severity)"?[=:] ?"?(fatal|crit|panic)/i,
];
/** An exception, or the last message of a command, such as `TypeError: x is not a function` or `Error: wrong version`. */
const exceptionPattern = /^([\w$]+\.)*\w*(Error|Exception)( \[\w+\])?: /;
const errorPattern = /error|\berr\b|\bcrit\b/i;
const stackFramePattern = /^\s+at /;
/** Rust and C++ print the message on the line after this one. */
const continuedPattern = /panicked at \S+:$|^terminate called after throwing/;
const pythonTraceback = "Traceback (most recent call last):";
/** Node.js ends the report of an uncaught exception with its version. */
const nodeTrailerPattern = /^Node\.js v\d+\.\d+\.\d+$/;

const maxExaminedLength = 1_000;
const maxErrorLength = 300;
/** A panic often causes others, so the first one within this time is the cause. */
const cascadeMs = 1_000;
/** A program that reports a fatal error this long after a panic has survived the panic. */
const survivedMs = 5_000;
/** A program that still logs this long after an error did not exit because of it. */
const maxShutdownMs = 30_000;

/** Returns true if a line states why a program ends. Other lines merely precede its exit. */
export const isConclusive = ({ severity }: ErrorLine): boolean => severity === "panic" || severity === "fatal";

function severityOf(text: string): Severity {
  if (panicPatterns.some((pattern) => pattern.test(text))) return "panic";
  if (exceptionPattern.test(text) || fatalPatterns.some((pattern) => pattern.test(text))) return "fatal";
  return errorPattern.test(text) && !stackFramePattern.test(text) ? "error" : "other";
}

function supersedes(line: ErrorLine, best: ErrorLine): boolean {
  if (best.severity !== "panic") return severities.indexOf(line.severity) >= severities.indexOf(best.severity);
  return isConclusive(line) && line.atMs - best.atMs > (line.severity === "panic" ? cascadeMs : survivedMs);
}

/** Receives the lines of one container in order, and keeps only the best one, so a stack dump may have any length. */
export class ErrorLineFinder {
  #best: ErrorLine | undefined;
  #isInTraceback = false;
  #isContinued = false;

  get line(): ErrorLine | undefined {
    return this.#best && { ...this.#best, text: this.#best.text.trim().slice(0, maxErrorLength) };
  }

  add(atMs: number, raw: string): void {
    const text = visibleText(raw.slice(0, maxExaminedLength)).trimEnd();
    if (text === "") return;
    if (this.#best !== undefined && atMs - this.#best.atMs > maxShutdownMs) this.#best = undefined;
    const best = this.#best;
    if (best !== undefined && this.#isContinued) {
      this.#best = { ...best, text: `${best.text} ${text.trim()}` };
      this.#isContinued = false;
    } else if (text === pythonTraceback) {
      this.#isInTraceback = true;
    } else if (this.#isInTraceback && !text.startsWith(" ")) {
      this.#best = { atMs, text, severity: "panic" };
      this.#isInTraceback = false;
    } else if (best !== undefined && nodeTrailerPattern.test(text)) {
      if (isConclusive(best)) this.#best = { ...best, severity: "panic" };
    } else {
      const line = { atMs, text, severity: severityOf(text) };
      if (best !== undefined && !supersedes(line, best)) return;
      this.#best = line;
      this.#isContinued = continuedPattern.test(text);
    }
  }
}
