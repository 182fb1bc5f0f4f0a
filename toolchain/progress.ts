/** The unit of `total` and `done`. */
export type ProgressUnit = "bytes" | "packages" | "modules";

/**
 * Receives progress reports from long-running tasks, for display by the CLI. Every started task ends with exactly one
 * call to `done` or `fail`. Tasks are identified by name, for example `build kubernetes`.
 */
export interface Progress {
  start(task: string, size?: ProgressSize): void;
  update(task: string, step: ProgressStep): void;
  done(task: string, detail?: string): void;
  fail(task: string, reason: string): void;
  /** Reports an informational message, for example that a corrupt file is being recreated. */
  note(message: string): void;
}

/** The progress reporter and abort signal for a long-running operation. */
export interface WorkOptions {
  readonly progress?: Progress | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The total amount of work, if known. */
export interface ProgressSize {
  readonly total?: number | undefined;
  readonly unit?: ProgressUnit | undefined;
}

/** A progress update for a task. */
export interface ProgressStep extends ProgressSize {
  readonly done: number;
  /**
   * The estimated remaining time in milliseconds, based on the speed so far. It is absent until there is enough data.
   */
  readonly etaMs?: number | undefined;
  /** The current item, for example the package being compiled. */
  readonly detail?: string;
}

/** A reporter that discards all progress. */
export const silentProgress: Progress = {
  start() {},
  update() {},
  done() {},
  fail() {},
  note() {},
};

/**
 * Runs a task and reports its start and outcome. Only the first line of an error is reported, because the error is also
 * rethrown.
 *
 * @param detail Returns extra text for the completion report
 */
export async function runTask<Result>(
  progress: Progress,
  task: string,
  work: () => Promise<Result>,
  { detail, ...size }: ProgressSize & { readonly detail?: (result: Result) => string } = {},
): Promise<Result> {
  progress.start(task, size);
  try {
    const result = await work();
    progress.done(task, detail?.(result));
    return result;
  } catch (error) {
    progress.fail(task, (error as Error).message.split(/:?\n/)[0] ?? "");
    throw error;
  }
}

/**
 * Returns a plain-text reporter for logs and CI. It writes one line per event, and at most one update per task every
 * ten seconds.
 */
export function lineProgress(write: (line: string) => void): Progress {
  const last = new Map<string, number>();
  return {
    start(task, size) {
      last.set(task, Date.now());
      write(`${task}: started${size?.total === undefined ? "" : ` (${formatAmount(size.total, size.unit)})`}`);
    },
    update(task, step) {
      if (Date.now() - (last.get(task) ?? 0) < 10_000) return;
      last.set(task, Date.now());
      // A count without a unit or a total means nothing to the reader, so the line names the current step instead.
      if (step.detail !== undefined && step.unit === undefined && step.total === undefined)
        return write(`${task}: ${step.detail}`);
      const total = step.total === undefined ? "" : ` of ${formatAmount(step.total, step.unit)}`;
      const left = step.etaMs === undefined ? "" : `, about ${Math.ceil(step.etaMs / 1000)} s left`;
      write(`${task}: ${formatAmount(step.done, step.unit)}${total}${left}`);
    },
    done: (task, detail) => write(`${task}: done${detail === undefined ? "" : ` (${detail})`}`),
    fail: (task, reason) => write(`${task}: failed: ${reason}`),
    note: (message) => write(message),
  };
}

/**
 * Returns a function that estimates the remaining milliseconds from the progress since the start. The function returns
 * `undefined` during the first second and until there is progress.
 *
 * @param offset The work completed before the start, for example the bytes of a resumed download
 */
export function startEta(offset = 0, startedAt = Date.now()) {
  return (done: number, total: number, now = Date.now()): number | undefined => {
    const elapsed = now - startedAt;
    const moved = done - offset;
    return elapsed < 1000 || moved <= 0 ? undefined : Math.max(0, ((total - done) * elapsed) / moved);
  };
}

function formatAmount(count: number, unit: ProgressUnit | undefined): string {
  if (unit === "bytes") return `${(count / 1e6).toFixed(1)} MB`;
  return unit === undefined ? String(count) : `${count} ${unit}`;
}
