import { plural } from "../../../analysis/report/format.ts";
import type { Reporter } from "../../events.ts";
import { createReporter } from "../../events.ts";

const refreshMs = 500;
const maxLabelLength = 32;

/**
 * Shows one line for each slot, below a line with the pace of the runs. While a command has used only one slot, that slot
 * prints as a single run does.
 */
export class SlotProgress {
  readonly #reporter: Reporter;
  readonly #slots = new Map<number, { label: string; status: string }>();
  readonly #startedMs = Date.now();
  #finishedRuns = 0;
  #timer: NodeJS.Timeout | undefined;
  /** Describes the remaining time, if the command can estimate it. */
  outlook: (() => string) | undefined;

  constructor(reporter: Reporter) {
    this.#reporter = reporter;
  }

  /** Names what a slot does from now on. */
  begin(slot: number, label: string): void {
    const fitting = label.length > maxLabelLength ? `${label.slice(0, maxLabelLength - 1)}…` : label;
    this.#slots.set(slot, { label: fitting.replaceAll("\n", " "), status: "" });
    if (slot === 1 || this.#timer !== undefined) return;
    this.#timer = setInterval(() => this.#reporter.emit({ type: "slots", text: this.#text() }), refreshMs).unref();
  }

  finishRun(slot: number): void {
    this.#finishedRuns += 1;
    this.begin(slot, "idle");
    if (this.#timer === undefined && this.#finishedRuns > 1) this.#reporter.info(this.#pace);
  }

  remove(slot: number): void {
    this.#slots.delete(slot);
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#reporter.settle();
  }

  /** Returns a text such as `7 runs finished, 190 an hour`. */
  get #pace(): string {
    const perHour = Math.round((this.#finishedRuns * 3_600_000) / Math.max(1, Date.now() - this.#startedMs));
    return `${plural(this.#finishedRuns, "run")} finished${perHour > 0 ? `, ${perHour} an hour` : ""}`;
  }

  /** Returns the reporter for the stages of a slot's runs. */
  reporterOf(slot: number): Reporter {
    return createReporter((event) => {
      const line = this.#slots.get(slot);
      if (this.#timer === undefined || event.type === "note") this.#reporter.emit(event);
      else if (event.type === "warning") this.#reporter.warn(`slot ${slot}: ${event.text}`);
      else if ("text" in event && line !== undefined) line.status = event.text.split("\n")[0] ?? "";
      else if (event.type !== "idle") this.#reporter.emit(event);
    });
  }

  #text(): string {
    const slots = [...this.#slots].sort(([one], [other]) => one - other);
    const digits = String(slots.at(-1)?.[0]).length;
    const width = Math.max(...slots.map(([, { label }]) => label.length));
    const lines = slots.map(([slot, { label, status }]) =>
      `  slot ${String(slot).padStart(digits)}  ${label.padEnd(width)}  ${status}`.trimEnd(),
    );
    return [this.outlook === undefined ? this.#pace : `${this.#pace} · ${this.outlook()}`, ...lines].join("\n");
  }
}
