import { z } from "zod";

/** The name of the item that holds the stacks of Go programs. */
export const goroutinesItem = "goroutines";

const itemSchema = z.union([
  /** The request is not validated here, because its schema loads the expression library. */
  z.strictObject({ name: z.string(), request: z.record(z.string(), z.unknown()) }),
  z.strictObject({ name: z.string(), command: z.array(z.string()), container: z.string().optional() }),
  z.strictObject({ name: z.string(), path: z.string() }),
]);
export type CaptureItem = z.output<typeof itemSchema>;

/** The `capture` section in a run specification, including the defaults of the system or preset. */
export const capturePlanSchema = z.strictObject({
  items: z.array(itemSchema),
  /** If absent, the stacks are saved only from a network that is about to be destroyed. */
  goroutines: z.boolean().optional(),
  limitBytes: z.number().positive(),
  timeoutMs: z.number().positive(),
});
export type CapturePlan = z.output<typeof capturePlanSchema>;
