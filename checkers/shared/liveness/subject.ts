/** The input and the result of the rule for recovery. Times are Unix milliseconds. */
import { never } from "./limits.ts";

export interface Counts {
  readonly good: number;
  readonly bad: number;
}

/** Work that was due at one time. It is still waiting if it is neither good nor bad. */
export interface WorkEvent extends Counts {
  readonly dueMs: number;
  /** Infinity unless the work was done. */
  readonly doneMs: number;
}

export const doneEvent = (dueMs: number, doneMs = dueMs): WorkEvent => ({ dueMs, doneMs, good: 1, bad: 0 });
export const failedEvent = (dueMs: number): WorkEvent => ({ dueMs, doneMs: never, good: 0, bad: 1 });
export const waitingEvent = (dueMs: number): WorkEvent => ({ dueMs, doneMs: never, good: 0, bad: 0 });

export const none: Counts = { good: 0, bad: 0 };
export const plus = (one: Counts, other: Counts): Counts => ({ good: one.good + other.good, bad: one.bad + other.bad });
export const totalOf = (counts: readonly Counts[]): Counts => counts.reduce(plus, none);

export interface Lag {
  readonly atMs: number;
  readonly lagMs: number;
}

/** Something that must work at the end of a run as it did at the start. */
export interface Subject {
  readonly property: string;
  /** A noun phrase, such as `put at member-1`. */
  readonly name: string;
  /** The ordinal of a member, if the subject is that member's part of another subject. */
  readonly member?: number | undefined;
  /** A clause for a time without a good event, such as `no put succeeded at member-1`. */
  readonly absence: string;
  /** Completes "3 of 60", such as `operations succeeded`. */
  readonly goodEvents?: string;
  /** For a subject whose events follow each other without a pause: the words before their interval, such as `blocks take`. */
  readonly takes?: string;
  /** Completes "takes 2 s" if the name does not say what takes that time, such as `to receive a block`. */
  readonly task?: string;
  /** Present if a pass states the smallest detectable slowdown of this subject. Only a chain has heights. */
  readonly pace?: { readonly name: string; readonly heightAt?: (atMs: number) => number };
  /** The errors at the end of the run. */
  readonly codes?: readonly string[];
  /** The setting that declares damage of a kind to be normal, worded to follow "if that is normal,". */
  readonly settings?: Partial<Record<Finding["kind"], string>>;
  /** The events in the order in which they were due. */
  readonly events: readonly WorkEvent[];
  /** The time for which the subject may fail to work. */
  readonly deadlineMs: number;
  /** The experiment's limit for the first good event after the faults. */
  readonly recoverMs?: number | undefined;
  /** A gap that the experiment declares to be normal. */
  readonly normalGapMs?: number | undefined;
  /** True if that gap is the limit of an objective, which says nothing about the number of such gaps. */
  readonly boundsOneGap?: boolean | undefined;
  /** Gaps that belong to another subject, such as the chain's halts, or that occur by chance. */
  readonly ignoredGaps?: "ended" | "all";
  /** True for a state that held without a gap when the load began, so that its events need not show the start. */
  readonly hasNoUsualGaps?: boolean;
  /** True if a sound network has hardly any bad events of this kind. */
  readonly isStrict?: boolean;
  /** The share of good events, if the design determines it. It replaces the share at the start. */
  readonly expectedShare?: number | undefined;
  /** Subjects with the same value should behave alike, so that none of them may be bad from the start. */
  readonly peers?: string | undefined;
  /** The subject's lag over time. */
  readonly lags?: readonly Lag[];
  /** The smallest step in which the lag can change. */
  readonly lagStepMs?: number;
  /** True if no further work may come. The subject then holds unless its last events are suspect. */
  readonly mayBeIdle?: boolean;
}

interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

/** A way in which the end of a run differs from its start. */
export type Finding = Period &
  (
    | { readonly kind: "unseen" }
    | { readonly kind: "gap" | "late"; readonly usualMs: number | undefined }
    | {
        readonly kind: "interruptions";
        readonly count: number;
        readonly longestMs: number;
        readonly usualMs: number | undefined;
      }
    | { readonly kind: "share"; readonly end: Counts; readonly start: Counts; readonly isFromPeers: boolean }
    | { readonly kind: "lag"; readonly lagMs: number; readonly usualMs: number }
  );

export type Outcome =
  | { readonly state: "held" }
  | { readonly state: "violated"; readonly finding: Finding }
  | { readonly state: "pending"; readonly finding: Finding; readonly untilMs: number };

export const held: Outcome = { state: "held" };

export type Judged<One extends Subject = Subject> = Outcome & { readonly subject: One };
