/** Unit of `total` and `done`. */
export type ProgressUnit = "bytes" | "packages" | "modules";

/**
 * Receives reports of long work. The command line draws it; a task that has been started ends in `done` or `fail`,
 * exactly once. Tasks are told apart by their name, for example `build kubernetes`.
 */
export interface Progress {
  start(task: string, size?: ProgressSize): void;
  update(task: string, step: ProgressStep): void;
  done(task: string, detail?: string): void;
  fail(task: string, reason: string): void;
  /** Something the user should know that is no failure, for example a corrupt file that is made again. */
  note(message: string): void;
}

/** Progress reports of long work, and a signal to end it early. */
export interface WorkOptions {
  readonly progress?: Progress | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Amount of work, where it is known. */
export interface ProgressSize {
  readonly total?: number | undefined;
  readonly unit?: ProgressUnit | undefined;
}

/** Progress of a task. */
export interface ProgressStep extends ProgressSize {
  readonly done: number;
  /** Milliseconds until the end, estimated from the speed so far; absent until there is something to go by. */
  readonly etaMs?: number | undefined;
  /** The item being worked on, for example the package that compiles. */
  readonly detail?: string;
}

/** Reports nothing. */
export const silentProgress: Progress = {
  start() {},
  update() {},
  done() {},
  fail() {},
  note() {},
};

/**
 * Does the work of a task and reports how it ends; of an error the first line, since whoever catches it has the rest.
 *
 * @param detail What to add to the report of its end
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

/** One plain line per event and at most one per ten seconds of the same task: for logs and CI. */
export function lineProgress(write: (line: string) => void): Progress {
  const last = new Map<string, number>();
  return {
    start(task, size) {
      last.set(task, Date.now());
      write(`${task}: started${size?.total === undefined ? "" : ` (${amount(size.total, size.unit)})`}`);
    },
    update(task, step) {
      if (Date.now() - (last.get(task) ?? 0) < 10_000) return;
      last.set(task, Date.now());
      const total = step.total === undefined ? "" : ` of ${amount(step.total, step.unit)}`;
      const left = step.etaMs === undefined ? "" : `, about ${Math.ceil(step.etaMs / 1000)} s left`;
      write(`${task}: ${amount(step.done, step.unit)}${total}${left}`);
    },
    done: (task, detail) => write(`${task}: done${detail === undefined ? "" : ` (${detail})`}`),
    fail: (task, reason) => write(`${task}: failed: ${reason}`),
    note: (message) => write(message),
  };
}

/**
 * Starts a clock that estimates the milliseconds left by the work done since; `undefined` in the first second and when nothing
 * has moved.
 *
 * @param offset Work that was there before the clock started, for example bytes of a resumed download
 */
export function startEta(offset = 0, startedAt = Date.now()) {
  return (done: number, total: number, now = Date.now()): number | undefined => {
    const elapsed = now - startedAt;
    const moved = done - offset;
    return elapsed < 1000 || moved <= 0 ? undefined : Math.max(0, ((total - done) * elapsed) / moved);
  };
}

function amount(count: number, unit: ProgressUnit | undefined): string {
  if (unit === "bytes") return `${(count / 1e6).toFixed(1)} MB`;
  return unit === undefined ? String(count) : `${count} ${unit}`;
}
