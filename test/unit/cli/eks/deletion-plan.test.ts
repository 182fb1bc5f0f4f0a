import { describe, expect, test } from "vitest";
import { clusterGraph } from "../../../../ci/cluster-stack.ts";
import { planDeletion } from "../../../../cli/eks/deletion-plan.ts";
import { locationsIn } from "../../../../cli/eks/stack-state.ts";
import { resourceLookups } from "../../../../eks/resource-lookup.ts";
import { resourcesIn } from "../../../../engine/network/pulumi/stack-recovery.ts";

const defaultTags = { tags: { "orrery.dev/cluster": "new" } };
const provider = { urn: "aws", id: "1", type: "pulumi:providers:aws", inputs: { region: "us-east-2", defaultTags } };
const address = { urn: "address", type: "aws:ec2/eip:Eip", provider: "aws::1" };

const stateOf = (resources: readonly object[], pending: readonly object[] = []) => ({
  resources: [provider, ...resources],
  pending_operations: pending.map((resource) => ({ type: "creating", resource })),
});
const finding = (...ids: string[]) => ({ [address.type]: () => ids });

describe("the plan for deleting a cluster stack", () => {
  test("can look up every type of AWS resource that the program creates", async () => {
    const types = (await clusterGraph()).map(({ type }) => type).filter((type) => type.startsWith("aws:"));
    expect(new Set(Object.keys(resourceLookups))).toEqual(new Set(types));
  });

  test("drops a creation that never reached AWS", async () => {
    const plan = await planDeletion(stateOf([], [address]), finding());
    expect(plan).toEqual({ deployment: stateOf([]), adopted: [], unresolved: [] });
  });

  test("covers both resources if a later update has repeated the creation", async () => {
    const plan = await planDeletion(stateOf([{ ...address, id: "b" }], [address]), finding("b", "a"));
    expect(resourcesIn(plan.deployment)).toMatchObject([provider, { id: "a" }, { id: "b", delete: true }]);
  });

  test("reports a surplus match, and a creation that has no lookup", async () => {
    const bucket = { ...address, urn: "bucket", type: "aws:s3/bucket:Bucket" };
    const { unresolved } = await planDeletion(stateOf([], [address, bucket]), finding("a", "b"));
    expect(unresolved).toEqual(["bucket (aws:s3/bucket:Bucket)", "address (b)"]);
  });

  test("removes references to resources that are already deleted", async () => {
    const pending = { ...address, parent: "network", dependencies: ["aws", "gateway"] };
    const { deployment } = await planDeletion(stateOf([], [pending]), finding("a"));
    expect(resourcesIn(deployment)[1]).toEqual({ ...address, id: "a", custom: true, dependencies: ["aws"] });
  });

  test("deletes a pending load balancer, and leaves images to their repository", async () => {
    const kubernetes = { urn: "kubernetes", id: "2", type: "pulumi:providers:kubernetes" };
    const image = { urn: "image", id: "3", type: "docker-build:index:Image" };
    const inputs = { metadata: { namespace: "traefik", name: "traefik" } };
    const service = { urn: "balancer", type: "kubernetes:core/v1:Service", provider: "kubernetes::2", inputs };
    const { deployment } = await planDeletion(stateOf([kubernetes, image], [service]));
    const deleted = resourcesIn(deployment).filter(({ retainOnDelete }) => retainOnDelete !== true);
    expect(deleted.map(({ id }) => id)).toEqual(["1", "2", "traefik/traefik"]);
  });

  test("has both locations after an interrupted change of the name and the region", () => {
    const outputs = { name: "old", region: "eu-west-1" };
    const cluster = { urn: "cluster", type: "aws:eks/cluster:Cluster", provider: "aws::1", outputs };
    expect(locationsIn(stateOf([cluster]))).toEqual([
      { cluster: "old", region: "eu-west-1" },
      { cluster: "new", region: "us-east-2" },
    ]);
  });
});
