/** A gate keeps its latest verdict among its outputs in the stack's state. */

import { z } from "zod";
import type { StateResources } from "../../pulumi-internals/stack-state.ts";

const judgementSchema = z.object({
  verdict: z.enum(["pass", "fail", "invalid"]),
  conclusion: z.string(),
  /** The metrics as JSON, because Pulumi would treat the dots in their names as paths. */
  metrics: z.string(),
  report: z.string(),
  /** The result of each scenario of a report card. */
  scenarios: z.record(z.string(), z.string()).optional(),
  images: z.record(z.string(), z.string()),
  /** True if one of the images is a secret. */
  hasSecrets: z.boolean(),
});
export type Judgement = z.output<typeof judgementSchema>;

const storedSchema = judgementSchema.extend({
  /** The name of the network. */
  network: z.string(),
  /** Identifies everything that was tested. */
  fingerprint: z.string(),
  /** Identifies the part of it that is known before the network is deployed. */
  declared: z.string(),
  judgedAt: z.string(),
});
export type StoredVerdict = z.output<typeof storedSchema>;

export interface GateIdentity {
  readonly type: string;
  /** The resource's name and its former names. */
  readonly names: readonly string[];
  readonly network: string;
}

/** A failed update deletes nothing, so a gate that was moved or renamed can be in the state twice. */
export function findStoredVerdict(state: StateResources, { type, names, network }: GateIdentity) {
  return state
    .filter((one) => one.type === type && names.includes(one.name))
    .flatMap(({ outputs }) => storedSchema.safeParse(Object(outputs).stored).data ?? [])
    .filter((stored) => stored.network === network)
    .toSorted((one, other) => one.judgedAt.localeCompare(other.judgedAt))
    .at(-1);
}

/** An invalid run says nothing about the network, so the next update repeats it. */
export const isConclusive = (stored: StoredVerdict | undefined): stored is StoredVerdict =>
  stored !== undefined && stored.verdict !== "invalid";

/** Returns the judgement of content that no run has tested. */
export const untested = (reason: string): Judgement => ({
  verdict: "invalid",
  conclusion: reason,
  metrics: "{}",
  report: "",
  images: {},
  hasSecrets: false,
});
