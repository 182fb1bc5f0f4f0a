import type { Span, Summary, TextTable } from "../../schema/results/summary.ts";
import type { HaltPeriod } from "../../schema/results/summary-damage.ts";
import type { Html } from "../report/html/markup.ts";

/** The result of a checker for one run. */
export interface Judgement {
  /** Values by metric name, in milliseconds, per second, or as a ratio or count. */
  readonly metrics: Readonly<Record<string, number>>;
  /** The evidence for each property that held: how much was observed, and where. A violation or a doubt overrides it. */
  readonly held?: Readonly<Record<string, string>>;
  /** Explains for a property why the design of the experiment cannot show it. The verdict lists it as not checked. */
  readonly notChecked?: Readonly<Record<string, string>>;
  /** The properties that have no meaning for this experiment. The verdict omits them. */
  readonly notApplicable?: readonly string[];
  readonly violations?: readonly Violation[];
  /** Reasons why the checker could not judge the run. */
  readonly unknown?: readonly EvidenceGap[];
  /** Evidence gaps that do not affect the verdict. */
  readonly warnings?: readonly EvidenceGap[];
  /** A sentence that states how much was checked, for the list of validity checks. */
  readonly coverage: string;
  /** A clause for the conclusion of the run, such as `of 637 acknowledged writes, none was lost`. */
  readonly text?: string;
  /** Tables for the terminal and the reports. */
  readonly tables?: readonly TextTable[];
  /** Draws the checker's section of the HTML report, or omits it with null. @default the text, the violations and the tables */
  section?(summary: Summary): Html | null;
}

/** Evidence that the network broke a property. */
export interface Violation {
  /** A key of the checker's `violations`. */
  readonly kind: string;
  readonly text: string;
  /** A short clause that completes "the run failed because". @default the description of the kind */
  readonly cause?: string;
  /** Milliseconds into the measure phase. The fault search tries the faults before that time first. */
  readonly atMs?: number;
  /** The damage may have started this much later than `atMs`, such as one block interval after the last block. */
  readonly uncertaintyMs?: number;
  /** The clause at the end of `text` that explains how to accept the damage. It is replaced if other damage came first. */
  readonly advice?: string;
  readonly proof?: TextTable;
  /** The operations that prove the violation, for the timeline of the fault search. */
  readonly operations?: readonly Span[];
}

/** A problem with the evidence, and its remedy. */
export interface EvidenceGap {
  readonly text: string;
  readonly fix: string;
  /** The property that lacks evidence. @default all properties of the checker */
  readonly property?: string;
  /** The machine was too busy or the cluster had an outage, so another run may have the evidence. */
  readonly machine?: true;
  /** The name of the check that reports the problem. @default the checker's own check */
  readonly check?: string;
}

/** Two members that are connected to each other, by ordinal. */
export type Connection = readonly [one: number, other: number];

/** What a run could have seen of a steady slowdown that lasts from an onset until its end. */
export interface PaceEvidence {
  /** What slows down, such as `blocks` or the name of an operation. */
  readonly name: string;
  /** True if each event starts only after the previous one, so that `usualMs` is the time between them. */
  readonly isSerial: boolean;
  /** The mean time of an event before the onset. */
  readonly usualMs: number;
  readonly onset: "last-fault" | "middle";
  /** The undisturbed time before the onset, and the time from the onset until the end. */
  readonly beforeMs: number;
  readonly lastingMs: number;
  /**
   * Returns true if the run would have detected that each event takes `addedMs` longer.
   *
   * @param loadMs Asks instead about a run that has this much load on each side of the onset
   */
  detects(addedMs: number, loadMs?: number): boolean;
}

export interface BuiltInJudgement extends Judgement {
  /** Returns the connections at a time in Unix milliseconds, for the topology pictures, or undefined if they are unknown. */
  connectionsAt?(atMs: number): readonly Connection[] | undefined;
  /** Replaces the titles of properties with those in the terms of this network. */
  readonly titles?: Readonly<Record<string, string>>;
  /** The defects that this checker cannot detect in this experiment, such as `state: the chain has no state request`. */
  readonly blindSpots?: readonly string[];
  /** Clauses about damage that is no violation, such as transactions that a mempool lost. A report card quotes them. */
  readonly notes?: readonly string[];
  /** What got worse without violating a property, as clauses that complete "pass, but". */
  readonly caveats?: readonly string[];
  /** Describes for a property the damage that the checker saw and tolerates. The verdict states it as a caveat. */
  readonly tolerated?: Readonly<Record<string, string>>;
  /** The lowest ratio of the work at the end of the run to the earlier work. It is 1 without a lasting change. */
  readonly paceRatio?: number;
  /** The evidence on the subjects that set the pace of the network. Without it, a `paceRatio` of 1 means nothing. */
  readonly paces?: readonly PaceEvidence[];
  /** The periods without progress, for the timeline. */
  readonly halts?: readonly HaltPeriod[];
  /** Explains why a metric has no value, or why its value proves nothing. */
  explain?(metric: string): string | undefined;
  /** The number of events that percentiles are taken over, by the subject of the metric. */
  readonly samples?: Readonly<Record<string, number>>;
  /** Adds the checker's own fields to summary.json. */
  amend?(summary: Summary): Summary;
}
