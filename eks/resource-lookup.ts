/**
 * Finds the AWS resources that a killed command was creating. The state has their inputs but not their IDs. A query
 * matches only a resource that belongs to another resource of the stack, or that has the stack's tags and is unused,
 * because a second stack can have the same cluster name.
 */
import { queryAws } from "./aws.ts";

/** A creation whose result Pulumi has not recorded. */
export interface PendingCreation {
  /** The inputs, which include the name that Pulumi has generated. */
  readonly inputs: Readonly<Record<string, unknown>>;
  readonly region: string;
  /** The default tags of the resource's provider. */
  readonly tags: Readonly<Record<string, string>>;
}

type Lookup = (creation: PendingCreation) => string[] | Promise<string[]>;

/** The deletion of a route table also deletes its routes and associations. */
const deletedWithRouteTable: Lookup = () => [];

/**
 * The lookups by Pulumi type. Each returns IDs in the provider's format. An ID that follows from the inputs needs no
 * query, because the provider accepts the deletion of a resource that does not exist.
 */
export const resourceLookups: Readonly<Record<string, Lookup>> = {
  "aws:ec2/vpc:Vpc": findEmptyVpcs,
  "aws:ec2/subnet:Subnet": ({ region, inputs }) =>
    queryEc2(region, "subnets", { "vpc-id": inputs.vpcId, "cidr-block": inputs.cidrBlock }, "Subnets[].SubnetId"),
  "aws:ec2/internetGateway:InternetGateway": findInternetGateways,
  "aws:ec2/eip:Eip": ({ region, tags }) =>
    queryEc2(region, "addresses", tagFilters(tags), "Addresses[?!AssociationId].AllocationId"),
  "aws:ec2/natGateway:NatGateway": ({ region, inputs }) =>
    queryAws(
      region,
      ["ec2", "describe-nat-gateways", "--filter", `Name=subnet-id,Values=${inputs.subnetId}`],
      "NatGateways[?State!='deleted' && State!='failed'].NatGatewayId",
    ),
  "aws:ec2/routeTable:RouteTable": ({ region, inputs }) =>
    queryEc2(region, "route-tables", { "vpc-id": inputs.vpcId }, "RouteTables[?!Associations].RouteTableId"),
  "aws:ec2/route:Route": deletedWithRouteTable,
  "aws:ec2/routeTableAssociation:RouteTableAssociation": deletedWithRouteTable,
  "aws:ec2/launchTemplate:LaunchTemplate": ({ region, inputs }) =>
    queryAws(
      region,
      ["ec2", "describe-launch-templates"],
      `LaunchTemplates[?LaunchTemplateName=='${inputs.name}'].LaunchTemplateId`,
    ),
  "aws:iam/role:Role": ({ inputs }) => [`${inputs.name}`],
  "aws:iam/rolePolicyAttachment:RolePolicyAttachment": ({ inputs }) => [`${inputs.role}/${inputs.policyArn}`],
  "aws:iam/openIdConnectProvider:OpenIdConnectProvider": findIdentityProviders,
  "aws:eks/cluster:Cluster": findControlPlane,
  "aws:eks/nodeGroup:NodeGroup": ({ inputs }) => [`${inputs.clusterName}:${inputs.nodeGroupName}`],
  "aws:eks/addon:Addon": ({ inputs }) => [`${inputs.clusterName}:${inputs.addonName}`],
  "aws:ecr/repository:Repository": findEmptyRepository,
};

const tagFilters = (tags: PendingCreation["tags"]) =>
  Object.fromEntries(Object.entries(tags).map(([key, value]) => [`tag:${key}`, value]));

function queryEc2(region: string, kind: string, filters: Readonly<Record<string, unknown>>, query: string) {
  const list = Object.entries(filters).map(([name, value]) => ({ Name: name, Values: [value] }));
  return queryAws(region, ["ec2", `describe-${kind}`, "--filters", JSON.stringify(list)], query);
}

async function findEmptyVpcs({ region, tags }: PendingCreation): Promise<string[]> {
  const tagged = await queryEc2(region, "vpcs", tagFilters(tags), "Vpcs[].VpcId");
  const used = await queryAws(region, ["ec2", "describe-subnets"], "Subnets[].VpcId");
  return tagged.filter((id) => !used.includes(id));
}

/** The provider creates a gateway first, and attaches it in a second request. */
async function findInternetGateways({ region, inputs, tags }: PendingCreation): Promise<string[]> {
  const kind = "internet-gateways";
  const ofVpc = { "attachment.vpc-id": inputs.vpcId };
  return [
    ...(await queryEc2(region, kind, ofVpc, "InternetGateways[].InternetGatewayId")),
    ...(await queryEc2(region, kind, tagFilters(tags), "InternetGateways[?!Attachments].InternetGatewayId")),
  ];
}

async function findIdentityProviders({ region, inputs }: PendingCreation): Promise<string[]> {
  const arns = await queryAws(region, ["iam", "list-open-id-connect-providers"], "OpenIDConnectProviderList[].Arn");
  return arns.filter((arn) => arn.endsWith(`:oidc-provider/${String(inputs.url).replace(/^https:\/\//, "")}`));
}

/** The role has a generated name, so it distinguishes the stack's control plane from another one of the same name. */
async function findControlPlane({ region, inputs }: PendingCreation): Promise<string[]> {
  const name = String(inputs.name);
  if (!(await queryAws(region, ["eks", "list-clusters"], "clusters")).includes(name)) return [];
  const [role] = await queryAws(region, ["eks", "describe-cluster", "--name", name], "[cluster.roleArn]");
  return role === inputs.roleArn ? [name] : [];
}

async function findEmptyRepository({ region, inputs, tags }: PendingCreation): Promise<string[]> {
  const name = String(inputs.name);
  const queryEcr = (args: readonly string[], query: string) => queryAws(region, ["ecr", ...args], query);
  const [arn] = await queryEcr(["describe-repositories"], `repositories[?repositoryName=='${name}'].repositoryArn`);
  if (arn === undefined) return [];
  const found = await queryEcr(["list-tags-for-resource", "--resource-arn", arn], "tags[].join('=', [Key, Value])");
  if (!Object.entries(tags).every(([key, value]) => found.includes(`${key}=${value}`))) return [];
  const images = await queryEcr(["list-images", "--repository-name", name], "imageIds[].imageDigest");
  return images.length === 0 ? [name] : [];
}
