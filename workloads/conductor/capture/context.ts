import type { CapturePlan } from "../../../schema/capture/plan.ts";
import type { CaptureRecord } from "../../../schema/results/diagnostics.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import type { Kubernetes } from "../kubernetes.ts";
import type { RunStore } from "../result-store.ts";

export interface CaptureContext {
  readonly spec: RunSpec;
  readonly plan: CapturePlan;
  readonly occasion: CaptureRecord["occasion"];
  readonly store: RunStore;
  readonly kubernetes: Pick<Kubernetes, "exec" | "logLines">;
  readonly now: () => number;
}

/** Receives the content of one item. The signal aborts at the item's size or time limit. */
export interface CaptureOutput {
  readonly write: (bytes: Uint8Array) => void;
  readonly signal: AbortSignal;
}

/** Reads one item from one member. It throws an Error if the item is missing or incomplete. */
export type CaptureSource = (output: CaptureOutput) => Promise<void>;
