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

/** The first block of a chain: nodes refuse their volumes when it is another. Its name has to stay; its content is never changed. */
const isFirstBlock = ({ urn }: Resource): boolean => urn.includes("::network-genesis-");

/** Settings that Kubernetes never changes: Pulumi replaces the whole object where one is another. */
function fixedSettings(resource: Resource): unknown {
  const { metadata, spec } = resource.inputs as unknown as V1StatefulSet;
  const { serviceName, selector, podManagementPolicy, volumeClaimTemplates } = spec ?? { selector: {}, template: {} };
  return { name: metadata?.name, serviceName, selector, podManagementPolicy, volumeClaimTemplates };
}

/** Objects whose replacement or deletion takes volumes from the programs that use them. */
const keepsData = (resource: Resource): boolean =>
  ["Namespace", "PersistentVolume", "PersistentVolumeClaim"].includes(String(resource.inputs.kind)) ||
  isFirstBlock(resource) ||
  ((resource.inputs as unknown as V1StatefulSet).spec?.volumeClaimTemplates ?? []).length > 0;

/** Type, parent's type and name of a resource: rendered URNs name no parents above that. */
function placeOf({ urn }: Pick<Resource, "urn">): string {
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
      const names = await readdir(recordedPath(release, "stacks"));
      return await Promise.all(
        names.map(async (name) => {
          const { deployment } = await recorded(release, `stacks/${name}/state.json.gz`, stateSchema);
          return { release, name: `stack ${name}`, file: `stacks/${name}/${name}.json`, graph: deployment.resources };
        }),
      );
    }),
);

describe.each([...examples, ...stacks].flat())("$name deployed with $release", ({ release, file, graph }) => {
  const deployed = parseDeployedObjects(graph.map(({ inputs }) => inputs));

  test("no StatefulSet with volumes is replaced, no claim deleted, and no chain begun anew", async () => {
    const { experiment } = await loadExperiment(recordedPath(release, file));
    const target = await targetTraits("local");
    const today = new Map(
      (await sampleGraph(experiment, { run: "sample", target, deployed })).map((resource) => [
        placeOf(resource),
        resource,
      ]),
    );
    const before = graph.filter(keepsData);
    expect(before.length).toBeGreaterThan(0);
    for (const resource of before) {
      const now = today.get(placeOf(resource));
      expect(now, `${resource.urn} would be deleted`).toBeDefined();
      if (now !== undefined) expect(fixedSettings(now), resource.urn).toEqual(fixedSettings(resource));
    }
  });

  test("its data is kept", async () => {
    const { experiment } = await loadExperiment(recordedPath(release, file));
    const wanted = storedData(experiment, await targetTraits("local"));
    const known = deployedDataRecord(deployed, wanted);
    expect(Object.keys(known)).toEqual(expect.arrayContaining(["name", "network.system"]));
    expect(compareData(known, buildDataRecord(wanted))).toEqual([]);
  });
});
