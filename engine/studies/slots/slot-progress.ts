import { plural } from "../../../analysis/report/format.ts";
import type { Console } from "../../../cli/terminal/console.ts";

/** The time between two displays of all slots, on a terminal and in a log. */
const refreshMs = { terminal: 500, log: 20_000 };
const maxLabelLength = 32;

/**
 * Shows one line for each slot, below a line with the pace of the runs. While a command has used only one slot, that slot
 * prints as a single run does.
 */
export class SlotProgress {
  readonly #console: Console;
  readonly #slots = new Map<number, { label: string; status: string }>();
  readonly #startedMs = Date.now();
  #finishedRuns = 0;
  #timer: NodeJS.Timeout | undefined;
  /** Describes the remaining time, if the command can estimate it. */
  outlook: (() => string) | undefined;

  constructor(console: Console) {
    this.#console = console;
  }

  /** Names what a slot does from now on. */
  begin(slot: number, label: string): void {
    const fitting = label.length > maxLabelLength ? `${label.slice(0, maxLabelLength - 1)}…` : label;
    this.#slots.set(slot, { label: fitting.replaceAll("\n", " "), status: "" });
    if (slot === 1 || this.#timer !== undefined) return;
    const { terminal, live, info } = this.#console;
    const show = () => (terminal ? live : info)(this.#text());
    this.#timer = setInterval(show, terminal ? refreshMs.terminal : refreshMs.log).unref();
  }

  finishRun(slot: number): void {
    this.#finishedRuns += 1;
    this.begin(slot, "idle");
    if (this.#timer === undefined && this.#finishedRuns > 1) this.#console.info(this.#pace);
  }

  remove(slot: number): void {
    this.#slots.delete(slot);
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#console.settle();
  }

  /** Returns a text such as `7 runs finished, 190 an hour`. */
  get #pace(): string {
    const perHour = Math.round((this.#finishedRuns * 3_600_000) / Math.max(1, Date.now() - this.#startedMs));
    return `${plural(this.#finishedRuns, "run")} finished${perHour > 0 ? `, ${perHour} an hour` : ""}`;
  }

  /** Returns the console for the stages of a slot's runs. */
  consoleOf(slot: number): Console {
    const console = this.#console;
    const isAlone = () => this.#timer === undefined;
    const setStatus = (text: string): void => {
      const line = this.#slots.get(slot);
      if (line !== undefined) line.status = text.split("\n")[0] ?? "";
    };
    return {
      ...console,
      info: (text) => (isAlone() ? console.info(text) : setStatus(text)),
      live: (text) => (isAlone() ? console.live(text) : setStatus(text)),
      warn: (text) => console.warn(isAlone() ? text : `slot ${slot}: ${text}`),
      settle: () => (isAlone() ? console.settle() : undefined),
    };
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
