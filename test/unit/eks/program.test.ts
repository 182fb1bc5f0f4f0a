import { Provider } from "@pulumi/aws/provider.js";
import * as pulumi from "@pulumi/pulumi";
import { describe, expect, test } from "vitest";
import { clusterGraph, sampleAccount } from "../../../ci/cluster-stack.ts";
import { apiServerRange, controlPlaneCidr, vpcCidr } from "../../../eks/addresses.ts";
import { describeCost, estimateHourlyCost, stackCost } from "../../../eks/cost.ts";
import { checkContexts, repositoryNames } from "../../../eks/image-contexts.ts";
import { PublishedImages } from "../../../eks/images.ts";
import { ingressClass } from "../../../eks/ingress.ts";
import { planCluster } from "../../../eks/plan.ts";
import { architectureOf, type ClusterSettings, clusterSettingsSchema } from "../../../eks/settings.ts";
import type { ContextList } from "../../../images/contexts.ts";
import { render } from "../../../stacks/render.ts";

const minimal = { region: "eu-west-1", owner: "networks", ttl: "8h", private: true };
const settings = clusterSettingsSchema.parse(minimal);

/** Renders the program's resources with Pulumi mocks. This does not prove that AWS accepts them. */
const graphOf = (changes: Partial<ClusterSettings> = {}) => clusterGraph({ ...settings, ...changes });
const graph = await graphOf();
const plan = planCluster(settings, sampleAccount(settings));
const resourcesOf = (type: string, resources = graph) => resources.filter((resource) => resource.type === type);
const inputs = (type: string, resources = graph) => resourcesOf(type, resources).map((resource) => resource.inputs);

describe("the EKS cluster program", () => {
  test("creates one VPC with its subnets, one control plane, one node group and the supporting resources", () => {
    const counts = Object.fromEntries(
      Object.entries(Object.groupBy(graph, ({ type }) => type)).map(([type, resources]) => [type, resources?.length]),
    );
    expect(counts).toMatchObject({
      "aws:ec2/vpc:Vpc": 1,
      "aws:ec2/subnet:Subnet": 6,
      "aws:ec2/natGateway:NatGateway": 1,
      "aws:eks/cluster:Cluster": 1,
      "aws:eks/nodeGroup:NodeGroup": 1,
      "aws:eks/addon:Addon": 4,
      "aws:iam/openIdConnectProvider:OpenIdConnectProvider": 1,
      "aws:ecr/repository:Repository": 1,
      "kubernetes:storage.k8s.io/v1:StorageClass": 1,
    });
  });

  test("selects the arm64 AMI for Graviton instance types", async () => {
    const arm = await graphOf({ instanceTypes: ["m7g.xlarge", "c7g.xlarge"] });
    expect(inputs("aws:eks/nodeGroup:NodeGroup", arm)).toMatchObject([{ amiType: "AL2023_ARM_64_STANDARD" }]);
    expect(inputs("aws:eks/nodeGroup:NodeGroup")).toMatchObject([{ amiType: "AL2023_x86_64_STANDARD" }]);
    expect(["t4g.large", "m7gd.large", "g5.xlarge", "m7i.large", "a1.large"].map(architectureOf)).toEqual([
      "arm64",
      "arm64",
      "amd64",
      "amd64",
      "arm64",
    ]);
  });

  test("allows only the volume controller's ServiceAccount to assume the volume role", () => {
    const role = resourcesOf("aws:iam/role:Role").find(({ name }) => name === "cluster-volumes-role");
    expect(role).toBeDefined();
    const trust = JSON.parse(String(role?.inputs.assumeRolePolicy));
    expect(Object.values(trust.Statement[0].Condition.StringEquals)).toEqual([
      "system:serviceaccount:kube-system:ebs-csi-controller-sa",
      "sts.amazonaws.com",
    ]);
  });
});

const contexts: ContextList = [
  { name: "base", tag: "b", arch: "amd64" },
  { name: "kv", tag: "c", arch: "amd64", base: "base" },
];
async function publishedGraph(list: ContextList = contexts) {
  return await render(
    () => {
      const provider = new Provider("aws", { region: "eu-west-1" });
      const repositories = {
        base: pulumi.output("1.dkr.ecr.example/orrery/base"),
        kv: pulumi.output("1.dkr.ecr.example/orrery/kv"),
      };
      const login = pulumi.output({ userName: "AWS", password: "let-me-in" });
      const args = { settings, repositories, login, folder: "contexts", contexts: list };
      new PublishedImages("images", args, { provider });
    },
    () => ({ ref: "pushed@sha256:0" }),
  );
}

describe("published images", () => {
  test("get an ECR repository each, whether they are built in or defined by an experiment", () => {
    const customImage = { name: "packages__etcd-server", tag: "d", arch: "amd64" } as const;
    expect(repositoryNames([...contexts, customImage])).toEqual([...repositoryNames([]), customImage.name]);
    expect(repositoryNames([])).toEqual(expect.arrayContaining(["base", "kv", "driver"]));
  });

  test("are tagged with their content hash, built for the nodes' architecture, and based on the pushed base image", async () => {
    const published = resourcesOf("docker-build:index:Image", await publishedGraph());
    const images = published.map((image) => image.inputs);
    expect(images.map(({ tags, platforms, push }) => ({ tags, platforms, push }))).toEqual([
      { tags: ["1.dkr.ecr.example/orrery/base:b"], platforms: ["linux/amd64"], push: true },
      { tags: ["1.dkr.ecr.example/orrery/kv:c"], platforms: ["linux/amd64"], push: true },
    ]);
    expect(images[1]).toMatchObject({
      context: { location: "contexts/kv" },
      dockerfile: { location: "contexts/kv/Containerfile" },
      buildArgs: { BASE: "pushed@sha256:0" },
    });
    for (const { secrets } of published) expect(secrets).toEqual(["registries"]);
  });

  test("are built for the nodes' architecture if they compile from source, even if the build context is from another architecture", async () => {
    const resources = await publishedGraph([{ name: "kv", tag: "c", arch: "arm64", compiles: true }]);
    expect(resourcesOf("docker-build:index:Image", resources)).toMatchObject([
      { inputs: { platforms: ["linux/amd64"] } },
    ]);
  });

  test("are rejected if they have no repository, or are listed before their base", async () => {
    await expect(publishedGraph([{ name: "warp", tag: "d", arch: "amd64" }])).rejects.toThrow(
      "no repository for the image warp",
    );
    await expect(publishedGraph([...contexts].reverse())).rejects.toThrow("comes before that of its base, base");
  });

  test.each([
    [{ name: "kv", arch: "arm64" }, "kv holds programs for arm64, and the nodes are amd64"],
    [{ name: "packages__g++", arch: "amd64" }, "orrery/packages/g++ is not a valid name for an ECR repository"],
    [{ name: "kv", arch: "amd64" }, "missing/kv has no Containerfile"],
  ] as const)("are checked before any resource exists: %o", (context, message) => {
    expect(() => checkContexts(settings, "missing", [{ ...context, tag: "c" }])).toThrow(message);
  });
});

describe("the ingress controller", async () => {
  const open = await graphOf({ ingressAccess: ["203.0.113.0/24"] });

  test("is deployed only if ingressAccess is set, and adds a load balancer to the cost estimate", () => {
    expect(resourcesOf("kubernetes:apps/v1:Deployment")).toEqual([]);
    expect(resourcesOf("kubernetes:apps/v1:Deployment", open)).toHaveLength(1);
    const cost = (ingressAccess: string[]) =>
      estimateHourlyCost({ ...settings, ingressAccess }, plan).map(({ what }) => what);
    expect(cost(["203.0.113.0/24"])).toContain("load balancer");
    expect(cost([])).not.toContain("load balancer");
  });

  test("admits only the configured address ranges, rejects 0.0.0.0/0, and tags its load balancer", () => {
    const [service] = inputs("kubernetes:core/v1:Service", open);
    expect(service).toMatchObject({
      spec: { type: "LoadBalancer", loadBalancerSourceRanges: ["203.0.113.0/24"] },
      metadata: {
        annotations: {
          "service.beta.kubernetes.io/aws-load-balancer-additional-resource-tags":
            expect.stringContaining("orrery.dev/owner=networks"),
        },
      },
    });
    expect(clusterSettingsSchema.safeParse({ ...minimal, ingressAccess: ["0.0.0.0/0"] }).success).toBe(false);
  });

  test("serves its IngressClass, and has write access only to the status of Ingress objects", () => {
    expect(inputs("kubernetes:networking.k8s.io/v1:IngressClass", open)).toMatchObject([
      { metadata: { name: ingressClass } },
    ]);
    const [pods] = inputs("kubernetes:apps/v1:Deployment", open) as { spec: { template: { spec: unknown } } }[];
    expect(pods?.spec.template.spec).toMatchObject({
      containers: [{ args: expect.arrayContaining([`--providers.kubernetesingress.ingressclass=${ingressClass}`]) }],
    });
    const [role] = inputs("kubernetes:rbac.authorization.k8s.io/v1:ClusterRole", open) as {
      rules: { resources: string[]; verbs: string[] }[];
    }[];
    const writeRules = role?.rules.filter(({ verbs }) =>
      verbs.some((verb) => !["get", "list", "watch"].includes(verb)),
    );
    expect(writeRules?.flatMap(({ resources }) => resources)).toEqual(["ingresses/status"]);
  });
});

describe("security and tagging policies", () => {
  test("no node and no subnet gets a public address, and nodes are in private subnets", () => {
    for (const subnet of inputs("aws:ec2/subnet:Subnet")) expect(subnet.mapPublicIpOnLaunch).toBe(false);
    const privateIds = resourcesOf("aws:ec2/subnet:Subnet")
      .filter(({ name }) => name.includes("private"))
      .map(({ name }) => `${name}-id`);
    for (const group of inputs("aws:eks/nodeGroup:NodeGroup")) expect(group.subnetIds).toEqual(privateIds);
    expect(resourcesOf("aws:ec2/securityGroup:SecurityGroup")).toEqual([]);
  });

  test("the API server is reachable only inside the VPC or from configured address ranges", async () => {
    expect(inputs("aws:eks/cluster:Cluster")).toMatchObject([
      { vpcConfig: { endpointPrivateAccess: true, endpointPublicAccess: false } },
    ]);
    const open = await graphOf({ apiAccess: ["203.0.113.0/24"] });
    expect(inputs("aws:eks/cluster:Cluster", open)).toMatchObject([
      { vpcConfig: { endpointPublicAccess: true, publicAccessCidrs: ["203.0.113.0/24"] } },
    ]);
    const acceptsRange = (range: string) =>
      clusterSettingsSchema.safeParse({ ...minimal, private: false, apiAccess: [range] }).success;
    expect([acceptsRange("203.0.113.0/24"), acceptsRange("0.0.0.0/0")]).toEqual([true, false]);
  });

  test("no IAM statement has a wildcard, and no role has a broad managed policy", () => {
    const serializedInputs = graph.flatMap((resource) =>
      Object.values(resource.inputs).map((input) => JSON.stringify(input)),
    );
    const documents = serializedInputs.filter((input) => input?.includes("Statement"));
    expect(documents.length).toBe(3);
    expect(documents.join()).not.toContain("*");
    const attached = inputs("aws:iam/rolePolicyAttachment:RolePolicyAttachment").map(({ policyArn }) => policyArn);
    expect(attached.filter((arn) => /Admin|FullAccess|PowerUser/.test(String(arn)))).toEqual([]);
    expect(resourcesOf("aws:iam/rolePolicy:RolePolicy")).toEqual([]);
  });

  test("every disk is encrypted and is deleted with its node or claim", () => {
    for (const template of inputs("aws:ec2/launchTemplate:LaunchTemplate")) {
      expect(template.blockDeviceMappings).toMatchObject([{ ebs: { encrypted: "true", deleteOnTermination: "true" } }]);
      expect(template.metadataOptions).toMatchObject({ httpTokens: "required", httpPutResponseHopLimit: 1 });
    }
    expect(inputs("kubernetes:storage.k8s.io/v1:StorageClass")).toMatchObject([
      { parameters: { encrypted: "true" }, reclaimPolicy: "Delete", metadata: { name: "gp3" } },
    ]);
    for (const repository of inputs("aws:ecr/repository:Repository")) {
      expect(repository).toMatchObject({ imageTagMutability: "MUTABLE", forceDelete: true });
    }
  });

  test("AWS resources and provisioned volumes are tagged with the owner and the time to live, and nodes only with the owner", () => {
    const [provider] = inputs("pulumi:providers:aws");
    const tags = { "orrery.dev/owner": "networks", "orrery.dev/ttl": "8h" };
    expect(JSON.parse(String(provider?.defaultTags))).toMatchObject({ tags });
    for (const template of inputs("aws:ec2/launchTemplate:LaunchTemplate")) {
      const specifications = template.tagSpecifications as { readonly resourceType: string; readonly tags: object }[];
      expect(specifications.map(({ resourceType }) => resourceType)).toEqual([
        "instance",
        "volume",
        "network-interface",
      ]);
      for (const specification of specifications) {
        expect(specification.tags).toMatchObject({ "orrery.dev/owner": "networks" });
        expect(specification.tags).not.toHaveProperty(["orrery.dev/ttl"]);
      }
    }
    const [storage] = inputs("kubernetes:storage.k8s.io/v1:StorageClass");
    expect(Object.values(storage?.parameters as object)).toEqual(
      expect.arrayContaining(["orrery.dev/owner=networks", "orrery.dev/ttl=8h"]),
    );
  });
});

describe("the control plane", () => {
  const idsOf = (kind: string) =>
    resourcesOf("aws:ec2/subnet:Subnet")
      .filter(({ name }) => name.includes(kind))
      .map(({ name }) => `${name}-id`);

  test("gets dedicated subnets in a new cluster, and NetworkPolicies use those subnets as the API server's address range", () => {
    expect(inputs("aws:eks/cluster:Cluster")).toMatchObject([{ vpcConfig: { subnetIds: idsOf("control") } }]);
    const ranges = resourcesOf("aws:ec2/subnet:Subnet").filter(({ name }) => name.includes("control"));
    expect(ranges.map(({ inputs: { cidrBlock } }) => cidrBlock)).toEqual(["10.0.16.0/28", "10.0.16.16/28"]);
    expect(apiServerRange(["10.0.16.4", "10.0.16.20"])).toBe(controlPlaneCidr);
  });

  // This checks only which changes Pulumi ignores. The AWS plugin could still replace the cluster for another reason.
  test("keeps its subnets in an existing cluster, and NetworkPolicies then use the whole VPC as the API server's address range", () => {
    expect(resourcesOf("aws:eks/cluster:Cluster")).toMatchObject([{ kept: ["vpcConfig.subnetIds"] }]);
    expect(apiServerRange(["10.0.70.4", "10.0.16.20"])).toBe(vpcCidr);
    expect(apiServerRange([])).toBe(vpcCidr);
  });

  test("can have any address if the cluster has another VPC", () => {
    expect(apiServerRange(["192.168.4.7"])).toBe("0.0.0.0/0");
  });

  test("determines the versions of the nodes and the add-ons", async () => {
    const upgraded = await graphOf({ kubernetes: "1.36" });
    expect(inputs("aws:eks/nodeGroup:NodeGroup", upgraded)).toMatchObject([{ version: "1.36" }]);
    const addons = inputs("aws:eks/addon:Addon", upgraded).map(({ addonVersion }) => addonVersion);
    expect(addons).toEqual(Array(4).fill("v1.36.0-eksbuild.1"));
  });
});

describe("the cost estimate", () => {
  test("is the sum of its line items, priced from the price table", () => {
    const lines = estimateHourlyCost({ ...settings, instanceTypes: ["m7i.xlarge"], nodes: 3, disk: 73 }, plan);
    expect(lines.map((line) => line.perHour)).toEqual([
      0.1,
      0.045,
      0.005,
      3 * 0.2016,
      expect.closeTo((3 * 73 * 0.08) / 730, 9),
    ]);
    expect(describeCost({ ...settings, nodes: 3, disk: 73 }, plan)).toMatch(
      /^estimate: \$0\.78 an hour .*us-east-1, 2026-06/,
    );
  });

  test("includes the EKS extended support fee, and extended support is enabled only for Kubernetes versions that require it", async () => {
    const controlPlanePrice = (support: "STANDARD" | "EXTENDED") =>
      estimateHourlyCost(settings, { ...plan, support })[0]?.perHour;
    expect([controlPlanePrice("EXTENDED"), controlPlanePrice("STANDARD")]).toEqual([0.6, 0.1]);
    const policies = [graph, await graphOf({ kubernetes: "1.34" })].flatMap((resources) =>
      inputs("aws:eks/cluster:Cluster", resources),
    );
    expect(policies).toMatchObject([
      { upgradePolicy: { supportType: "STANDARD" } },
      { upgradePolicy: { supportType: "EXTENDED" } }, // AWS rejects any other policy for this version.
    ]);
  });

  test("for a stack includes the stack's volumes and as many nodes as its pods need", () => {
    const requested = { objects: 0, pods: 0, cpu: 0, memory: 0, storage: 0 };
    const perHour = (nodes: number) =>
      estimateHourlyCost({ ...settings, instanceTypes: ["m7i.xlarge"], nodes, disk: 50 }, plan);
    const sum = (nodes: number) => perHour(nodes).reduce((total, line) => total + (line.perHour ?? 0), 0);
    expect(stackCost(requested)).toBeCloseTo(sum(3), 9);
    expect(stackCost({ ...requested, cpu: 16 })).toBeCloseTo(sum(5), 9); // Each node has 3.7 free cores.
    expect(stackCost({ ...requested, memory: 90 * 2 ** 30 })).toBeCloseTo(sum(7), 9);
    expect(stackCost({ ...requested, storage: 730 * 2 ** 30 }) - sum(3)).toBeCloseTo(0.08, 9);
  });

  test("states which instance type it leaves out because the price is unknown", () => {
    expect(describeCost({ ...settings, instanceTypes: ["x2idn.16xlarge"] }, plan)).toMatch(
      /without 3 nodes x2idn\.16xlarge/,
    );
  });
});
