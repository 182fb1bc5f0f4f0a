import { readdirSync, readFileSync } from "node:fs";
import fc from "fast-check";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { z } from "zod";
import { InputError } from "../../../schema/errors.ts";
import { experimentSchema } from "../../../schema/experiment.ts";
import { networkSchema } from "../../../schema/keramik/network.ts";
import { simulationSchema } from "../../../schema/keramik/simulation.ts";
import { loadExperiment } from "../../../schema/load.ts";
import { isStudy } from "../../../schema/study/study.ts";
import type { SystemName } from "../../../schema/systems/index.ts";
import { caseCount } from "../../support/slice.ts";

type Node = z.core.JSONSchema.JSONSchema;

/** Candidate values. Each field is tested with the values that its schema accepts. */
const values = [
  true,
  false,
  1,
  2,
  4,
  5,
  30,
  40,
  0.5,
  "40s",
  "50s",
  "2ms",
  "3ms",
  "2Gi",
  "3Gi",
  "20/s",
  "30/s",
  "300m",
  "400m",
];
const strings = ["2Mbit/s", "3Mbit/s", "a", "b", "http://a.example", "http://b.example", `0x${"0a".repeat(20)}`];

/** Returns every leaf field of a schema that accepts at least two candidate values, with those values. */
function fieldsOf(node: Node, path = ""): { readonly path: string; readonly values: readonly unknown[] }[] {
  const nested = [
    ...[...(node.anyOf ?? []), ...(node.oneOf ?? [])].flatMap((variant) => fieldsOf(variant as Node, path)),
    ...Object.entries(node.properties ?? {}).flatMap(([key, property]) =>
      fieldsOf(property as Node, path === "" ? key : `${path}.${key}`),
    ),
    ...(node.items === undefined ? [] : fieldsOf(node.items as Node, `${path}[0]`)),
  ];
  if (nested.length > 0) return nested;
  const schema = z.fromJSONSchema(node);
  const accepted = [...(node.enum ?? []), ...values, ...strings].filter((value) => schema.safeParse(value).success);
  return accepted.length < 2 ? [] : [{ path, values: accepted }];
}

const examples = [
  ...readdirSync("examples")
    .filter((name) => name.endsWith(".yaml") && !isStudy(readFileSync(`examples/${name}`, "utf8")))
    .map((name) => {
      const { network } = parse(readFileSync(`examples/${name}`, "utf8"), { logLevel: "error" }) as {
        network: { system: SystemName };
      };
      return { files: [`examples/${name}`], schema: experimentSchema(network.system) };
    }),
  ...[networkSchema, simulationSchema].map((schema) => ({
    files: ["test/fixtures/keramik/today-go.yaml", "test/fixtures/keramik/today-simulation.yaml"],
    schema,
  })),
];
// Many examples share a schema, and finding its fields is slow.
const files = [...Map.groupBy(examples, ({ schema }): z.ZodType => schema)].flatMap(([schema, sharing]) => {
  const fields = fieldsOf(z.toJSONSchema(schema, { io: "input", unrepresentable: "any" }) as Node);
  return sharing.map(({ files }) => ({ files, fields }));
});

/** Returns the experiment with one override and whether a warning names the field, or undefined if it is rejected. */
async function loadWithOverride(file: readonly string[], path: string, value: unknown) {
  try {
    const { experiment, warnings } = await loadExperiment(file, { [path]: JSON.stringify(value) });
    const hasWarning = warnings.some((warning) => warning.path !== "" && path.startsWith(warning.path));
    return { experiment, hasWarning };
  } catch (error) {
    expect(error).toBeInstanceOf(InputError);
    return undefined;
  }
}

test("no override is silently ignored: two values for a field give different experiments, a warning or an error", async () => {
  const overrides = fc.constantFrom(...files).chain(({ files, fields }) =>
    fc.constantFrom(...fields).chain(({ path, values }) =>
      fc.record({
        files: fc.constant(files),
        path: fc.constant(path),
        values: fc.uniqueArray(fc.constantFrom(...values), { minLength: 2, maxLength: 2 }),
      }),
    ),
  );
  await fc.assert(
    fc.asyncProperty(overrides, async ({ files, path, values }) => {
      const [first, second] = await Promise.all(values.map((value) => loadWithOverride(files, path, value)));
      if (first === undefined || second === undefined || first.hasWarning || second.hasWarning) return;
      expect(first.experiment).not.toEqual(second.experiment);
    }),
    { numRuns: caseCount({ full: 100, slice: 20 }) },
  );
});

test.each([
  ["custom", "network.operations", "null", "network.operations"],
  ["kv", "faults[42949672].at", "5s", "the list index is too large"], // A list of this length would exhaust memory.
])("for %s.yaml, rejects --set %s=%s", async (file, path, value, message) => {
  const loading = loadExperiment(`examples/${file}.yaml`, { [path]: value });
  await expect(loading).rejects.toThrow(InputError);
  await expect(loading).rejects.toThrow(message);
});
