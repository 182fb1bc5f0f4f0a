import { describe, expect, test } from "vitest";
import type { CeramicSection } from "../../../../schema/systems/ceramic-network.ts";
import type { RenderedResource } from "../../../../stacks/render.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { loadExample } from "../../../support/experiments.ts";
import { objectsOf } from "../../../support/graph.ts";

const experiment = await loadExample("ceramic", "ceramic-anchoring.yaml");

async function graphOf(pullsImages: boolean, cas: Partial<CeramicSection["cas"]> = {}) {
  const { network } = experiment;
  const changed = { ...experiment, network: { ...network, cas: { ...network.cas, ...cas } } };
  return await sampleGraph(changed, { run: "a", target: { pullsImages, images: (name) => name } });
}

interface Container {
  readonly name: string;
  readonly image: string;
  readonly env: readonly { readonly name: string; readonly value?: string }[];
  readonly securityContext: object;
  readonly volumeMounts: readonly { readonly name: string }[];
}
interface Named {
  readonly name: string;
}

interface AnchorSet {
  readonly spec: {
    readonly template: {
      readonly spec: {
        readonly initContainers?: readonly Container[];
        readonly containers: readonly Container[];
        readonly volumes: readonly Named[];
      };
    };
    readonly volumeClaimTemplates: readonly { readonly metadata: Named }[];
  };
}

function podOf(graph: readonly RenderedResource[]) {
  const { spec } = objectsOf(graph).get("StatefulSet cas") as unknown as AnchorSet;
  const { initContainers = [], containers, volumes } = spec.template.spec;
  const claims = spec.volumeClaimTemplates.map(({ metadata }) => metadata);
  return { containers: [...initContainers, ...containers], volumes: [...volumes, ...claims].map(({ name }) => name) };
}

describe("ceramic-anchor-service", () => {
  test("is used instead of the stub if images can be pulled; only the anchoring resources and the record of stored data differ", async () => {
    const withStub = await graphOf(false);
    const withRealService = await graphOf(true);
    expect(withRealService.map(({ urn }) => urn)).toEqual(withStub.map(({ urn }) => urn));
    const changed = withRealService.filter(
      (resource, index) => JSON.stringify(resource) !== JSON.stringify(withStub[index]),
    );
    expect(changed.map(({ name }) => name)).toEqual([
      "simulation-stored-data",
      "network-wallet",
      "network-ganache",
      "network-cas",
    ]);
    expect(podOf(withStub).containers.map(({ image }) => image)).toEqual(["cas"]);
    expect(podOf(await graphOf(true, { service: "stand-in" }))).toEqual(podOf(withStub));
  });

  test("has the containers IPFS, object store, database, worker and API in its pod, in that order", async () => {
    const { containers, volumes } = podOf(await graphOf(true, { batchLinger: 3 }));
    expect(containers.map(({ name, image }) => `${name}: ${image}`)).toEqual([
      "ipfs: kubo",
      "objects: rclone",
      "postgres: postgres",
      "worker: ceramic-anchor-service",
      "cas: ceramic-anchor-service",
    ]);
    expect(containers[3]?.env).toContainEqual({ name: "SCHEDULER_INTERVAL_MS", value: "3000" });
    for (const { volumeMounts, securityContext } of containers) {
      for (const { name } of volumeMounts) expect(volumes).toContain(name);
      expect(securityContext).toMatchObject({ readOnlyRootFilesystem: true, capabilities: { drop: ["ALL"] } });
    }
  });

  test("has its key and password in one Secret, and no other resource contains these values", async () => {
    const graph = await graphOf(true);
    const { stringData } = objectsOf(graph).get("Secret ganache-wallet") as {
      readonly stringData: Record<string, string>;
    };
    expect(Object.keys(stringData)).toEqual(["key", "password"]);
    const rest = JSON.stringify(graph.filter(({ name }) => name !== "network-wallet"));
    for (const value of Object.values(stringData)) expect(rest).not.toContain(value);
  });
});
