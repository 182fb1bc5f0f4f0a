import { z } from "zod";
import { propertyNames } from "./properties.ts";

/** Members are named by their pods. Times are Unix milliseconds, taken before the first request was sent. */
const reading = { pod: z.string(), height: z.int(), atMs: z.number() };
const property = z.enum(propertyNames);

/** A member's answer to `chain.state`, with the hash of its block at that height. Long values end with a digest. */
const answerSchema = z.strictObject({ ...reading, block: z.string(), value: z.string() });
export type StateAnswer = z.output<typeof answerSchema>;

/** A comparison in which a member returned every requested value. */
const comparisonSchema = z.strictObject({ ...reading, property, values: z.int().min(1) });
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
});
export type Difference = z.output<typeof differenceSchema>;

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

/** Groups answers by their values, starting with the most common value. */
export const rankAnswers = <Answer>(answers: readonly Answer[], valueIn: (answer: Answer) => unknown): Answer[][] =>
  [...Map.groupBy(answers, valueIn).values()].sort((one, other) => other.length - one.length);
