import { Document } from "yaml";
import { z } from "zod";
import { type Experiment, experimentSchema } from "../../schema/experiment.ts";
import { withoutImages } from "../../schema/images/image-references.ts";
import { systemNames } from "../../schema/systems/index.ts";

/** Maps the path of each setting to its value as JSON text. */
type Conditions = Readonly<Record<string, string>>;

/**
 * Flattens an experiment into the settings that comparable runs must share. The name, seed, objectives, TTL and images
 * under test are omitted.
 */
export function experimentConditions(experiment: Experiment): Conditions {
  const { schema: _version, name: _name, seed: _seed, objectives: _wanted, ttl: _ttl, ...rest } = experiment;
  return flatten({ ...rest, network: withoutImages(rest.network), actions: withoutImages(rest.actions) });
}

/**
 * Upgrades conditions that an earlier version of Orrery stored, by adding the defaults of settings that were introduced
 * later.
 */
export function upgradeConditions(stored: Conditions): Conditions {
  const system = systemNames().find((name) => JSON.stringify(name) === stored["network.system"]);
  if (system === undefined) return stored;
  return experimentConditions(withDefaults(experimentSchema(system), unflatten(stored)) as Experiment);
}

/** Flattens an object into a map from dotted paths to JSON text. An array counts as a single value. */
export function flatten(value: unknown, path = ""): Record<string, string> {
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    return { [path]: JSON.stringify(value) };
  }
  return Object.assign(
    {},
    ...Object.entries(value)
      .filter(([, inner]) => inner !== undefined)
      .map(([key, inner]) => flatten(inner, path === "" ? key : `${path}.${key}`)),
  );
}

function unflatten(values: Conditions): unknown {
  const document = new Document({});
  for (const [path, text] of Object.entries(values)) document.setIn(path.split("."), JSON.parse(text));
  return document.toJS();
}

/**
 * Adds the defaults of fields that were added to the schema after a value was resolved. Fields without a default stay
 * absent, and fields that the schema does not know are kept.
 */
function withDefaults(schema: z.core.$ZodType, value: unknown): unknown {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault) {
    return withDefaults(schema.unwrap(), value);
  }
  if (schema instanceof z.ZodUnion) {
    const option = schema.options.find((one) => matchesObjectSchema(one, value));
    return option === undefined ? value : withDefaults(option, value);
  }
  if (schema instanceof z.ZodPipe && schema.in instanceof z.ZodUnion) {
    return withDefaults(schema.in, value); // The step after the union does not change the shape of the value.
  }
  if (schema instanceof z.ZodPipe && matchesObjectSchema(schema.in, value)) {
    // This is an input-only form, which parsing converts to the current one.
    return schema.safeParse(value).data ?? value;
  }
  if (schema instanceof z.ZodArray && Array.isArray(value)) {
    return value.map((element) => withDefaults(schema.element, element));
  }
  if (!(schema instanceof z.ZodObject) || !isObject(value)) return value;
  const fields = Object.entries(schema.shape).map(([key, field]) => [
    key,
    value[key] === undefined ? z.safeParse(field, undefined).data : withDefaults(field, value[key]),
  ]);
  const unknown = Object.entries(value).filter(([key]) => !(key in schema.shape));
  return Object.fromEntries([...fields, ...unknown]); // The keys are in schema order, as they are after parsing.
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Returns true if a value is an object that has no fields outside the schema and matches its literal fields. */
function matchesObjectSchema(schema: z.core.$ZodType, value: unknown): boolean {
  if (schema instanceof z.ZodPipe) return matchesObjectSchema(schema.in, value);
  if (!(schema instanceof z.ZodObject) || !isObject(value)) return false;
  return Object.entries(value).every(([key, inner]) => {
    const field = schema.shape[key];
    return field instanceof z.ZodLiteral ? field.safeParse(inner).success : field !== undefined;
  });
}
