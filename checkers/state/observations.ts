import { z } from "zod";
import type { Replay } from "../../workloads/core/whole-answers.ts";
import { propertyNames } from "./properties.ts";

/** Members are named by their pods. Times are Unix milliseconds, taken before the first request was sent. */
const reading = { pod: z.string(), height: z.int(), atMs: z.number() };
const property = z.enum(propertyNames);

/** A member's answer to `chain.state`, with the hash of its block at that height. Long values end with a digest. An answer with several parts has one entry for each. */
const answerSchema = z.strictObject({ ...reading, block: z.string(), value: z.string(), part: z.int().optional() });
export type StateAnswer = z.output<typeof answerSchema>;

/** A comparison in which a member returned every requested value. */
const comparisonSchema = z.strictObject({
  ...reading,
  property,
  values: z.int().min(1),
  /** For `answers`: the number of blocks that the values belong to. */
  blocks: z.int().optional(),
  /** For `tags`: the tags at which the member served state. */
  tags: z.array(z.string()).optional(),
});
export type Comparison = z.output<typeof comparisonSchema>;

/** The first wrong value of a property that was seen at a member. */
const differenceSchema = z.strictObject({
  ...reading,
  property,
  /** The name of the value, such as `the balance of 0x…`. */
  subject: z.string(),
  served: z.string(),
  expected: z.string(),
  /** The pods that returned the expected value. Empty if the transactions imply it. */
  witnesses: z.array(z.string()),
  /** The lowest height with a wrong value. It is exact if the member returned the correct value for the height below. */
  first: z.strictObject({ height: z.int(), isExact: z.boolean() }),
  /** True if the members that returned the expected value may be the wrong ones. */
  isDisputed: z.boolean().optional(),
  /** True if the member's own answers show the error. `served` then describes it. */
  isContradiction: z.literal(true).optional(),
  /** For a receipt that was looked up by its hash: the field that differs from the receipts of the block. */
  lookedUpField: z.string().optional(),
  /** The transaction that the value belongs to, and a JSON-RPC request that executes it again. */
  transaction: z.strictObject({ hash: z.string(), request: z.string().optional() }).optional(),
});
export type Difference = z.output<typeof differenceSchema>;

/** A longer request is not recorded. The hash of the transaction then leads to it. */
const maxRequestLength = 20_000;

export function replayText(replay: Replay | undefined): { readonly request?: string } {
  const request = replay && JSON.stringify({ jsonrpc: "2.0", id: 1, ...replay.request });
  return request === undefined || request.length > maxRequestLength ? {} : { request };
}

/** A final block whose transactions were applied to the expected state. */
const blockSchema = z.strictObject({
  height: z.int(),
  gasUsed: z.number(),
  gasLimit: z.number(),
  transactions: z.int(),
  /** The number of successful operations of the load, and of the token transfers among them. */
  sent: z.int(),
  tokenTransfers: z.int(),
});

/** The observations of the first worker. The other workers record none. */
export const observationsSchema = z.strictObject({
  answers: z.array(answerSchema),
  comparisons: z.array(comparisonSchema),
  differences: z.array(differenceSchema),
  blocks: z.array(blockSchema),
  /** Each increase of the highest head of any member. */
  heads: z.array(z.strictObject({ height: z.int(), atMs: z.number() })),
  /** The reason why the last comparison failed, by pod and property. */
  problems: z.record(z.string(), z.partialRecord(property, z.string())),
  /** The reason why the expected state could not be advanced to the next block. */
  ledgerProblem: z.string().optional(),
  /** Describes a transaction before the load whose cost differed from its receipt at all members. */
  feeMismatch: z.string().optional(),
  /** The number of receipts whose price exceeded the base fee in the block's header plus the tip. */
  pricesAboveHeader: z.int().optional(),
  /** The forms of unusual transactions that the chain did not accept. */
  rejectedForms: z.array(z.string()).optional(),
  /** The fees and gas limits that the load had to raise. */
  costIncreases: z
    .strictObject({
      gas: z.array(z.strictObject({ operation: z.string(), from: z.number(), to: z.number() })),
      price: z.strictObject({ from: z.string(), to: z.string() }).optional(),
    })
    .optional(),
  /** True if members disagreed about the starting state or a receipt, and no answer had a majority. */
  isDisputed: z.boolean(),
  /** The time at which the last comparisons began, and the final height that they must reach. */
  end: z.strictObject({ atMs: z.number(), height: z.int() }).optional(),
});
export type StateObservations = z.output<typeof observationsSchema>;

export const newObservations = (): StateObservations => ({
  answers: [],
  comparisons: [],
  differences: [],
  blocks: [],
  heads: [],
  problems: {},
  isDisputed: false,
});

/** Returns true for a reading that was taken after the load, at a height that includes the load. */
export const coversLoad = (
  { height, atMs }: Pick<Comparison, "height" | "atMs">,
  end: StateObservations["end"],
): boolean => end !== undefined && atMs >= end.atMs && height >= end.height;

/** Returns true if any part has more than one value. */
export const hasDifferentValues = (answers: readonly StateAnswer[]): boolean =>
  [...Map.groupBy(answers, ({ part }) => part).values()].some((same) =>
    same.some(({ value }) => value !== same[0]?.value),
  );

/** Groups answers by their values, starting with the most common value. */
export const rankAnswers = <Answer>(answers: readonly Answer[], valueIn: (answer: Answer) => unknown): Answer[][] =>
  [...Map.groupBy(answers, valueIn).values()].sort((one, other) => other.length - one.length);
