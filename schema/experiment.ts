import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { actionSchema } from "./actions/actions.ts";
import { requestActionSchema } from "./actions/request-action.ts";
import { imageUpgradeSchema, withHaltLine } from "./actions/upgrades.ts";
import { captureSchema } from "./capture/section.ts";
import type { MeasuredSystem } from "./checkers/measured-system.ts";
import { allCheckers } from "./checkers/registry.ts";
import { faultSchema } from "./faults/faults.ts";
import { linkFaultKinds } from "./faults/link-faults.ts";
import { withDeadline } from "./faults/timing.ts";
import { objectiveSchema } from "./objectives/objectives.ts";
import { failoverRequirements } from "./objectives/sample-requirements.ts";
import { observeSchema } from "./observe/observe.ts";
import { placementSchema } from "./placement/section.ts";
import { cardSchema } from "./study/card-section.ts";
import { type AnySystem, type SystemName, systems, withSectionOverrides } from "./systems/index.ts";
import { cpuSchema, durationSchema } from "./units.ts";
import { arrivalSchema } from "./workload/arrival.ts";

/** The version of the experiment file format that this program reads. */
export const experimentSchemaVersion = "orrery/v1";

const phasesSchema = z
  .strictObject({
    warmup: durationSchema({ max: "24h" }).prefault("5s").meta({ description: "Load that is sent but not judged." }),
    measure: durationSchema({ min: "1s", max: "24h" }).meta({
      description: "Load that is judged; fault times are relative to its start.",
      examples: ["30s"],
    }),
    cooldown: durationSchema({ max: "1h" }).prefault("2s").meta({
      description:
        "Longest wait between the load and the final checks. It ends early once all responses have arrived and the last fault has been over for 15 s; the checks can then use the rest. Custom checkers, and systems that measure after the load, always get all of it.",
    }),
  })
  .meta({ description: "Phases of a run." });

function operationsSchema({ operations, followUps }: Pick<AnySystem, "operations" | "followUps">) {
  const weight = z.number().positive().max(1_000_000);
  const [first = "get", second] = operations;
  const example = { [first]: 1, ...(second === undefined ? {} : { [second]: followUps === undefined ? 9 : 1 }) };
  return z
    .partialRecord(operations.length === 0 ? z.string() : z.enum(operations), weight)
    .refine((weights) => Object.keys(weights).length > 0, {
      error: `name at least one operation of ${operations.join(", ")}`,
    })
    .meta({ description: "Operations to send, with their relative weights.", examples: [example] });
}

/** The parts of a system definition that are needed to build its experiment schema. */
type Definition = MeasuredSystem &
  Pick<AnySystem, "roles" | "faults" | "validators"> & { readonly network: z.ZodType; readonly parameters: z.ZodType };

/** Builds the experiment schema of one system from the shared fields and the system-specific sections. */
function experimentSchemaOf<D extends Definition>(definition: D, recorded = false) {
  const network: D["network"] = definition.network;
  const parameters: D["parameters"] = definition.parameters;
  const { upgrade = imageUpgradeSchema, haltLine } = definition as D & Partial<Pick<AnySystem, "upgrade" | "haltLine">>;
  const hasGroups = "groups" in definition;
  const schema = z.strictObject({
    schema: z.literal(experimentSchemaVersion, {
      error: (issue) => `${JSON.stringify(issue.input)} is not a version this program reads`,
    }),
    name: z
      .string()
      .regex(/^[a-z]([a-z0-9-]{0,38}[a-z0-9])?$/, {
        error: "a name is 1 to 40 lower-case letters, digits and dashes, starting with a letter",
      })
      .meta({ description: "Name of the experiment, also used for its stack and namespace.", examples: ["kv"] }),
    seed: z
      .int()
      .min(0)
      .max(2 ** 32 - 1)
      .default(1)
      .meta({ description: "Seed for all random choices; the same seed gives the same plan and the same load." }),
    network,
    placement: placementSchema.optional(),
    maxCpuRequest: cpuSchema({ min: "1m", max: "64" })
      .optional()
      .meta({
        description:
          "Highest CPU request of any container of the network. It lowers higher requests, so that more fits on a cluster, and leaves the limits as they are.",
        examples: ["50m"],
      }),
    workload: z
      .strictObject({
        operations: operationsSchema(definition),
        arrival: arrivalSchema,
        phases: phasesSchema,
        workers: z
          .int()
          .min(1)
          .max(100)
          .default(1)
          .meta({ description: "Parallel driver pods that share the load.", unit: "pods" }),
        timeout: durationSchema({ min: "10ms", max: "10m" })
          .prefault("5s")
          .meta({ description: "An operation fails if it gets no response within this time." }),
        parameters,
      })
      .meta({ description: "The load to send to the network." }),
    faults: z
      .array(faultSchema(definition.roles, definition.faults, definition.validators, hasGroups))
      .max(256)
      .default([])
      .meta({ description: "Faults to inject during the run." }),
    prepareFor: z
      .array(z.enum([...linkFaultKinds, ...definition.faults]))
      .optional()
      .meta({
        description:
          "Deploy everything that these kinds of faults need, so that later runs with them do not change the network. `start` also prepares for downtimes.",
        examples: [["partition", "start"]],
      }),
    stopOnViolation: z.boolean().optional().meta({
      description:
        "End the run as soon as a checker sees a violation during the load, such as a fork. Lost writes are detected only after the load.",
    }),
    actions: z
      .array(actionSchema(withHaltLine(upgrade, haltLine), requestActionSchema(definition.roles, hasGroups)))
      .max(64)
      .default([])
      .meta({
        description:
          "Operator actions during the run, while the network is serving: upgrades, membership changes and requests.",
      }),
    objectives: z
      .array(objectiveSchema(definition, recorded))
      .max(256)
      .default([])
      .meta({ description: "Conditions that the run must meet to pass." }),
    waive: z
      .array(z.string())
      .max(64)
      .optional()
      .meta({
        description: "Properties that the run does not have to show. The verdict lists them as not checked.",
        examples: [["catch-up"]],
      }),
    recover: durationSchema({ min: "5s", max: "1h" })
      .optional()
      .meta({
        description:
          "Time after the last fault within which the network must make progress again. It also extends the deadlines at the end of a run. Default: only those deadlines.",
        examples: ["15s"],
      }),
    usualGap: durationSchema({ min: "1ms", max: "1h" })
      .optional()
      .meta({
        description:
          "Longest time without a final block or a successful operation that is normal without a fault. Default: the maximum of an objective on such gaps, and otherwise what the start of the run shows.",
        examples: ["12s"],
      }),
    observe: observeSchema,
    capture: captureSchema.optional(),
    card: cardSchema.optional(),
    ttl: durationSchema({ min: "10m", max: "8760h" })
      .optional()
      .meta({
        description:
          "Time after the last `up` or `run` after which `orrery gc`, run by any user, may delete the network. If unset, the network stays until it is destroyed.",
        examples: ["8h"],
      }),
  });
  return schema.overwrite((experiment) => ({
    ...experiment,
    ...withDefaultDeadlines(experiment as unknown as TimedSections),
  }));
}

interface TimedSections {
  readonly workload: { readonly phases: { readonly measure: number } };
  readonly faults: readonly { readonly at: number }[];
  readonly actions: readonly { readonly at: number }[];
}

/** Fills in the default `by` of faults and actions, which depends on the measure phase. */
function withDefaultDeadlines({ workload, faults, actions }: TimedSections): object {
  const fill = (one: { readonly at: number }) =>
    withDeadline(one, workload.phases.measure - failoverRequirements.onsetMs);
  return { faults: faults.map(fill), actions: actions.map(fill) };
}

/**
 * Registers the system of a package, so that its experiments can be loaded.
 *
 * @throws Error if the definition lacks a part that its schema needs
 */
export function addSystem(definition: Definition & { readonly system: string }): void {
  experimentSchemaOf(definition);
  Object.assign(systems, { [definition.system]: definition });
}

/** Schemas by system definition. They are created on first use, which is slow and needs the registered checkers. */
const schemaCaches = { written: new WeakMap<object, object>(), recorded: new WeakMap<object, object>() };

/**
 * Returns the experiment schema of a system.
 *
 * @param recorded The experiment has been run, so objectives that earlier versions accepted are accepted.
 */
export function experimentSchema<Name extends SystemName>(system: Name, recorded = false): Schemas[Name] {
  const definition: Definition = systems[system];
  const cache = recorded ? schemaCaches.recorded : schemaCaches.written;
  if (!cache.has(definition)) cache.set(definition, experimentSchemaOf(definition, recorded));
  return cache.get(definition) as Schemas[Name];
}

/**
 * The latest schema that depends on a `network` section. Studies load many variants of one experiment, and building
 * the schema takes longer than parsing with it.
 */
let latestDescribed: { readonly inputs: unknown; readonly schema: Schemas[SystemName] } | undefined;

/** Returns the schema for one experiment, including the operations and roles that its `network` section defines. */
export function schemaFor(system: SystemName, network: unknown, recorded: boolean): Schemas[SystemName] {
  const definition = systems[system];
  if (!("described" in definition)) return experimentSchema(system, recorded);
  const described = withSectionOverrides(definition, network);
  const inputs = { described, recorded, checkers: allCheckers() };
  if (latestDescribed === undefined || !isDeepStrictEqual(latestDescribed.inputs, inputs)) {
    latestDescribed = { inputs, schema: experimentSchemaOf(described, recorded) as unknown as Schemas[SystemName] };
  }
  return latestDescribed.schema;
}

/** The experiment type for a system from an external package, derived from the type of its definition. */
export type ExperimentWith<D extends Definition> = z.output<ReturnType<typeof experimentSchemaOf<D>>>;

type Schemas = { readonly [Name in SystemName]: ReturnType<typeof experimentSchemaOf<(typeof systems)[Name]>> };
/** An experiment as a user writes it. */
export type WrittenExperiment = z.input<Schemas[keyof Schemas]>;
/** A parsed experiment, with all defaults filled in and all quantities converted to numbers. */
export type Experiment = z.output<Schemas[keyof Schemas]>;
/** A parsed experiment of one specific system. */
export type ExperimentOf<Name extends SystemName> = z.output<Schemas[Name]>;
