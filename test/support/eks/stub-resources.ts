/**
 * Creates and deletes the resources of the stub provider. Those that `eks down` finds with a query exist in the
 * emulator. The others only get an ID in the format of the Terraform provider.
 */
import type { Values } from "./terraform-json.ts";

export const region = "eu-west-1";

/** A stub does not receive the settings of its provider, so these tags repeat the settings of the tests. */
const stubTags = {
  "orrery.dev/cluster": "orrery",
  "orrery.dev/owner": "networks",
  "orrery.dev/ttl": "8h",
  "app.kubernetes.io/managed-by": "orrery",
};

interface StubResource {
  /** Returns the ID of the new resource. */
  create(inputs: Values): string | Promise<string>;
  delete?(id: string): Promise<unknown>;
}

async function request(service: string, path: string, init: RequestInit): Promise<string> {
  const authorization = `AWS4-HMAC-SHA256 Credential=made-up/20260101/${region}/${service}/aws4_request, Signature=0`;
  const headers = { ...init.headers, authorization };
  const response = await fetch(`${process.env.AWS_ENDPOINT_URL}${path}`, { method: "POST", ...init, headers });
  const text = await response.text();
  if (!response.ok) throw new Error(`the emulator rejected ${path} ${init.body}: ${text}`);
  return text;
}

function callAction(service: string, action: string, parameters: Values): Promise<string> {
  const body = new URLSearchParams({ Action: action });
  for (const [key, value] of Object.entries(parameters)) body.set(key, String(value));
  return request(service, "/", { body });
}

const callEcr = (action: string, parameters: Values) =>
  request("ecr", "/", {
    headers: {
      "x-amz-target": `AmazonEC2ContainerRegistry_V20150921.${action}`,
      "content-type": "application/x-amz-json-1.1",
    },
    body: JSON.stringify(parameters),
  });

function elementOf(xml: string, name: string): string {
  const text = new RegExp(`<${name}>([^<]+)`, "i").exec(xml)?.[1];
  if (text === undefined) throw new Error(`the emulator returned no ${name}: ${xml}`);
  return text;
}

async function addTags(id: string): Promise<string> {
  const tags = Object.entries(stubTags).flatMap(([key, value], index) => [
    [`Tag.${index + 1}.Key`, key],
    [`Tag.${index + 1}.Value`, value],
  ]);
  await callAction("ec2", "CreateTags", { "ResourceId.1": id, ...Object.fromEntries(tags) });
  return id;
}

const ec2Resource = (kind: string, parameters: (inputs: Values) => Values): StubResource => ({
  create: async (inputs) =>
    addTags(elementOf(await callAction("ec2", `Create${kind}`, parameters(inputs)), `${kind}Id`)),
  delete: (id) => callAction("ec2", `Delete${kind}`, { [`${kind}Id`]: id }),
});

/** The resources by the last part of their type. All other resources disappear with one of these. */
export const stubResources: Readonly<Record<string, StubResource>> = {
  Vpc: ec2Resource("Vpc", ({ cidrBlock }) => ({ CidrBlock: cidrBlock })),
  Subnet: ec2Resource("Subnet", ({ vpcId, cidrBlock }) => ({ VpcId: vpcId, CidrBlock: cidrBlock })),
  InternetGateway: ec2Resource("InternetGateway", () => ({})),
  RouteTable: ec2Resource("RouteTable", ({ vpcId }) => ({ VpcId: vpcId })),
  NatGateway: ec2Resource("NatGateway", ({ subnetId }) => ({ SubnetId: subnetId })),
  LaunchTemplate: ec2Resource("LaunchTemplate", ({ name }) => ({
    LaunchTemplateName: name,
    "LaunchTemplateData.InstanceType": "m7i.xlarge",
  })),
  Eip: {
    create: async () =>
      addTags(elementOf(await callAction("ec2", "AllocateAddress", { Domain: "vpc" }), "allocationId")),
    delete: (id) => callAction("ec2", "ReleaseAddress", { AllocationId: id }),
  },
  OpenIdConnectProvider: {
    create: async ({ url }) => {
      const parameters = { Url: url, "ThumbprintList.member.1": "0".repeat(40) };
      return elementOf(await callAction("iam", "CreateOpenIDConnectProvider", parameters), "OpenIDConnectProviderArn");
    },
    delete: (id) => callAction("iam", "DeleteOpenIDConnectProvider", { OpenIDConnectProviderArn: id }),
  },
  Cluster: {
    create: async ({ name, roleArn }) => {
      await request("eks", "/clusters", { body: JSON.stringify({ name, roleArn, resourcesVpcConfig: {} }) });
      return String(name);
    },
    delete: (id) => request("eks", `/clusters/${id}`, { method: "DELETE" }),
  },
  Repository: {
    create: async ({ name }) => {
      const tags = Object.entries(stubTags).map(([key, value]) => ({ Key: key, Value: value }));
      await callEcr("CreateRepository", { repositoryName: name, tags });
      return String(name);
    },
    delete: (id) => callEcr("DeleteRepository", { repositoryName: id }),
  },
  Role: { create: ({ name }) => String(name) },
  RolePolicyAttachment: { create: ({ role, policyArn }) => `${role}/${policyArn}` },
  NodeGroup: { create: ({ clusterName, nodeGroupName }) => `${clusterName}:${nodeGroupName}` },
  Addon: { create: ({ clusterName, addonName }) => `${clusterName}:${addonName}` },
  Service: { create: ({ metadata }) => `${Object(metadata).namespace}/${Object(metadata).name}` },
};
