import type { Counts, Subject } from "../subject.ts";

/** A way in which a subject that has recovered works worse than before. */
export type Change = {
  readonly subject: Subject;
  readonly fromMs: number;
  readonly toMs: number;
  /** The work that the subject does now, as a share of the work that it did before in the same time. */
  readonly keptShare: number;
} & (
  | { readonly kind: "pace" | "lag"; readonly nowMs: number; readonly beforeMs: number }
  | { readonly kind: "halts"; readonly count: number; readonly longestMs: number; readonly beforeMs: number }
  | { readonly kind: "share"; readonly end: Counts; readonly before: Counts; readonly isFromPeers: boolean }
);
