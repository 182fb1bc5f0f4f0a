import { z } from "zod";

/** A shorter series of samples cannot distinguish a leak from the start of a program. */
export const minMemorySpanMs = 20_000;

/** The resident anonymous memory of all processes in one pod. A replacement pod has a separate series. */
export const memorySeriesSchema = z.strictObject({
  pod: z.string(),
  uid: z.string(),
  samples: z.array(z.strictObject({ atMs: z.number(), bytes: z.number() })),
});
export type MemorySeries = z.output<typeof memorySeriesSchema>;
