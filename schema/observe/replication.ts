import { z } from "zod";
import { durationSchema } from "../units.ts";

/** The `observe.replication` section. */
export const replicationSchema = z
  .strictObject({
    deadline: durationSchema({ min: "10ms", max: "1h" }).prefault("10s").meta({
      description:
        "A write counts as not replicated if it reaches any member later than this after its acknowledgement.",
    }),
  })
  .meta({
    description:
      "Measure replication time by tracking every acknowledged write to every member through the members' feeds.",
    examples: [{ deadline: "10s" }],
  });
