import { createReadStream } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { messageOf } from "../../schema/errors.ts";
import { withTimeLimit } from "../../schema/expressions/regex.ts";
import { otherInterpretations, type PatternInterpretation } from "../../schema/expressions/regex-dialects.ts";
import { lineMatcher, visibleText } from "../../schema/logs/line-matcher.ts";
import { type LogLine, logFile, logLineSchema } from "../../schema/logs/log-format.ts";

export type LogSource = Pick<LogLine, "pod" | "container">;

/** The lines that a pattern matches. */
export interface MatchingLines {
  readonly log: string;
  readonly count: number;
  /** The first matching lines, with their visible text. */
  readonly first: readonly LogLine[];
  /** The reason why some lines could not be matched. If it is set, the count is unreliable. */
  readonly problem?: string | undefined;
  /**
   * The counts that the pattern would have in other regular expression dialects. They are complete only if `count` is
   * 0.
   */
  readonly otherReadings: readonly (PatternInterpretation & { readonly count: number })[];
}

/** The maximum number of example lines per objective. */
const maxExampleLines = 10;
const batchLines = 1_000;
/** The time limits for matching a pattern against one batch of lines, and against all lines of a run. */
const defaultLimits = { batchMs: 10_000, totalMs: 60_000 };

/**
 * Yields the member log lines of a run, in the order in which they were received.
 *
 * @throws Error if the file is missing or damaged
 */
export async function* readLogLines(folder: string): AsyncGenerator<LogLine> {
  const input = createReadStream(join(folder, logFile), "utf8");
  const opened = new Promise((resolve, reject) => input.once("open", resolve).once("error", reject));
  await opened; // Wait for the file to open, because readline does not report a missing file.
  for await (const line of createInterface({ input })) yield logLineSchema.parse(JSON.parse(line));
}

/**
 * Returns a function that names the source of a line: its pod, and its container if that pod has several.
 *
 * @param sources The lines to name, and any other known containers
 */
export function sourceNames(sources: readonly LogSource[]): (line: LogSource) => string {
  const containers = new Map<string, Set<string>>();
  for (const { pod, container } of sources) containers.set(pod, (containers.get(pod) ?? new Set()).add(container));
  return ({ pod, container }) => ((containers.get(pod)?.size ?? 0) > 1 ? `${pod}/${container}` : pod);
}

/** Counts the lines that one pattern matches, within its time limits. */
class PatternCounter {
  count = 0;
  readonly first: LogLine[] = [];
  problem: string | undefined;
  readonly #matches: (line: LogLine) => boolean;
  readonly #batchMs: number;
  #remainingMs: number;

  constructor(pattern: string | RegExp, { batchMs, totalMs }: typeof defaultLimits) {
    const matches = lineMatcher(pattern);
    this.#matches = ({ text, originalMatches }) =>
      originalMatches !== undefined && Object.hasOwn(originalMatches, String(pattern))
        ? originalMatches[String(pattern)] === true
        : matches(text);
    this.#batchMs = batchMs;
    this.#remainingMs = totalMs;
  }

  add(lines: readonly LogLine[]): void {
    if (this.problem !== undefined) return;
    const startMs = performance.now();
    try {
      const limitMs = Math.min(this.#batchMs, this.#remainingMs);
      const found = withTimeLimit(limitMs, () => lines.filter(this.#matches));
      this.count += found.length;
      this.first.push(...found.slice(0, maxExampleLines - this.first.length));
    } catch (error) {
      this.problem = messageOf(error);
    }
    this.#remainingMs -= performance.now() - startMs;
  }
}

/** Counts the lines that each pattern matches. */
export async function countMatchingLines(
  folder: string,
  patterns: readonly (string | RegExp)[],
  limits = defaultLimits,
  isJudged: (line: LogLine) => boolean = () => true,
): Promise<MatchingLines[]> {
  const counters = patterns.map((log) => ({
    log: String(log),
    own: new PatternCounter(log, limits),
    others: (typeof log === "string" ? otherInterpretations(log) : []).map((reading) => ({
      reading,
      counter: new PatternCounter(reading.spelling, limits),
    })),
  }));
  const batch: LogLine[] = [];
  const count = (lines: readonly LogLine[]) => {
    for (const { own, others } of counters) {
      own.add(lines);
      if (own.count === 0) for (const { counter } of others) counter.add(lines);
    }
  };
  for await (const line of readLogLines(folder))
    if (isJudged(line) && batch.push(line) === batchLines) count(batch.splice(0));
  count(batch);
  return counters.map(({ log, own, others }) => ({
    log,
    count: own.count,
    first: own.first.map((line) => ({ ...line, text: visibleText(line.text) })).sort((a, b) => a.atMs - b.atMs),
    problem:
      own.problem ?? (own.count === 0 ? others.find(({ counter }) => counter.problem)?.counter.problem : undefined),
    otherReadings: others.map(({ reading, counter }) => ({ ...reading, count: counter.count })),
  }));
}
