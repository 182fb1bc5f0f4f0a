import { expect, test } from "vitest";
import { experimentSchema } from "../../../schema/experiment.ts";
import { experimentJsonSchema, type JsonSchema, writtenJsonSchema } from "../../../schema/json-schema.ts";
import { systemNames } from "../../../schema/systems/index.ts";

test("the JSON Schema for editors matches each system's schema after its $refs are resolved", () => {
  const { $defs, anyOf } = experimentJsonSchema();
  const definitionOf = ($ref: unknown) => ($defs as JsonSchema)[String($ref).replace("#/$defs/", "")];
  const resolved = JSON.stringify(anyOf, (_, part) => (part?.$ref === undefined ? part : definitionOf(part.$ref)));
  const systemSchemas = systemNames()
    .map((name) => experimentSchema(name))
    .map((schema) => writtenJsonSchema(schema));
  expect(JSON.parse(resolved).slice(0, systemSchemas.length)).toMatchObject(
    systemSchemas.map(({ $schema: _, ...system }) => system),
  );
});
