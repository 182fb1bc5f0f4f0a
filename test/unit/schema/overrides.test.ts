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

type Node = z.core.JSONSchema.JSONSchema;

/** Values that fields are given: each field those that its schema takes. */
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
const texts = ["2Mbit/s", "3Mbit/s", "a", "b", "http://a.example", "http://b.example", `0x${"0a".repeat(20)}`];

/** Every field of a schema that holds no others, with values for it. */
function fieldsOf(node: Node, path = ""): { readonly path: string; readonly values: readonly unknown[] }[] {
  const inside = [
    ...[...(node.anyOf ?? []), ...(node.oneOf ?? [])].flatMap((one) => fieldsOf(one as Node, path)),
    ...Object.entries(node.properties ?? {}).flatMap(([key, one]) =>
      fieldsOf(one as Node, path === "" ? key : `${path}.${key}`),
    ),
    ...(node.items === undefined ? [] : fieldsOf(node.items as Node, `${path}[0]`)),
  ];
  if (inside.length > 0) return inside;
  const schema = z.fromJSONSchema(node);
  const taken = [...(node.enum ?? []), ...values, ...texts].filter((value) => schema.safeParse(value).success);
  return taken.length < 2 ? [] : [{ path, values: taken }];
}

const files = [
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
].map(({ files, schema }) => ({
  files,
  fields: fieldsOf(z.toJSONSchema(schema, { io: "input", unrepresentable: "any" }) as Node),
}));

/** The experiment with a field changed, and whether a warning names the field; undefined when it is refused. */
async function changed(file: readonly string[], path: string, value: unknown) {
  try {
    const { experiment, warnings } = await loadExperiment(file, { [path]: JSON.stringify(value) });
    const isTold = warnings.some((warning) => warning.path !== "" && path.startsWith(warning.path));
    return { experiment, isTold };
  } catch (error) {
    expect(error).toBeInstanceOf(InputError);
    return undefined;
  }
}

test("two values of a field make two experiments, or something is said", async () => {
  const drawn = fc.constantFrom(...files).chain(({ files, fields }) =>
    fc.constantFrom(...fields).chain(({ path, values }) =>
      fc.record({
        files: fc.constant(files),
        path: fc.constant(path),
        values: fc.uniqueArray(fc.constantFrom(...values), { minLength: 2, maxLength: 2 }),
      }),
    ),
  );
  await fc.assert(
    fc.asyncProperty(drawn, async ({ files, path, values }) => {
      const [one, other] = await Promise.all(values.map((value) => changed(files, path, value)));
      if (one === undefined || other === undefined || one.isTold || other.isTold) return;
      expect(one.experiment).not.toEqual(other.experiment);
    }),
    { numRuns: 100 },
  );
});

test.each([
  ["custom", "network.operations", "null", "network.operations"],
  ["kv", "faults[42949672].at", "5s", "the list index is too large"], // it would fill the memory
])("%s.yaml with %s=%s is refused", async (file, path, value, message) => {
  const refused = loadExperiment(`examples/${file}.yaml`, { [path]: value });
  await expect(refused).rejects.toThrow(InputError);
  await expect(refused).rejects.toThrow(message);
});
