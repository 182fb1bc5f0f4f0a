import type { RunExecution } from "../measured-run.ts";
import type { ValidityFailure } from "../verdict.ts";

/** A problem that a validity check found. A failure makes the run invalid; a warning does not. */
export type CheckFinding = Omit<ValidityFailure, "check"> & {
  readonly check?: string;
  readonly severity: "failure" | "warning";
};

/** Collects the findings of a validity check. */
export class CheckFindings {
  readonly all: CheckFinding[] = [];

  /** @param about `machine` if the cause is that the machine or the drivers on it were too slow, or an outage of the cluster */
  add(severity: CheckFinding["severity"], text: string, fix: string, about?: "machine"): void {
    this.all.push({ severity, text, fix, ...(about && { machine: true }) });
  }

  failure(text: string, fix: string, about?: "machine"): void {
    this.add("failure", text, fix, about);
  }

  /** Adds a failure that does not hide a missed objective. See {@link ValidityFailure.missesEvent}. */
  missingEvent(text: string, fix: string): void {
    this.all.push({ severity: "failure", text, fix, missesEvent: true });
  }

  warning(text: string, fix: string, about?: "machine"): void {
    this.add("warning", text, fix, about);
  }
}

/**
 * A validity check, which verifies one precondition for trusting the measurements of a run.
 *
 * @returns A summary of the measured values, which the report shows if there are no findings. Null if the check does
 * not apply.
 */
export type ValidityCheck<Run extends RunExecution> = (run: Run, found: CheckFindings) => string | null;
