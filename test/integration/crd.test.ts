import { readdirSync, readFileSync } from "node:fs";
import { ApiException, CustomObjectsApi } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { parse } from "yaml";
import { customResourceDefinitions, type KeramikFormat } from "../../schema/keramik/crd.ts";
import { cluster } from "../support/cluster.ts";

const folder = "test/fixtures/keramik";
const group = "keramik.3box.io";

interface Resource {
  readonly kind: string;
  readonly spec: Readonly<Record<string, unknown>>;
}

const resources = readdirSync(folder)
  .filter((name) => name.endsWith(".yaml"))
  .map((name) => ({ name, resource: parse(readFileSync(`${folder}/${name}`, "utf8")) as Resource }))
  .filter(({ resource }) => resource.kind !== "Cluster");

interface Definition {
  readonly metadata: { readonly name: string };
  readonly spec: unknown;
}

const definitionsOf = (format: KeramikFormat): Definition[] =>
  customResourceDefinitions(format) as unknown as Definition[];

/** The CRDs are sent as plain objects, because the client's CRD type would drop the schema extensions. */
const crds = { group: "apiextensions.k8s.io", version: "v1", plural: "customresourcedefinitions" };

/** Only a real API server can verify that a schema is structural, and evaluate its validation rules. */
describe.skipIf(!cluster.available)("Keramik resources on a real API server", () => {
  let objects: CustomObjectsApi;

  beforeAll(async () => {
    const config = cluster.config();
    objects = config.makeApiClient(CustomObjectsApi);
    for (const body of definitionsOf("both")) {
      await objects.createClusterCustomObject({ ...crds, body });
    }
    const served = async (): Promise<void> => {
      await dryRun({ kind: "Network", spec: { replicas: 1 } });
      await dryRun({ kind: "Simulation", spec: { scenario: "ipfs-rpc", users: 1, runTime: 1 } });
    };
    await vi.waitFor(served, { timeout: 60_000, interval: 500 });
  });

  afterAll(async () => {
    for (const { metadata } of definitionsOf("both")) {
      await objects.deleteClusterCustomObject({ ...crds, name: metadata.name });
    }
  });

  /** Validates a resource on the server, including unknown fields, without storing the resource. */
  async function dryRun({ kind, spec }: Resource): Promise<void> {
    const version = "v1alpha1";
    const body = { apiVersion: `${group}/${version}`, kind, metadata: { name: "checked" }, spec };
    const options = { group, version, body, dryRun: "All", fieldValidation: "Strict" };
    await (kind === "Network"
      ? objects.createClusterCustomObject({ ...options, plural: "networks" })
      : objects.createNamespacedCustomObject({ ...options, plural: "simulations", namespace: "default" }));
  }

  async function validationError(resource: Resource): Promise<string> {
    try {
      await dryRun(resource);
    } catch (error) {
      if (error instanceof ApiException) {
        return String(error.body);
      }
      throw error;
    }
    return "";
  }

  test.each(resources)("$name is valid", async ({ resource }) => {
    expect(await validationError(resource)).toBe("");
  });

  test.each([
    ["zero replicas", "Network", { replicas: 0 }, /replicas/],
    ["an unknown field", "Network", { replicas: 1, replica: 2 }, /unknown field .*spec\.replica/],
    ["an unknown type", "Network", { replicas: 1, networkType: "moon" }, /networkType/],
    ["an unknown scenario", "Simulation", { scenario: "x", users: 1, runTime: 1 }, /scenario/],
    ["no run time", "Simulation", { scenario: "ipfs-rpc", users: 1 }, /give the run time once/],
    [
      "two run times",
      "Simulation",
      { scenario: "ipfs-rpc", users: 1, runTime: 1, run_time: 1 },
      /give the run time once/,
    ],
  ])("a resource with %s is rejected", async (_, kind, spec, message) => {
    expect(await validationError({ kind, spec })).toMatch(message);
  });

  test.each<KeramikFormat>(["today", "seed"])("the server accepts the CRDs in the `%s` format", async (format) => {
    for (const body of definitionsOf(format)) {
      const { name } = body.metadata;
      const current = (await objects.getClusterCustomObject({ ...crds, name })) as object;
      await objects.replaceClusterCustomObject({
        ...crds,
        name,
        body: { ...current, spec: body.spec },
        dryRun: "All",
      });
    }
  });
});
