import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { z } from "zod";
import { customResourceDefinitions, type keramikFormats } from "../../../../schema/keramik/crd.ts";

const folder = "test/fixtures/keramik";

describe("the Keramik CRDs", () => {
  const validatorOf = (format: (typeof keramikFormats)[number], kind: string) => {
    const definition = customResourceDefinitions(format).find((crd) => kindOf(crd) === kind);
    const { versions } = (definition as { spec: { versions: { schema: { openAPIV3Schema: object } }[] } }).spec;
    return z.fromJSONSchema(versions[0]?.schema.openAPIV3Schema as Parameters<typeof z.fromJSONSchema>[0]);
  };
  const resources = readdirSync(folder).map((name) => ({
    name,
    resource: parse(readFileSync(`${folder}/${name}`, "utf8")) as { kind: string },
  }));
  const keramikResources = resources.filter(({ resource }) => resource.kind !== "Cluster");

  test.each(keramikResources)("accept $name", ({ resource }) => {
    expect(validatorOf("both", resource.kind).safeParse(resource).error).toBeUndefined();
  });

  test.each(keramikResources.filter(({ name }) => name.startsWith("today")))(
    "accept $name in the current format and reject it in the legacy format",
    ({ resource }) => {
      expect(validatorOf("today", resource.kind).safeParse(resource).success).toBe(true);
      expect(validatorOf("seed", resource.kind).safeParse(resource).success).toBe(false);
    },
  );

  test.each([
    ["zero replicas", "Network", { spec: { replicas: 0 } }],
    ["a missing replicas field", "Network", { spec: {} }],
    ["an unknown scenario", "Simulation", { spec: { scenario: "x", users: 1, runTime: 1 } }],
    ["a missing users field", "Simulation", { spec: { scenario: "ipfs-rpc", runTime: 1 } }],
    ["a missing spec", "Simulation", {}],
  ])("reject %s", (_, kind, resource) => {
    expect(validatorOf("both", kind).safeParse(resource).success).toBe(false);
  });
});

const kindOf = (definition: Readonly<Record<string, unknown>>): string =>
  (definition as { spec: { names: { kind: string } } }).spec.names.kind;
