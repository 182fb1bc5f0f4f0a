import type { Reason } from "../../schema/results/summary.ts";
import type { Protocol } from "../measured-run.ts";

/** Something a check found. A failure makes the run invalid; a warning does not. */
export type Finding = Omit<Reason, "check"> & { readonly check?: string; readonly severity: "failure" | "warning" };

/** Takes what a check finds. */
export class Findings {
  readonly all: Finding[] = [];

  /** @param about `machine`: the machine or the drivers on it were too slow */
  add(severity: Finding["severity"], text: string, fix: string, about?: "machine"): void {
    this.all.push({ severity, text, fix, ...(about && { machine: true }) });
  }

  failure(text: string, fix: string, about?: "machine"): void {
    this.add("failure", text, fix, about);
  }

  warning(text: string, fix: string, about?: "machine"): void {
    this.add("warning", text, fix, about);
  }
}

/**
 * One question asked of a run before its numbers are believed.
 *
 * @returns The measured figures, for the report: the reason why all is well where nothing was found. Null when the question
 *   does not arise.
 */
export type Check<Run extends Protocol> = (run: Run, found: Findings) => string | null;
