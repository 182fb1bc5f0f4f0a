import { z } from "zod";
import { logPattern } from "../logs/log-format.ts";
import { promqlSchema } from "../observe/promql.ts";
import { durationSchema } from "../units.ts";
import { faultEventFields, faultNameSchema, isFaultEvent } from "./sequences.ts";

const by = durationSchema({ max: "24h" }).meta({
  description: "Deadline for the event. The run is invalid if the event has not occurred by then.",
  examples: ["20s"],
});

const byOrDefault = by.optional().meta({
  description:
    "Deadline for the block. The run is invalid if the chain has not reached it by then. Default: the latest start that leaves 5s of the measure phase after `for`.",
  examples: ["20s"],
});
const blockCount = z.int().min(1).max(1_000_000_000_000);

/** The block triggers that can start a fault or an action. */
export const blockEvents = [
  z.strictObject({
    height: blockCount.meta({
      description: "Start when the head of any member reaches this height, which must happen in the measure phase.",
      examples: [20],
    }),
    by: byOrDefault,
  }),
  z.strictObject({
    blocks: blockCount.meta({
      description: "Start when the chain has grown by this many blocks since the start of the measure phase.",
      examples: [20],
    }),
    by: byOrDefault,
  }),
] as const;

const delay = durationSchema({ max: "1h" })
  .optional()
  .meta({ description: "Time to wait after the block.", examples: ["2s"] });

/** `delay` is in milliseconds. */
export type BlockEvent = ({ readonly height: number } | { readonly blocks: number }) & {
  readonly delay?: number | undefined;
};

export const isBlockEvent = (when: object | undefined): when is BlockEvent =>
  when !== undefined && ("height" in when || "blocks" in when);

/** Returns true if validation cannot rule out that a fault with this trigger overlaps another one. */
export const hasUnknownStart = (when: object | undefined): boolean => isBlockEvent(when) || isFaultEvent(when);

/** The event triggers that can start a fault. */
const events = [
  z.strictObject({
    log: logPattern.meta({ description: "Start when a member logs a matching line.", examples: ["snapshot"] }),
    by,
  }),
  z.strictObject({
    writes: z
      .int()
      .min(1)
      .max(1_000_000_000)
      .meta({ description: "Start after this many successful writes, counted every second.", examples: [500] }),
    by,
  }),
  z.strictObject({
    promql: promqlSchema.meta({
      description: "Start when this PromQL expression exceeds `above`.",
      examples: ["max(raft_log_entries)"],
    }),
    above: z.number().meta({ description: "Threshold for `promql`.", examples: [1000] }),
    by,
  }),
  blockEvents[0].extend({ delay }),
  blockEvents[1].extend({ delay }),
  z.strictObject({
    ...faultEventFields,
    by: by.optional().meta({
      description:
        "Deadline for the event and its delay. Default: the latest start that leaves 5s of the measure phase after `for`.",
      examples: ["20s"],
    }),
  }),
] as const;

/**
 * The timing fields of a fault. Times are relative to the measure phase, so changing the warm-up does not move a fault.
 */
export const faultTimingFields = {
  name: faultNameSchema
    .optional()
    .meta({ description: "Name by which other faults refer to this one.", examples: ["first"] }),
  at: z
    .union([durationSchema({ max: "24h" }), ...events], {
      error:
        'a fault starts at a time, such as 15s, or at one event, such as {height: 20}, {blocks: 5}, {after: <name>} or {log: "snapshot", by: 20s}',
    })
    .meta({
      description: "When the fault starts, counted from the start of the measure phase.",
      examples: ["15s"],
    }),
  repeat: z
    .strictObject({
      every: durationSchema({ min: "1s", max: "24h" }).meta({
        description: "Interval between starts.",
        examples: ["20s"],
      }),
      times: z
        .int()
        .min(2)
        .max(1_000)
        .meta({ description: "Total number of occurrences.", examples: [3] }),
    })
    .optional()
    .meta({ description: "Repeat the fault. Members are chosen again each time." }),
};

type WrittenTrigger = z.output<typeof faultTimingFields.at>;
type WithoutTime<Event> = Event extends unknown ? Omit<Event, "by"> : never;
/** The event that a fault waits for. */
export type AwaitedEvent = WithoutTime<Exclude<WrittenTrigger, number>>;

/** A fault with a numeric start time. For an event-triggered fault, this is the deadline. */
type Timed<Fault> = Fault extends { readonly at: infer At }
  ? Omit<Fault, "at"> & { readonly at: number; readonly when?: WithoutTime<Exclude<At, number>> }
  : never;

export function normalizeTrigger<Fault extends { readonly at: WrittenTrigger }>(fault: Fault): Timed<Fault> {
  const { at } = fault;
  // TypeScript cannot narrow a conditional type that depends on a type parameter.
  if (typeof at === "number") return fault as unknown as Timed<Fault>;
  const { by: latest = noDeadline, ...when } = at;
  return { ...fault, at: latest, when } as unknown as Timed<Fault>;
}

/** The placeholder deadline of an event without `by`, until {@link withDeadline} replaces it. */
const noDeadline = Number.POSITIVE_INFINITY;

/** Sets the deadline of an event without `by` to the latest start at which the fault still ends by `endMs`. */
export const withDeadline = <Fault extends { readonly at: number; readonly for?: number | undefined }>(
  fault: Fault,
  endMs: number,
): Fault => (fault.at === noDeadline ? { ...fault, at: Math.max(0, endMs - (fault.for ?? 0)) } : fault);

/** Expands a repeating fault into its occurrences, each with its own start time. */
export function faultOccurrences<Fault extends { readonly at: number; readonly repeat?: Repeat }>(
  fault: Fault,
): Fault[] {
  const { every, times } = fault.repeat ?? { every: 0, times: 1 };
  return Array.from({ length: times }, (_, index) => ({ ...fault, at: fault.at + index * every }));
}

export type Repeat = z.output<typeof faultTimingFields.repeat>;
