import { expect, test } from "vitest";
import { experimentSchema } from "../../../schema/experiment.ts";
import { experimentJsonSchema, type JsonSchema, writtenJsonSchema } from "../../../schema/json-schema.ts";
import { systemNames } from "../../../schema/systems/index.ts";

test("with its references followed, the schema for editors says of each system what the system's own says", () => {
  const { $defs, anyOf } = experimentJsonSchema();
  const definitionOf = ($ref: unknown) => ($defs as JsonSchema)[String($ref).replace("#/$defs/", "")];
  const followed = JSON.stringify(anyOf, (_, part) => (part?.$ref === undefined ? part : definitionOf(part.$ref)));
  const own = systemNames()
    .map((name) => experimentSchema(name))
    .map((schema) => writtenJsonSchema(schema));
  expect(JSON.parse(followed)).toMatchObject(own.map(({ $schema: _, ...system }) => system));
});
