import { z } from "zod";
import { percentileNames } from "../objectives/metric-names.ts";

export const percentilesMs = z.record(z.enum(percentileNames), z.number());

/** Replication time percentiles. A value is null if it exceeds the deadline or if there were no events. */
export const replicationPercentilesMs = z.record(z.enum(percentileNames), z.number().nullable());
