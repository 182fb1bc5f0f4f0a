import type { CheckResult, Reason, Summary } from "../../schema/summary.ts";
import type { Protocol, WholeRun } from "../measured-run.ts";
import { excessiveLosses } from "../metrics/durability.ts";
import { plural, sentence } from "../report/format.ts";
import type { RunData } from "../results/read.ts";
import { type Check, Findings } from "./check.ts";
import { clockCheck } from "./clock.ts";
import { agreementCheck, durabilityCheck, failoverCheck, historyCheck, sampleCheck } from "./data.ts";
import { busyCheck, saturationCheck } from "./driver.ts";
import { expressionsCheck } from "./expressions.ts";
import { faultsCheck } from "./faults.ts";
import { judgedCheck } from "./judged.ts";
import { linksCheck } from "./links.ts";
import { hiddenRestartsCheck, logLinesCheck } from "./logs.ts";
import { machineCheck } from "./machine.ts";
import { noiseCheck } from "./noise.ts";
import { ownMetricsCheck } from "./own-metrics.ts";
import { membersCheck, workersCheck } from "./protocol.ts";
import { reasons } from "./reasons.ts";
import { replicationCheck } from "./replication.ts";
import { warmupCheck } from "./warm-up.ts";

type Checks<Run extends Protocol> = readonly (readonly [name: keyof typeof reasons, check: Check<Run>])[];

/** Asked whenever spec and conductor's record could be read. */
export const protocolChecks: Checks<Protocol> = [
  ["workers", workersCheck],
  ["members", membersCheck],
  ["faults", faultsCheck],
  ["links", linksCheck],
];
/** Asked only when every file is whole. */
export const dataChecks: Checks<WholeRun> = [
  ["driver-saturated", saturationCheck],
  ["driver-busy", busyCheck],
  ["machine-starved", machineCheck],
  ["own-metrics", ownMetricsCheck],
  ["clock", clockCheck],
  ["events-disagree", agreementCheck],
  ["nothing-judged", judgedCheck],
  ["expressions", expressionsCheck],
  ["log-lines", logLinesCheck],
  ["hidden-restarts", hiddenRestartsCheck],
  ["too-few-operations", sampleCheck],
  ["durability-unread", durabilityCheck],
  ["history-unchecked", historyCheck],
  ["failover-unclear", failoverCheck],
  ["replication", replicationCheck],
  ["warm-up", warmupCheck],
  ["noise-floor", noiseCheck],
];

/** Asks every question that can be asked of this run. `whole` is null when results are damaged. */
export function judgeValidity(data: RunData, whole: WholeRun | null): Pick<Summary, "reasons" | "warnings" | "checks"> {
  const { spec, conductor } = data;
  const protocol = spec === null || conductor === null ? null : { spec, conductor };
  const judged = [
    completeness(data),
    ...protocolChecks.map(([name, check]) => judge(name, check, protocol)),
    ...dataChecks.map(([name, check]) => judge(name, check, whole)),
  ];
  const against = judged.flatMap((one) => one.reasons);
  const warnings = [...data.warnings, ...judged.flatMap((one) => one.warnings)];
  const checks = judged.map((one) => one.result);
  return whole !== null && isProvenWrong(whole) && !against.some(({ check }) => check === "events-disagree")
    ? { reasons: [], warnings: [...against, ...warnings], checks }
    : { reasons: against, warnings, checks };
}

/**
 * A lost write, or a history that no order explains, speaks against the network whatever else was wrong with the run,
 * unless its files contradict each other.
 */
const isProvenWrong = (run: WholeRun): boolean => excessiveLosses(run).length > 0 || (run.histories?.violated ?? 0) > 0;

interface Judged {
  readonly result: CheckResult;
  readonly reasons: Reason[];
  readonly warnings: Reason[];
}

function judge<Run extends Protocol>(name: keyof typeof reasons, check: Check<Run>, run: Run | null): Judged {
  const found = new Findings();
  const text = run === null ? null : check(run, found);
  const reasonsOf = (severity: "failure" | "warning"): Reason[] =>
    found.all
      .filter((finding) => finding.severity === severity)
      .map(({ text, fix, machine }) => ({
        check: name,
        text: sentence(text),
        fix,
        ...(machine && { machine }),
      }));
  const [failures, warnings] = [reasonsOf("failure"), reasonsOf("warning")];
  const told = [...failures, ...warnings].map((reason) => reason.text).join(" ");
  const outcome =
    text === null ? "skipped" : failures.length > 0 ? "failed" : warnings.length > 0 ? "warned" : "passed";
  const skipped =
    run === null ? "The results are not whole, so this cannot be said." : "It does not arise in this run.";
  return {
    result: { check: name, title: reasons[name].title, outcome, text: told || sentence(text ?? skipped) },
    reasons: failures,
    warnings,
  };
}

function completeness(data: RunData): Judged {
  const { damage } = data;
  return {
    result: {
      check: "results",
      title: reasons.results.title,
      outcome: damage.length === 0 ? "passed" : "failed",
      text:
        damage.length === 0
          ? `Every file of ${plural(data.workers.length, "worker")}, the conductor and the plan is there and reads whole.`
          : damage.map((reason) => reason.text).join(" "),
    },
    reasons: [...damage],
    warnings: [],
  };
}
