import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import type { V1StatefulSet } from "@kubernetes/client-node";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { parseDeployedObjects } from "../../../components/kubernetes/deployed.ts";
import { buildDataRecord, compareData, deployedDataRecord } from "../../../components/kubernetes/stored-data.ts";
import { storedData } from "../../../components/systems.ts";
import { loadExperiment } from "../../../schema/load.ts";
import { sampleGraph } from "../../../stacks/sample.ts";
import { targetTraits } from "../../../targets/registry.ts";
import { recorded, recordedPath, releases } from "../../support/releases.ts";

const fieldsSchema = z.record(z.string(), z.unknown());
const resourceSchema = z.object({ urn: z.string(), inputs: fieldsSchema });
const graphSchema = z.array(resourceSchema);
type Resource = z.output<typeof graphSchema>[number];

/**
 * Returns true for a genesis ConfigMap. Its name must stay the same across upgrades, because nodes refuse to use their
 * stored data if the genesis block changes.
 */
const isGenesis = ({ urn }: Resource): boolean => urn.includes("::network-genesis-");

/** Returns the immutable fields. Pulumi replaces the entire object if one of these fields changes. */
function immutableFields(resource: Resource): unknown {
  const { metadata, spec } = resource.inputs as unknown as V1StatefulSet;
  const { serviceName, selector, podManagementPolicy, volumeClaimTemplates } = spec ?? { selector: {}, template: {} };
  return { name: metadata?.name, serviceName, selector, podManagementPolicy, volumeClaimTemplates };
}

/** Returns true if replacing or deleting the resource would make pods lose their volumes. */
const keepsData = (resource: Resource): boolean =>
  ["Namespace", "PersistentVolume", "PersistentVolumeClaim"].includes(String(resource.inputs.kind)) ||
  isGenesis(resource) ||
  ((resource.inputs as unknown as V1StatefulSet).spec?.volumeClaimTemplates ?? []).length > 0;

/** Identifies a resource by its parent's type, its type and its name, because rendered URNs omit other ancestors. */
function resourceKey({ urn }: Pick<Resource, "urn">): string {
  const [, , types = "", name] = urn.split("::");
  return `${types.split("$").slice(-2).join("$")} ${name}`;
}

const examples = await Promise.all(
  releases.map(async (release) => {
    const graphs = await recorded(release, "graphs.json.gz", z.record(z.string(), graphSchema));
    return Object.entries(graphs).map(([name, graph]) => ({ release, name, file: `examples/${name}`, graph }));
  }),
);
const stateSchema = z.object({
  deployment: z.object({ resources: z.array(resourceSchema.extend({ inputs: fieldsSchema.default({}) })) }),
});
const stacks = await Promise.all(
  releases
    .filter((release) => existsSync(recordedPath(release, "stacks")))
    .map(async (release) => {
      // A user's own program has no experiment file to render. The suite `releases` updates its stack on a cluster.
      const names = (await readdir(recordedPath(release, "stacks"))).filter((name) => !name.endsWith("-program"));
      return await Promise.all(
        names.map(async (name) => {
          const { deployment } = await recorded(release, `stacks/${name}/state.json.gz`, stateSchema);
          return { release, name: `stack ${name}`, file: `stacks/${name}/${name}.json`, graph: deployment.resources };
        }),
      );
    }),
);

describe.each([...examples, ...stacks].flat())("$name deployed with release $release", ({ release, file, graph }) => {
  const deployed = parseDeployedObjects(graph.map(({ inputs }) => inputs));

  test("an upgrade does not replace or delete any volume claim, genesis ConfigMap, or StatefulSet that has volumes", async () => {
    const { experiment } = await loadExperiment(recordedPath(release, file));
    const target = await targetTraits("local");
    const current = new Map(
      (await sampleGraph(experiment, { run: "sample", target, deployed })).map((resource) => [
        resourceKey(resource),
        resource,
      ]),
    );
    const before = graph.filter(keepsData);
    expect(before.length).toBeGreaterThan(0);
    for (const resource of before) {
      const now = current.get(resourceKey(resource));
      expect(now, `${resource.urn} would be deleted`).toBeDefined();
      if (now !== undefined) expect(immutableFields(now), resource.urn).toEqual(immutableFields(resource));
    }
  });

  test("an upgrade keeps the stored data", async () => {
    const { experiment } = await loadExperiment(recordedPath(release, file));
    const desired = storedData(experiment, await targetTraits("local"));
    const deployedRecord = deployedDataRecord(deployed, desired);
    expect(Object.keys(deployedRecord)).toEqual(expect.arrayContaining(["name", "network.system"]));
    expect(compareData(deployedRecord, buildDataRecord(desired))).toEqual([]);
  });
});
