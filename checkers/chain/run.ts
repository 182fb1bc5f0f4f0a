import { formatCount, formatTenths } from "../../analysis/report/format.ts";
import type { RunSpec } from "../../schema/run.ts";
import type { AnalyzedRun, Doubt, Violation } from "../checker.ts";
import type { Observed } from "./read.ts";

/** A run as the parts of the judgement see it. */
export interface ChainRun extends Pick<AnalyzedRun, "spec" | "faults" | "measureFromMs" | "objectives"> {
  readonly settings: NonNullable<RunSpec["chain"]>;
  /** The observations of each worker. */
  readonly workers: readonly Observed[];
  /** The observations of the first worker, which watches all members. */
  readonly all: Observed;
}

/** The result of one part of the judgement. */
export interface Findings {
  readonly metrics: Record<string, number>;
  readonly violations: Violation[];
  readonly unknown: Doubt[];
  readonly warnings: Doubt[];
}

/** The remedies for a run that could not be judged, as docs/invalid.md lists them. */
export const fixes = {
  section: "Check the `chain` section against one node with `orrery conformance`.",
  pruned: "Let members keep their recent blocks, and let faults end before the load does.",
  reread: "Append fewer entries, so that each member can return all of them within 15 s, or read the members' logs.",
  slow: "If finality takes longer than the wait, increase network.chain.settle.",
  twin: "Start the partition earlier, or start the twin late, shortly before it: a twin can stall while it is connected to its member.",
  unique: "Make each transaction unique, for example with {value}.",
  settle: "If the member only needs more time, increase network.chain.settle; otherwise read its log.",
  transaction:
    "Check with `orrery conformance` that `transaction` and `chain.block.transactions` produce the same strings. If they do, the chain accepts transactions without including them.",
} as const;

export const noFindings = (): Findings => ({ metrics: {}, violations: [], unknown: [], warnings: [] });

export const podOf = ({ spec }: ChainRun, ordinal: number): string =>
  spec.endpoints.find((one) => one.ordinal === ordinal)?.pod ?? `member ${ordinal}`;

/** Joins names, such as `a, b and c`. A long list ends with the number of the others. */
export function listOf(names: readonly string[]): string {
  const shown = names.length > 5 ? [...names.slice(0, 4), `${formatCount(names.length - 4)} others`] : names;
  return new Intl.ListFormat("en-GB").format(shown);
}

/** Formats a time relative to the start of the measure phase. */
export const timeOf = ({ measureFromMs }: ChainRun, atMs: number): string =>
  atMs < measureFromMs ? `−${formatTenths(measureFromMs - atMs)}` : formatTenths(atMs - measureFromMs);
