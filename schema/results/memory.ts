import { z } from "zod";

/** A shorter series of samples cannot distinguish a leak from the start of a program. */
export const minMemorySpanMs = 20_000;

/** The resident anonymous memory and the open files of all processes in one pod. A replacement pod has a separate series. */
export const memorySeriesSchema = z.strictObject({
  pod: z.string(),
  uid: z.string(),
  samples: z.array(z.strictObject({ atMs: z.number(), bytes: z.number(), files: z.int().optional() })),
  /** The size of the data on the pod's volume after the load. Absent if it was not measured. */
  volumeBytes: z.number().optional(),
});
export type MemorySeries = z.output<typeof memorySeriesSchema>;
