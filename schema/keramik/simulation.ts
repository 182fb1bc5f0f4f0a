import { z } from "zod";
import { ceramicScenarios } from "../systems/ceramic-workload.ts";
import { keramikVersion, metadata, pullPolicy } from "./common-fields.ts";

const scenarioNames = Object.keys(ceramicScenarios);

const minutes = z
  .int()
  .min(1)
  .max(24 * 60);

const simulationFields = {
  scenario: z
    .enum(scenarioNames, { error: (issue) => unknownScenario(issue.input) })
    .meta({ description: "Scenario that users run." }),
  users: z
    .int()
    .min(1)
    .max(1_000_000)
    .meta({ description: "Users per peer; in the legacy format, the total for all peers." }),
  image: z.string().min(1).optional(),
  imagePullPolicy: pullPolicy.optional(),
  throttleRequests: z.int().min(1).optional().meta({ description: "Requests per second per worker." }),
  successRequestTarget: z.int().min(0).optional(),
  devMode: z.boolean().optional(),
  logLevel: z.enum(["warn", "info", "debug", "trace"]).optional(),
  anchorWaitTime: z
    .int()
    .min(0)
    .max(86_400)
    .optional()
    .meta({ description: "Time to wait before checking anchors.", unit: "s" }),
  casNetwork: z.string().optional(),
  casController: z.string().optional(),
};

function unknownScenario(input: unknown): string {
  return `there is no scenario ${JSON.stringify(input)}; there are ${scenarioNames.join(", ")}`;
}

const runTime = minutes.meta({ description: "Duration of the load.", unit: "min" });
const runTimeRule = "give the run time once, as runTime or, in the old spelling, as run_time";

/** The schemas of `Simulation.spec` by format: current (`today`), Keramik's first version (`seed`), and `both`. */
export const simulationSpecs = {
  today: z.strictObject({ ...simulationFields, runTime }),
  seed: z.strictObject({ ...simulationFields, run_time: runTime }),
  both: z
    .strictObject({ ...simulationFields, runTime: runTime.optional(), run_time: runTime.optional() })
    .refine((written) => (written.runTime === undefined) !== (written.run_time === undefined), { error: runTimeRule })
    .meta({
      "x-kubernetes-validations": [{ rule: "has(self.runTime) != has(self.run_time)", message: runTimeRule }],
    }),
};

export const simulationSchema = z.strictObject({
  apiVersion: z.literal(keramikVersion),
  kind: z.literal("Simulation"),
  metadata: metadata.extend({ namespace: z.string().optional() }),
  spec: simulationSpecs.both,
  status: z.looseObject({ nonce: z.uint32().optional() }).optional(),
});

export type KeramikSimulation = z.output<typeof simulationSchema>;
