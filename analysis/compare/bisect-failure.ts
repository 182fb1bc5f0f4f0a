import type { Summary } from "../../schema/results/summary.ts";
import { allFinished } from "../all-finished.ts";
import { type BisectResult, searchVersions } from "./bisect.ts";

/** The result of one run. `run` is null if it ended without a verdict, which counts as invalid. */
export interface VersionVerdict {
  readonly run: string | null;
  readonly verdict: Summary["verdict"];
  readonly reason: string;
}

/** The judgement of one version. */
export interface FailureStep {
  readonly version: string;
  readonly outcome: Summary["verdict"];
  readonly runs: number;
  readonly verdicts: readonly VersionVerdict[];
}

interface FailureOptions {
  /** The number of passes that make a version good. One failure makes it bad. */
  readonly runs: number;
  /** Returns the number of runs that can execute side by side. */
  readonly slots?: () => number;
  readonly onStep?: (step: FailureStep) => void;
}

/** The runs cannot support any result of a bisection. */
export class InvalidBisection extends Error {}

/**
 * Finds the first version whose run fails. Invalid runs decide nothing: they are repeated, and a version with too many of
 * them is skipped.
 *
 * @throws InvalidBisection if the first version does not pass, because any version could then be blamed
 */
export async function bisectFailure(
  versions: readonly string[],
  runVersion: (version: string) => Promise<VersionVerdict>,
  { runs, onStep, slots = () => 1 }: FailureOptions,
): Promise<BisectResult<FailureStep>> {
  const steps: FailureStep[] = [];
  const judge = async (version: string) => {
    const verdicts: VersionVerdict[] = [];
    let outcome: FailureStep["outcome"] | undefined;
    while (outcome === undefined) {
      const missing = runs - verdicts.filter(({ verdict }) => verdict === "pass").length;
      const started = Array.from({ length: Math.min(missing, slots()) }, () => runVersion(version));
      verdicts.push(...(await allFinished(started)));
      outcome = outcomeOf(verdicts, runs);
    }
    const step = { version, outcome, runs: verdicts.length, verdicts };
    steps.push(step);
    onStep?.(step);
    return outcome === "fail" ? "regression" : outcome;
  };
  const [good = ""] = versions;
  const first = await judge(good);
  if (first === "regression") throw new InvalidBisection(`${good} fails too: choose an earlier version for --good`);
  if (first === "invalid") throw new InvalidBisection(`${good}: too many invalid runs to show that it is good`);
  const versionsAtOnce = () => Math.max(1, Math.floor(slots() / runs));
  return { ...(await searchVersions(versions, judge, versionsAtOnce)), steps };
}

function outcomeOf(verdicts: readonly VersionVerdict[], runs: number): FailureStep["outcome"] | undefined {
  const count = (wanted: Summary["verdict"]) => verdicts.filter(({ verdict }) => verdict === wanted).length;
  if (count("fail") > 0) return "fail";
  if (count("pass") >= runs) return "pass";
  return count("invalid") > runs ? "invalid" : undefined;
}
