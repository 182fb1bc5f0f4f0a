/** The section of an experiment that adjusts its report card. */
import { z } from "zod";

/** A card runs these scenarios only on request, so that the card of an existing experiment keeps its result. */
export const optionalScenarios = ["rolling-restart", "stop-all", "evict"] as const;

export const cardSchema = z
  .strictObject({
    add: z.array(z.enum(optionalScenarios)).meta({
      description: "Scenarios that `orrery check` runs in addition to the standard ones.",
      examples: [optionalScenarios],
    }),
  })
  .meta({ description: "Settings for the report card." });

/** The line of an experiment file that enables all optional scenarios. */
export const enablingLine = `card: {add: [${optionalScenarios.join(", ")}]}`;
