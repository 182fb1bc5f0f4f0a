import type { DocumentShape } from "../../schema/systems/ceramic-workload.ts";
import type { Random } from "../core/random.ts";

/** The content of a document, by field name. */
export type Content = Readonly<Record<string, unknown>>;

const stringField = (length: number) => ({ type: "string", maxLength: length });
const integerField = (maximum: number) => ({ type: "integer", minimum: 0, maximum });

const small = {
  creator: stringField(80),
  radius: integerField(99),
  red: integerField(254),
  green: integerField(254),
  blue: integerField(254),
};
const large = {
  creator: stringField(80),
  name: stringField(100),
  description: stringField(250),
  tpe: integerField(1_000_000),
};
/** The JSON Schema properties of each document shape. They match Keramik's models. */
const properties = { small, large, kilobyte: { ...large, name: stringField(600), description: stringField(600) } };

/**
 * Returns the definition of a model (stream-model 5.4, version 1.0).
 *
 * @param name The model's name. Definitions with the same name, shape and signer yield the same model.
 */
export function modelDefinition(name: string, shape: DocumentShape): object {
  return {
    name,
    version: "1.0",
    description: `documents of the shape ${shape}`,
    accountRelation: { type: "list" },
    schema: {
      $schema: "https://json-schema.org/draft/2020-12/schema",
      type: "object",
      additionalProperties: false,
      properties: properties[shape],
      required: Object.keys(properties[shape]),
    },
  };
}

/** Returns the fields that peers must index so that queries can filter on them. */
export function indexedFields(shape: DocumentShape): object[] {
  return shape === "small" ? [] : [{ fields: [{ path: ["tpe"] }] }];
}

/**
 * Generates the content of a new document.
 *
 * @param index The document's index among its author's documents. Queries use it to distinguish them.
 */
export function newContent(shape: DocumentShape, creator: string, index: number, random: Random): Content {
  switch (shape) {
    case "small":
      return { creator, radius: random.below(100), ...randomColors(random) };
    case "large":
      return { creator, name: randomString(random, 20), description: String(index), tpe: 10 * (index + 1) };
    case "kilobyte":
      return {
        creator,
        name: randomString(random, 500),
        description: randomString(random, 500),
        tpe: 10 * (index + 1),
      };
  }
}

/** Returns a random update, with field values that differ from the current ones. */
export function randomChange(shape: DocumentShape, content: Content, random: Random): Content {
  if (shape === "small") {
    return { red: (Number(content.red) + 1 + random.below(253)) % 255 };
  }
  const tpe = Number(content.tpe);
  return { tpe: tpe > 0 && random.next() < 0.5 ? tpe - 1 : tpe + 1 };
}

/** Converts changed fields to a JSON patch. */
export function patchOf(fields: Content): object[] {
  return Object.entries(fields).map(([name, value]) => ({ op: "replace", path: `/${name}`, value }));
}

function randomColors(random: Random): Content {
  return { red: random.below(255), green: random.below(255), blue: random.below(255) };
}

const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

function randomString(random: Random, length: number): string {
  return Array.from({ length }, () => alphabet[random.below(alphabet.length)]).join("");
}
