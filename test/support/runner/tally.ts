import { appendFileSync, existsSync, readFileSync } from "node:fs";

/** The duration of a file or suite. */
interface Timed {
  readonly name: string;
  readonly ms: number;
}

/** Results of one or more runs of vitest. */
export interface Tally {
  readonly passed: number;
  /** Name and messages of each failed test. */
  readonly failures: readonly string[];
  readonly skips: readonly { readonly name: string; readonly reason: string }[];
  /** Name and cause of each test that was retried, or whose run was repeated. */
  readonly retried: readonly string[];
  readonly files: readonly Timed[];
  readonly suites: readonly Timed[];
}

export const emptyTally: Tally = { passed: 0, failures: [], skips: [], retried: [], files: [], suites: [] };

/** Names the file in which consecutive runs of vitest collect their results. */
export const tallyVariable = "ORRERY_TEST_TALLY";

/** Prefix of the reason of a test that was skipped because the machine made its run invalid twice. */
export const busyMachine = "the machine made the run invalid twice";

const isBusy = ({ reason }: Tally["skips"][number]): boolean => reason.startsWith(busyMachine);

/** The build fails if more tests than this are skipped because of a busy machine. */
const maxBusySkips = 2;

/** Appends results to a tally file. */
export function addToTally(file: string, results: Partial<Tally>): void {
  appendFileSync(file, `${JSON.stringify({ ...emptyTally, ...results })}\n`);
}

/** Returns the sum of all results in a tally file; a file that does not exist yet has none. */
export function readTally(file: string): Tally {
  const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n") : [];
  const runs = lines.filter((line) => line !== "").map((line) => JSON.parse(line) as Tally);
  return {
    passed: runs.reduce((total, run) => total + run.passed, 0),
    failures: runs.flatMap((run) => run.failures),
    skips: runs.flatMap((run) => run.skips),
    retried: runs.flatMap((run) => run.retried),
    files: runs.flatMap((run) => run.files),
    suites: runs.flatMap((run) => run.suites),
  };
}

/**
 * Adds a failure for skips that a build must not have: more than two because of a busy machine and, if all tests are
 * required, any for another reason.
 */
export function withSkipFailures(tally: Tally, requiresAll: boolean): Tally {
  const busy = tally.skips.filter(isBusy).length;
  const other = tally.skips.length - busy;
  const failures = [...tally.failures];
  if (busy > maxBusySkips) {
    failures.push(
      `${busy} tests were skipped because ${busyMachine}; at most ${maxBusySkips} may be. Run the tests on a less busy machine.`,
    );
  }
  // The tests behind a failed hook are reported as skipped, and that failure is already counted.
  if (requiresAll && other > 0 && tally.failures.length === 0) {
    failures.push(`every test is required here, but ${other} did not run; see the list of skipped tests.`);
  }
  return { ...tally, failures };
}

/** Formats failures, skips, times and closing notes. The last line is `N passed, N failed, N skipped`. */
export function tallyText(
  { passed, failures, skips, retried, files, suites }: Tally,
  notes: readonly string[] = [],
): string {
  const table = (title: string, rows: readonly Timed[]): string[] =>
    rows.length === 0 ? [] : [title, ...rows.map(({ name, ms }) => `${(ms / 1000).toFixed(1).padStart(8)} s  ${name}`)];
  const total = { name: "total", ms: suites.reduce((sum, { ms }) => sum + ms, 0) };
  // A filter by name skips thousands of tests, so only the first ones without a busy machine as their cause are listed.
  const listed = [...skips.filter(isBusy), ...skips.filter((skip) => !isBusy(skip)).slice(0, 10)];
  const lines = [
    ...failures.map((failure) => `failed: ${failure}\n`),
    ...listed.map(({ name, reason }) => `skipped: ${name}: ${reason}`),
    ...(listed.length < skips.length ? [`skipped: ${skips.length - listed.length} more`] : []),
    ...retried.map((text) => `repeated: ${text}`),
    ...table("slowest files:", files.toSorted((one, other) => other.ms - one.ms).slice(0, 10)),
    ...table("suites:", suites.length > 1 ? [...suites, total] : suites),
    ...notes,
    `${passed} passed, ${failures.length} failed, ${skips.length} skipped`,
  ];
  return `${lines.join("\n")}\n`;
}
