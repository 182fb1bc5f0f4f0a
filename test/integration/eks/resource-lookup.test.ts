import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { EmulatedAws, hasAwsEmulator } from "../../support/eks/emulated-aws.ts";
import { region } from "../../support/eks/stub-resources.ts";

const tags = { "orrery.dev/cluster": "orrery" };
const tag = "Key=orrery.dev/cluster,Value=orrery";

describe.skipIf(!hasAwsEmulator)("the lookup of a pending creation", () => {
  let aws: EmulatedAws;
  beforeAll(async () => {
    aws = await EmulatedAws.start();
  });
  afterAll(() => aws?.stop());

  const cli = (command: string) => aws.cli<string>(region, ...command.split(" "));
  const createTagged = (command: string, type: string, id: string) =>
    cli(`ec2 ${command} --tag-specifications ResourceType=${type},Tags=[{${tag}}] --query ${id}`);

  /** The lookup runs in a process of its own, because only the emulator's namespace can reach the emulator. */
  async function lookUp(type: string, inputs: object = {}): Promise<string[]> {
    const script = `import { resourceLookups } from "./eks/resource-lookup.ts";
      console.log(JSON.stringify(await resourceLookups["aws:${type}"](${JSON.stringify({ region, tags, inputs })})));`;
    const { code, stdout, stderr } = await aws.run("node", ["--input-type=module", "--eval", script]);
    expect(code, stderr).toBe(0);
    return JSON.parse(stdout);
  }

  test("ignores the network that another stack with the same tags uses", async () => {
    const vpcId = await createTagged("create-vpc --cidr-block 10.0.0.0/16", "vpc", "Vpc.VpcId");
    const subnet = await cli(`ec2 create-subnet --vpc-id ${vpcId} --cidr-block 10.0.0.0/24 --query Subnet.SubnetId`);
    expect(await lookUp("ec2/vpc:Vpc")).toEqual([]);

    const gatewayType = "ec2/internetGateway:InternetGateway";
    const gateway = await createTagged(
      "create-internet-gateway",
      "internet-gateway",
      "InternetGateway.InternetGatewayId",
    );
    expect(await lookUp(gatewayType, { vpcId })).toEqual([gateway]);
    await cli(`ec2 attach-internet-gateway --internet-gateway-id ${gateway} --vpc-id ${vpcId}`);
    expect(await lookUp(gatewayType, { vpcId })).toEqual([gateway]);
    expect(await lookUp(gatewayType, { vpcId: "vpc-other" })).toEqual([]);

    const address = await createTagged("allocate-address --domain vpc", "elastic-ip", "AllocationId");
    expect(await lookUp("ec2/eip:Eip")).toEqual([address]);
    const user = await cli(
      `ec2 create-network-interface --subnet-id ${subnet} --query NetworkInterface.NetworkInterfaceId`,
    );
    await cli(`ec2 associate-address --allocation-id ${address} --network-interface-id ${user}`);
    expect(await lookUp("ec2/eip:Eip")).toEqual([]);
  });

  test("ignores a control plane of the same name that has another role", async () => {
    const role = "arn:aws:iam::123456789012:role/cluster-role";
    await cli(`eks create-cluster --name orrery --role-arn ${role}-1 --resources-vpc-config {}`);
    expect(await lookUp("eks/cluster:Cluster", { name: "orrery", roleArn: `${role}-2` })).toEqual([]);
  });

  test("ignores a repository that lacks the tags or has images", async () => {
    await cli("ecr create-repository --repository-name untagged");
    await cli(`ecr create-repository --repository-name used --tags ${tag}`);
    const manifest = { mediaType: "application/vnd.docker.distribution.manifest.v2+json", layers: [] };
    await cli(`ecr put-image --repository-name used --image-tag one --image-manifest ${JSON.stringify(manifest)}`);
    for (const name of ["untagged", "used"]) expect(await lookUp("ecr/repository:Repository", { name })).toEqual([]);
  });
});
