import type { EvidenceGap, Violation } from "../../../analysis/checkers/judgement.ts";
import type { AnalyzedRun } from "../../../analysis/checkers/recorded-run.ts";
import { formatMembersAndOthers, formatTenths } from "../../../analysis/report/format.ts";
import { withoutGroupPods } from "../../../schema/network/groups.ts";
import type { TextTable } from "../../../schema/results/summary.ts";
import type { ExecutedUpgrade } from "../../../schema/results/upgrades.ts";
import type { Endpoint, RunSpec } from "../../../schema/run/spec.ts";
import type { PropertyFinding, Surroundings } from "../../shared/liveness/findings.ts";
import type { Judged } from "../../shared/liveness/subject.ts";
import type { HeightTimeline, PeakHeight } from "../heights.ts";
import type { ChainObservations } from "../read-observations.ts";
import { nameOfValidator } from "../signed-blocks.ts";
import type { ChainContext } from "../subjects/context.ts";
import type { ChainProperty, ChainTerms } from "../terms.ts";

/**
 * The run data that all chain checks share. `spec.endpoints` contains only the honest members and the pods of the groups
 * that follow the chain.
 */
export interface ChainRun extends Pick<AnalyzedRun, "spec" | "faults" | "measureFromMs" | "objectives"> {
  readonly settings: NonNullable<RunSpec["chain"]>;
  readonly terms: ChainTerms;
  readonly upgrades: readonly ExecutedUpgrade[];
  /** The observations of each worker. */
  readonly workers: readonly ChainObservations[];
  /** The observations of the first worker, which watches all members. */
  readonly all: ChainObservations;
  /** The observations of each worker at its last check of the recovery. */
  readonly lastChecks: readonly [ChainContext, ...ChainContext[]];
  readonly surroundings: Surroundings;
  /** The greatest head and final height over time. */
  readonly heads: PeakHeight;
  readonly finals: PeakHeight;
  /** The heights of each member over time, in the order of `spec.endpoints`. */
  readonly timelines: readonly HeightTimeline[];
  /** The height of the last block before the run started. */
  readonly startHeight: number;
}

/** The results that the chain checks accumulate. */
export interface ChainFindings {
  readonly metrics: Record<string, number>;
  readonly held: Partial<Record<ChainProperty, string>>;
  readonly notChecked: Partial<Record<ChainProperty, string>>;
  readonly tolerated: Partial<Record<ChainProperty, string>>;
  readonly notApplicable: ChainProperty[];
  readonly violations: Violation[];
  readonly unknown: (EvidenceGap & { readonly property?: ChainProperty })[];
  readonly blindSpots: string[];
  readonly notes: string[];
  /** The results of the rule for recovery, for all properties. */
  readonly outcomes: Judged[];
  readonly tables: TextTable[];
}

export const emptyFindings = (): ChainFindings => ({
  metrics: {},
  held: {},
  notChecked: {},
  tolerated: {},
  notApplicable: [],
  violations: [],
  unknown: [],
  blindSpots: [],
  notes: [],
  outcomes: [],
  tables: [],
});

export function addFinding(findings: ChainFindings, property: ChainProperty, finding: PropertyFinding): void {
  const { held, notChecked, violation, unknown } = finding;
  if (held !== undefined) findings.held[property] = held;
  if (notChecked !== undefined) findings.notChecked[property] = notChecked;
  if (violation !== undefined) findings.violations.push(violation);
  if (unknown !== undefined) findings.unknown.push({ ...unknown, property });
}

export const validatorName = ({ spec, all }: ChainRun, validator: string): string =>
  nameOfValidator(validator, spec.endpoints, all.identities);

/** Suggested fixes for a run that could not be evaluated. */
export const fixes = {
  section: "Check the `chain` section against one node with `orrery conformance`.",
  validators:
    "Adapt the expression in network.chain.block to that block. A chain can list a missed vote differently, for example as null, which shows only under faults.",
  pruned: "Let members keep their recent blocks, and let faults end before the load does.",
  empty: "If heights without a block are normal, add `parent` or `absent` to network.chain.block.",
  reread: "Append fewer entries, so that each member can return all of them within 15 s, or read the members' logs.",
  slow: "If finality takes longer than the wait, increase network.chain.settle.",
  reverted:
    "If members finalize their blocks again after a restart, increase network.chain.settle; otherwise read their logs.",
  twin: "Start the partition earlier, or start the twin late, shortly before it: a twin can stall while it is connected to its member.",
  separate:
    "Add a partition with `links: twins` that lasts long enough for several blocks to become final. Put every group on a side, or set its `relays: false`.",
  unique: "Make each transaction unique, for example with {value}.",
  settle: "If the member only needs more time, increase network.chain.settle; otherwise read its log.",
  lost: "State how many may be lost with an objective such as {metric: lost_transactions, max: 0}, or add inclusion to `waive`.",
  bodies:
    "Read that block from both. If some keep only headers, do not compare them, or remove `transactions` from their request.",
  hole: "Read the member's log. If members may lack blocks, add retention to `waive`.",
  logs: "Read the members' logs.",
  again: "Run the experiment again.",
  transaction:
    "Check with `orrery conformance` that `transaction` and `chain.block.transactions` produce the same strings. If they do, the chain accepts transactions without including them.",
} as const;

export function formatPodCount(pods: readonly { readonly endpoint: Endpoint }[]): string {
  const members = withoutGroupPods(pods.map(({ endpoint }) => endpoint)).length;
  return formatMembersAndOthers(members, pods.length - members);
}

/** Formats a time relative to the start of the measure phase. */
export const formatRunTime = ({ measureFromMs }: ChainRun, atMs: number): string =>
  atMs < measureFromMs ? `−${formatTenths(measureFromMs - atMs)}` : formatTenths(atMs - measureFromMs);

/**
 * Returns a clause with the last block request error of the first of these members that had an error, or an empty
 * string.
 */
export function lastErrorClause({ all }: ChainRun, endpoints: RunSpec["endpoints"]): string {
  const member = endpoints.find(({ ordinal }) => all.blockProblems[ordinal] !== undefined);
  return member === undefined ? "" : `; the last error at ${member.pod} was for ${all.blockProblems[member.ordinal]}`;
}
