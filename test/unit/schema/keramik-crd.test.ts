import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { z } from "zod";
import { customResourceDefinitions, type keramikFormats } from "../../../schema/keramik/crd.ts";
import { orrery } from "../../support/cli.ts";

const folder = "test/fixtures/keramik";

describe("the CRDs", () => {
  const validatorOf = (spelling: (typeof keramikFormats)[number], kind: string) => {
    const definition = customResourceDefinitions(spelling).find((one) => kindOf(one) === kind);
    const { versions } = (definition as { spec: { versions: { schema: { openAPIV3Schema: object } }[] } }).spec;
    return z.fromJSONSchema(versions[0]?.schema.openAPIV3Schema as Parameters<typeof z.fromJSONSchema>[0]);
  };
  const resources = readdirSync(folder).map((name) => ({
    name,
    resource: parse(readFileSync(`${folder}/${name}`, "utf8")) as { kind: string },
  }));
  const own = resources.filter(({ resource }) => resource.kind !== "Cluster");

  test.each(own)("$name is valid", ({ resource }) => {
    expect(validatorOf("both", resource.kind).safeParse(resource).error).toBeUndefined();
  });

  test.each(own.filter(({ name }) => name.startsWith("today")))(
    "$name is valid as today's spelling only",
    ({ resource }) => {
      expect(validatorOf("today", resource.kind).safeParse(resource).success).toBe(true);
      expect(validatorOf("seed", resource.kind).safeParse(resource).success).toBe(false);
    },
  );

  test.each([
    ["zero replicas", "Network", { spec: { replicas: 0 } }],
    ["no replicas", "Network", { spec: {} }],
    ["an unknown scenario", "Simulation", { spec: { scenario: "x", users: 1, runTime: 1 } }],
    ["no users", "Simulation", { spec: { scenario: "ipfs-rpc", runTime: 1 } }],
    ["no spec", "Simulation", {}],
  ])("refuse %s", (_, kind, resource) => {
    expect(validatorOf("both", kind).safeParse(resource).success).toBe(false);
  });

  test("are what the command writes", async () => {
    const { code, stdout } = await orrery(["crd", "--spelling", "seed", "--json"]);
    expect(code).toBe(0);
    expect(JSON.parse(stdout)).toEqual(JSON.parse(JSON.stringify(customResourceDefinitions("seed"))));
  });
});

const kindOf = (definition: Readonly<Record<string, unknown>>): string =>
  (definition as { spec: { names: { kind: string } } }).spec.names.kind;
