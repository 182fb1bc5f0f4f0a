/** The progress that the engine reports. The caller decides whether and how to display it. */

import type { Progress, ProgressSize, ProgressStep } from "../toolchain/progress.ts";
import type { RunOutcome } from "./run/judge/judge.ts";

export type ProgressEvent =
  /** A line that is worth keeping. A `note` concerns the installation of a tool or an image. */
  | { readonly type: "message" | "warning" | "note"; readonly text: string }
  /** What the engine is doing now. It replaces the previous activity. */
  | { readonly type: "activity"; readonly text: string }
  /** The last activity has ended. */
  | { readonly type: "idle" }
  /** The number of ready pods has changed during a deployment. */
  | { readonly type: "pods"; readonly text: string; readonly ready: number; readonly total: number }
  /** A single run has its ID and its journal, or its verdict. */
  | { readonly type: "run-started"; readonly run: string }
  | { readonly type: "verdict"; readonly outcome: RunOutcome }
  /** The state of a run, about twice per second. */
  | { readonly type: "load"; readonly text: string; readonly run: string }
  /** The state of all slots of a study, with one line for each. */
  | { readonly type: "slots"; readonly text: string }
  /** A task is a download, a build or the start of a cluster. */
  | { readonly type: "task-started"; readonly task: string; readonly size: ProgressSize | undefined }
  | { readonly type: "task-advanced"; readonly task: string; readonly step: ProgressStep }
  | { readonly type: "task-done"; readonly task: string; readonly detail: string | undefined }
  | { readonly type: "task-failed"; readonly task: string; readonly reason: string };

/** Emits events. The other members are short forms of `emit`. */
export interface Reporter {
  emit(event: ProgressEvent): void;
  info(text: string): void;
  warn(text: string): void;
  live(text: string): void;
  settle(): void;
  readonly progress: Progress;
}

export function createReporter(emit: (event: ProgressEvent) => void): Reporter {
  return {
    emit,
    info: (text) => emit({ type: "message", text }),
    warn: (text) => emit({ type: "warning", text }),
    live: (text) => emit({ type: "activity", text }),
    settle: () => emit({ type: "idle" }),
    progress: {
      start: (task, size) => emit({ type: "task-started", task, size }),
      update: (task, step) => emit({ type: "task-advanced", task, step }),
      done: (task, detail) => emit({ type: "task-done", task, detail }),
      fail: (task, reason) => emit({ type: "task-failed", task, reason }),
      note: (text) => emit({ type: "note", text }),
    },
  };
}
