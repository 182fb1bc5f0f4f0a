import { z } from "zod";

/** The services of the cluster that drivers, members and faults depend on. */
export const clusterServices = ["dns", "api-server"] as const;
export type ClusterService = (typeof clusterServices)[number];

/** A period in which the conductor's own requests to a service of the cluster failed. Times are Unix milliseconds. */
export const clusterOutageSchema = z.strictObject({
  service: z.enum(clusterServices),
  /** The last time at which the service was known to work. */
  fromMs: z.number(),
  /** The time at which it worked again, or that of the last failed request. */
  toMs: z.number(),
  /** The error of the first failed request. */
  problem: z.string(),
});
export type ClusterOutage = z.output<typeof clusterOutageSchema>;
