import { z } from "zod";
import { faultSearchSchema } from "./fault-search.ts";

/** The version of the study file format that this program reads. */
export const studySchemaVersion = "orrery/study/v1";

/** The highest factor for the times of the standard scenarios. */
export const maxScale = 30;

const path = z.string().min(1);
const quantity = z.union([z.string(), z.number().positive()]);

/** A study file, which names an experiment and the fields to vary. */
export const studySchema = z.strictObject({
  schema: z.literal(studySchemaVersion).meta({ description: "Version of the format." }),
  name: z
    .string()
    .regex(/^[a-z]([a-z0-9-]{0,38}[a-z0-9])?$/)
    .optional()
    .meta({ description: "Name of the study. Default: the file name.", examples: ["kv-members"] }),
  experiment: z
    .string()
    .min(1)
    .meta({ description: "Path of the experiment file, relative to this file.", examples: ["kv.yaml"] }),
  seed: z.int().min(0).default(1).meta({ description: "Seed for the order of the runs." }),
  set: z
    .record(path, z.unknown())
    .default({})
    .meta({
      description: "Overrides for experiment fields, by path, applied to all runs.",
      examples: [{ "workload.phases.measure": "20s" }],
    }),
  vary: z
    .record(path, z.array(z.unknown()).min(1).max(50))
    .default({})
    .meta({
      description:
        "Experiment fields to vary, by path, each with a list of values. Every combination is run; a fault search draws one for each deployment.",
      examples: [{ "network.replicas": [3, 5, 7] }],
    }),
  find: z
    .strictObject({
      most: path.meta({ description: "Field to maximize.", examples: ["workload.arrival.rate"] }),
      from: quantity.meta({ description: "First value to try.", examples: ["100/s"] }),
      to: quantity.meta({ description: "Highest value to try.", examples: ["20000/s"] }),
      precision: z
        .number()
        .min(0.02)
        .max(1)
        .default(0.25)
        .meta({ description: "The search ends when the range is this narrow, as a fraction of its lower bound." }),
      runs: z.int().min(5).max(200).default(30).meta({ description: "Maximum number of valid runs per search." }),
    })
    .optional()
    .meta({
      description: "Search for the highest value that meets all objectives, for every combination in `vary`.",
      examples: [{ most: "workload.arrival.rate", from: "100/s", to: "20000/s" }],
    }),
  break: faultSearchSchema.optional().meta({
    description:
      "Search for faults that the network does not survive, and for the shortest experiment that reproduces each failure.",
    examples: [{ with: ["kill", "pause", "partition"], for: "20m" }],
  }),
  scenarios: z
    .array(path)
    .min(1)
    .max(100)
    .optional()
    .meta({
      description:
        "Scenarios to run: `standard` for those of `orrery check`, names of single ones, and paths of experiment files.",
      examples: [["standard", "scenarios/halt.yaml"]],
    }),
  skip: z
    .array(path)
    .optional()
    .meta({ description: "Standard scenarios to omit.", examples: [["wipe"]] }),
  scale: z
    .int()
    .min(1)
    .max(maxScale)
    .optional()
    .meta({ description: "Lowest factor for the times of the standard scenarios.", examples: [2] }),
  repeat: z
    .int()
    .min(1)
    .max(100)
    .optional()
    .meta({ description: "Number of valid runs per combination (default: 3) or per scenario (default: 1)." }),
});

/** A parsed study, with defaults filled in. */
export type Study = z.output<typeof studySchema>;

/** Returns true if a text is a study file. Studies and experiments can share a folder. */
export const isStudy = (text: string): boolean => /^["']?schema["']?: *["']?orrery\/study\//m.test(text);
