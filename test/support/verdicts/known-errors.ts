/**
 * The kinds of wrong verdicts that the current rules are known to give. Each is an expected failure: a test requires
 * that its example in test/fixtures/known-errors is still wrong, so a kind must be removed once it is fixed.
 */
import { isRight, type JudgedCase } from "./cases.ts";
import { addedDepth, backOffMs, syncTimeMs } from "./pace.ts";
import type { Subject } from "./scenarios.ts";
import { loadFromMs, type Timeline, timelineOf } from "./timeline.ts";

export interface KnownError {
  readonly name: string;
  readonly description: string;
  /** The verdict that such a case gets instead of the right one. */
  readonly verdict: JudgedCase["verdict"];
  matches(judged: JudgedCase & Timeline): boolean;
}

const mentions = (reasons: readonly string[], pattern: RegExp): boolean => reasons.some((one) => pattern.test(one));

const hasDamageOf =
  (...subjects: Subject[]) =>
  ({ damage }: Timeline): boolean =>
    damage !== null && subjects.includes(damage.subject);

/** The first kind that matches a case applies. */
export const knownErrors: readonly KnownError[] = [
  {
    name: "long-outage",
    description: "A chain never resumes after a fault that ends with the load.",
    verdict: "pass",
    matches: ({ damage, states, outages, loadToMs }) =>
      damage?.subject === "progress" &&
      damage.pattern === "permanent" &&
      states.recovery === "not-checked" &&
      outages.some(({ runsAtMs }) => runsAtMs >= loadToMs),
  },
  {
    name: "stutter",
    description: "A chain halts again and again.",
    verdict: "pass",
    matches: ({ damage, states }) =>
      damage?.subject === "progress" && damage.pattern !== "permanent" && states.recovery === "held",
  },
  {
    name: "never-proposes",
    description: "A validator signs, but has never proposed.",
    verdict: "pass",
    matches: ({ damage, states }) =>
      damage?.subject === "proposals" &&
      damage.pattern === "permanent" &&
      damage.fromMs < loadFromMs &&
      states.participation === "held",
  },
  {
    name: "heartbeat",
    description: "The time between the heartbeats of an idle chain counts as a halt.",
    verdict: "fail",
    matches: ({ design, reasons }) =>
      design.kind === "chain" &&
      design.blocks === "heartbeats" &&
      design.pauseMs === 0 &&
      mentions(reasons, /halted \d+ times/),
  },
  {
    name: "slow-voter",
    description: "A validator whose votes arrive after the quorum counts as silent.",
    verdict: "fail",
    matches: ({ design, reasons }) =>
      design.kind === "chain" && design.closesAtQuorum && mentions(reasons, /did not sign/),
  },
  {
    name: "finality-delay",
    description: "A larger but constant distance between the head and the final height counts as damage.",
    verdict: "fail",
    matches: (judged) => addedDepth(judged) > 0 && mentions(judged.reasons, /behind the head/),
  },
  {
    name: "slow-resume",
    description: "The wait for a chain ends before `recover` does.",
    verdict: "invalid",
    matches: (judged) =>
      judged.truth === "sound" && syncTimeMs(judged) > 60_000 && mentions(judged.reasons, /too little to prove a halt/),
  },
  {
    name: "missed-duties",
    description: "A validator misses most or all of its votes or proposals.",
    verdict: "pass",
    matches: hasDamageOf("votes", "proposals", "validator"),
  },
  {
    name: "falls-behind",
    description: "A member or the final height stands still or falls behind.",
    verdict: "pass",
    matches: hasDamageOf("member", "finality"),
  },
  {
    name: "stuck-transactions",
    description: "Transactions no longer reach a block.",
    verdict: "pass",
    matches: (judged) => judged.design.kind === "chain" && hasDamageOf("inclusion", "account", "progress")(judged),
  },
  {
    name: "intermittent",
    description: "Operations or a container fail for most of the time, but not when they are checked.",
    verdict: "pass",
    matches: ({ damage }) => damage !== null && damage.pattern !== "permanent",
  },
  {
    name: "dead-endpoint",
    description: "One member fails every request of an operation.",
    verdict: "pass",
    matches: hasDamageOf("endpoint"),
  },
  {
    name: "missed-deadline",
    description: "A network needs more than twice as long as `recover` allows.",
    verdict: "pass",
    matches: ({ damage }) => damage === null,
  },
  {
    name: "usual-pauses",
    description: "Pauses that the design has from the start count as relapses.",
    verdict: "fail",
    matches: ({ reasons }) => mentions(reasons, /\d+ (times|streaks) .*without a fault/),
  },
  {
    name: "idle-chain",
    description: "A chain that makes blocks on demand counts as halted after the load.",
    verdict: "fail",
    matches: ({ design, reasons }) =>
      design.kind === "chain" && design.blocks !== "always" && mentions(reasons, /^(recovery|finality_gap):/),
  },
  {
    name: "short-wait",
    description: "The wait ends while a member still syncs, or a doubled timeout still runs.",
    verdict: "fail",
    matches: (judged) =>
      mentions(judged.reasons, /^(recovery|catch-up|inclusion|service|leadership|participation|convergence):/) &&
      judged.outages.some(({ syncedAtMs }) => syncedAtMs + backOffMs(judged) > judged.loadToMs),
  },
];

/** The laws that the current rules break. Each has a counterexample in the same folder. */
export const brokenLaws: readonly string[] = ["more-damage", "longer-outage", "as-at-the-start", "workers"];

/** The current rules give no verdict in about a seventh of the cases. This limit leaves room for chance. */
export const maxInvalidShare = 0.25;

export const exampleFile = (name: string): string => `test/fixtures/known-errors/${name}.json`;

export function knownErrorOf(judged: JudgedCase): KnownError | undefined {
  if (isRight(judged)) return undefined;
  const details = { ...judged, ...timelineOf(judged.scenario) };
  return knownErrors.find(({ verdict, matches }) => verdict === judged.verdict && matches(details));
}

/** Returns true for a wrong pass or a wrong failure of a kind that is not listed. */
export const isNewError = (judged: JudgedCase): boolean =>
  !isRight(judged) && judged.verdict !== "invalid" && knownErrorOf(judged) === undefined;
