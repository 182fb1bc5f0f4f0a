import { stderr } from "node:process";
import { styleText } from "node:util";
import yoctoSpinner, { type Spinner } from "yocto-spinner";
import { formatSeconds, maxListedMembers } from "../../analysis/report/format.ts";
import type { ProgressEvent, Reporter } from "../../engine/events.ts";
import { createReporter } from "../../engine/events.ts";
import { lineProgress, type Progress, type ProgressStep } from "../../toolchain/progress.ts";

/** The output of a command. Progress and messages go to standard error, and results to standard output. */
export interface Console extends Reporter {
  /** Prints the command's result: `text` by default, or `data` with `--json`. */
  result(text: string, data: unknown): void;
  readonly terminal: boolean;
}

/** Returns the colors and the width that standard output supports. `hasColors` respects NO_COLOR. */
export const terminalFormat = () => ({
  color: process.stdout.isTTY === true && process.stdout.hasColors(),
  width: process.stdout.columns ?? 100,
});

/** @param json Whether to print results as one JSON document */
export function createConsole(json: boolean): Console {
  const terminal = stderr.isTTY === true && process.env.CI === undefined;
  const display = terminal ? terminalDisplay() : logDisplay((line) => void stderr.write(`${line}\n`));
  return {
    ...createReporter((event) => showEvent(event, display)),
    terminal,
    result: (text, data) =>
      void process.stdout.write(json ? `${JSON.stringify(data, null, 2)}\n` : text === "" ? "" : `${text}\n`),
  };
}

type StatusEvent = Extract<ProgressEvent, { type: "activity" | "pods" | "load" | "slots" }>;

interface Display extends Pick<Reporter, "progress" | "info" | "warn" | "settle"> {
  status(event: StatusEvent): void;
}

function showEvent(event: ProgressEvent, display: Display): unknown {
  switch (event.type) {
    case "message":
      return display.info(event.text);
    case "warning":
      return display.warn(event.text);
    case "note":
      return display.progress.note(event.text);
    case "task-started":
      return display.progress.start(event.task, event.size);
    case "task-advanced":
      return display.progress.update(event.task, event.step);
    case "task-done":
      return display.progress.done(event.task, event.detail);
    case "task-failed":
      return display.progress.fail(event.task, event.reason);
    case "idle":
      return display.settle();
    case "run-started":
    case "verdict":
      return; // The command prints its own result.
    default:
      return display.status(event);
  }
}

/** The time between two lines of each kind in a log. */
const logIntervalsMs = { pods: 15_000, load: 5_000, slots: 20_000 };

/** Prints plain lines. A log cannot replace a status, so it gets only some of them. */
export function logDisplay(write: (line: string) => void): Display {
  const dueAtMs = { pods: 0, load: 0, slots: 0 };
  return {
    progress: lineProgress(write),
    info: write,
    warn: (text) => write(`warning: ${text}`),
    settle() {},
    status(event) {
      if (event.type === "activity") return;
      const isRare = event.type === "pods" && (event.total <= maxListedMembers || event.ready === event.total);
      if (!isRare && Date.now() < dueAtMs[event.type]) return;
      dueAtMs[event.type] = Date.now() + logIntervalsMs[event.type];
      write(event.text);
    },
  };
}

function terminalDisplay(): Display {
  const line = new StatusLine();
  const started = new Map<string, number>();
  const seconds = (task: string) => ((Date.now() - (started.get(task) ?? Date.now())) / 1000).toFixed(1);
  const running = new Map<string, ProgressStep | undefined>();
  const show = (task: string, step?: ProgressStep) => {
    running.set(task, step);
    line.show(describeTasks(running));
  };
  const end = (task: string, text: string) => {
    running.delete(task);
    line.print(text);
    if (running.size > 0) line.show(describeTasks(running));
  };
  const progress: Progress = {
    start(task) {
      started.set(task, Date.now());
      show(task);
    },
    update: show,
    done(task, detail) {
      const suffix = detail === undefined ? "" : `  ${styleText("dim", detail)}`;
      end(task, `${styleText("green", "✔")} ${task} ${styleText("dim", `${seconds(task)} s`)}${suffix}`);
    },
    fail: (task, reason) => end(task, `${styleText("red", "✖")} ${task}: ${reason}`),
    note: (message) => line.print(`${styleText("yellow", "!")} ${message}`),
  };
  return {
    progress,
    info: (text) => line.print(text),
    warn: (text) => line.print(`${styleText("yellow", "warning")} ${text}`),
    status: ({ text }) => line.show(text),
    settle: () => line.hide(),
  };
}

/** One or more terminal lines with a spinner, which are updated in place. */
class StatusLine {
  #spinner: Spinner | undefined;

  show(text: string): void {
    // Lines that have scrolled off the screen could not be replaced.
    const lines = text.split("\n").slice(0, Math.max(1, (stderr.rows || 24) - 1));
    const fitting = lines.map((line) => line.slice(0, Math.max(20, (stderr.columns ?? 80) - 4))).join("\n");
    if (this.#spinner === undefined) {
      this.#spinner = yoctoSpinner({ text: fitting, stream: stderr }).start();
    } else {
      this.#spinner.text = fitting;
    }
  }

  hide(): void {
    this.#spinner?.stop();
    this.#spinner = undefined;
  }

  print(text: string): void {
    this.hide();
    stderr.write(`${text}\n`);
  }
}

/**
 * Formats the running tasks as one line. A single task shows its full progress; several tasks show only their remaining
 * times.
 */
export function describeTasks(tasks: ReadonlyMap<string, ProgressStep | undefined>): string {
  const describe = ([task, step]: [string, ProgressStep | undefined]) => {
    if (step === undefined) return task;
    if (tasks.size === 1) return `${task}  ${describeStep(step)}`;
    return step.etaMs === undefined ? task : `${task} ${formatSeconds(step.etaMs / 1000)}`;
  };
  return [...tasks].map(describe).join("  ·  ");
}

function describeStep(step: ProgressStep): string {
  const unit = (count: number) =>
    step.unit === "bytes"
      ? `${(count / 1e6).toFixed(1)} MB`
      : step.unit === undefined
        ? `${count}`
        : `${count} ${step.unit}`;
  const amount = step.total === undefined ? unit(step.done) : `${unit(step.done)} of ${unit(step.total)}`;
  const left = step.etaMs === undefined ? "" : `, ${formatSeconds(step.etaMs / 1000)} left`;
  const detail = step.detail === undefined ? "" : `  ${step.detail}`;
  return `${amount}${left}${detail}`;
}
