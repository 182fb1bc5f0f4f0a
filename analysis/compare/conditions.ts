import { Document } from "yaml";
import { z } from "zod";
import { type Experiment, experimentSchema } from "../../schema/experiment.ts";
import { withoutImages } from "../../schema/images/image-references.ts";
import { systemNames } from "../../schema/systems/index.ts";

/** Settings by path, as JSON text. */
type Conditions = Readonly<Record<string, string>>;

/** The experiment by path, without what may differ: names, seed, what is wanted of it, and the images under test. */
export function experimentConditions(experiment: Experiment): Conditions {
  const { schema: _version, name: _name, seed: _seed, objectives: _wanted, ttl: _ttl, ...rest } = experiment;
  return flatten({ ...rest, network: withoutImages(rest.network), actions: withoutImages(rest.actions) });
}

/** Conditions that an earlier version stored, as today's has them: settings that came since have their defaults. */
export function todaysConditions(stored: Conditions): Conditions {
  const system = systemNames().find((name) => JSON.stringify(name) === stored["network.system"]);
  if (system === undefined) return stored;
  return experimentConditions(withDefaults(experimentSchema(system), unflatten(stored)) as Experiment);
}

/** The values in an object by path, as JSON text; arrays are one value. */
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
  const whole = new Document({});
  for (const [path, text] of Object.entries(values)) whole.setIn(path.split("."), JSON.parse(text));
  return whole.toJS();
}

/**
 * Fills in the fields that a resolved value lacks because they came into its schema later: each gets its default. Fields
 * without one stay absent, and fields that the schema does not know stay as they are.
 */
function withDefaults(schema: z.core.$ZodType, value: unknown): unknown {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault) {
    return withDefaults(schema.unwrap(), value);
  }
  if (schema instanceof z.ZodUnion) {
    const option = schema.options.find((one) => isOf(one, value));
    return option === undefined ? value : withDefaults(option, value);
  }
  if (schema instanceof z.ZodPipe && schema.in instanceof z.ZodUnion) {
    return withDefaults(schema.in, value); // what comes after the choice keeps the form
  }
  if (schema instanceof z.ZodPipe && isOf(schema.in, value)) {
    return schema.safeParse(value).data ?? value; // a form that is read and never written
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
  return Object.fromEntries([...fields, ...unknown]); // in the schema's order, as parsing has it
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** True for objects that have no other fields than the schema, and the same constants. */
function isOf(schema: z.core.$ZodType, value: unknown): boolean {
  if (schema instanceof z.ZodPipe) return isOf(schema.in, value);
  if (!(schema instanceof z.ZodObject) || !isObject(value)) return false;
  return Object.entries(value).every(([key, inner]) => {
    const field = schema.shape[key];
    return field instanceof z.ZodLiteral ? field.safeParse(inner).success : field !== undefined;
  });
}
