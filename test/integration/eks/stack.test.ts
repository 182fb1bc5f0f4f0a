import { join } from "node:path";
import { describe, expect, type TestContext, test } from "vitest";
import { addonNames } from "../../../eks/plan.ts";
import { EmulatedAws, hasAwsEmulator } from "../../support/eks/emulated-aws.ts";
import { checkoutOf, Rehearsal, requiredSettings, withPlantedMistake } from "../../support/eks/rehearsal.ts";

const { region } = requiredSettings;

async function start({ onTestFinished }: TestContext) {
  const aws = await EmulatedAws.start();
  onTestFinished(() => aws.stop());
  return { aws, stack: new Rehearsal(aws) };
}

const notUpdates = (changes: readonly string[]): string[] => changes.filter((change) => !change.startsWith("update "));

/** Returns the requests since the last call that make EKS replace nodes. */
const nodeReplacements = (aws: EmulatedAws): string[] =>
  aws
    .takeCalls()
    .map(({ operation }) => operation)
    .filter((operation) => /^POST .*\/(node-groups|update-version)$|^CreateLaunchTemplateVersion$/.test(operation));

async function describeNodes(aws: EmulatedAws) {
  const cluster = ["--cluster-name", "orrery"];
  const [name = ""] = await aws.cli<string[]>(region, "eks", "list-nodegroups", ...cluster, "--query", "nodegroups");
  type NodeGroup = { version: string; amiType: string; subnets: string[]; tags: Record<string, string> };
  return await aws.cli<NodeGroup>(
    region,
    "eks",
    "describe-nodegroup",
    ...cluster,
    "--nodegroup-name",
    name,
    "--query",
    "nodegroup",
  );
}

async function addonVersions(aws: EmulatedAws): Promise<string[]> {
  const describe = ["eks", "describe-addon", "--cluster-name", "orrery", "--query", "addon.addonVersion"];
  return await Promise.all(addonNames.map((name) => aws.cli<string>(region, ...describe, "--addon-name", name)));
}

/** Returns the clusters, and the resources that have the tags of the stack. */
async function leftovers(aws: EmulatedAws): Promise<unknown[]> {
  const tagged = ["--filters", "Name=tag:orrery.dev/cluster,Values=orrery"];
  const lists = await Promise.all([
    aws.cli<string[]>(region, "eks", "list-clusters", "--query", "clusters"),
    aws.cli<string[]>(region, "ec2", "describe-vpcs", ...tagged, "--query", "Vpcs[].VpcId"),
    aws.cli<string[]>(region, "ec2", "describe-addresses", "--query", "Addresses[].PublicIp"),
    aws.cli<string[]>(region, "ecr", "describe-repositories", "--query", "repositories[].repositoryName"),
  ]);
  return lists.flat();
}

describe.skipIf(!hasAwsEmulator).concurrent("the AWS resources of the cluster stack, applied to an emulator", () => {
  test("with the default settings are created, changed and destroyed", async (context) => {
    const { expect } = context; // Soft assertions in a concurrent test need its own `expect`.
    const { aws, stack } = await start(context);
    expect(await stack.apply({})).toContain("create aws_eks_cluster.cluster");
    await aws.set(region, "region", { defaultVersion: "1.36" });
    expect.soft(await stack.plan({}), "the second plan, after the default version has changed").toEqual([]);

    aws.takeCalls();
    const tags = { ttl: "2d", owner: "storage" };
    expect.soft(notUpdates(await stack.apply(tags))).toEqual([]);
    expect.soft(nodeReplacements(aws), "a change of ttl and owner").toEqual([]);
    expect.soft(await describeNodes(aws)).toMatchObject({ version: "1.35", tags: { "orrery.dev/ttl": "2d" } });

    expect.soft(notUpdates(await stack.apply({ ...tags, kubernetes: "1.36" }))).toEqual([]);
    expect.soft((await describeNodes(aws)).version, "the nodes after an upgrade").toBe("1.36");
    expect.soft(await addonVersions(aws)).toEqual(addonNames.map(() => "v1.36.0-eksbuild.1"));

    const changes = await stack.apply({ ...tags, zones: ["c", "a"] });
    expect(changes.filter((change) => !change.startsWith("create "))).toEqual([
      "replace aws_eks_node_group.cluster-nodes",
    ]);
    const zones = [
      "--subnet-ids",
      ...(await describeNodes(aws)).subnets,
      "--query",
      "sort(Subnets[].AvailabilityZone)",
    ];
    expect(await aws.cli(region, "ec2", "describe-subnets", ...zones)).toEqual([`${region}a`, `${region}c`]);

    expect(await leftovers(aws)).toContain("orrery");
    await stack.destroy();
    expect(await leftovers(aws)).toEqual([]);
  });

  test("for arm64 with ingress and three zones are created and destroyed", async (context) => {
    const { aws, stack } = await start(context);
    const settings = { instanceTypes: ["m7g.xlarge"], ingressAccess: ["203.0.113.0/24"], zones: ["a", "b", "c"] };
    await stack.apply(settings);
    const { amiType, subnets } = await describeNodes(aws);
    expect([amiType, subnets.length]).toEqual(["AL2023_ARM_64_STANDARD", 3]);
    expect(await stack.plan(settings)).toEqual([]);
    await stack.destroy();
    expect(await leftovers(aws)).toEqual([]);
  });

  test("of release 01a2a09e are updated without a replacement", async (context) => {
    const { aws, stack } = await start(context);
    const settings = { zones: ["c", "b"] };
    await stack.apply(settings, await checkoutOf("01a2a09e", join(aws.folder, "release")));
    await aws.set(region, "region", { defaultVersion: "1.36" });
    aws.takeCalls();
    expect(notUpdates(await stack.apply({ ...settings, ttl: "2d" }))).toEqual([]);
    expect(nodeReplacements(aws)).toEqual([]);
    expect((await describeNodes(aws)).version).toBe("1.35");
  });

  test.for([
    ["enum", '"AL2023_x86_64_STANDARD"', '"AL2023_X86_STANDARD"', /ami_type.*AL2023_X86_STANDARD/],
    [
      "reference",
      "subnetIds: [...network.privateSubnets]",
      "subnetIds: [template.id]",
      /subnet ID 'lt-\w+' does not exist/,
    ],
  ] as const)("are rejected if the program has a wrong %s", async ([, correct, wrong, error], context) => {
    const { aws, stack } = await start(context);
    const checkout = await withPlantedMistake(correct, wrong, join(aws.folder, "planted"));
    await expect(stack.apply({}, checkout)).rejects.toThrow(error);
  });
});
