import { z } from "zod";

/** What a driver or the conductor observed of its connector program. */
export const connectorReportSchema = z.strictObject({
  /** Why the program could no longer be used, as a predicate: `exited with code 2`. Absent if it worked throughout. */
  failure: z.string().optional(),
  /** The time that the program took to answer probes, which contact no member, from the measure phase on. */
  delayMs: z.strictObject({ p50: z.number(), p99: z.number(), max: z.number() }),
});
export type ConnectorReport = z.output<typeof connectorReportSchema>;

/** The file with the program's standard error: in the folder of each worker, and in the run folder for the conductor. */
export const connectorLogFile = "connector.log";

/** The outcome of the calls that were in progress or due after the program had failed. */
export const connectorFailedCode = "connector_failed";
