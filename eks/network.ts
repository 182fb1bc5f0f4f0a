import { Eip } from "@pulumi/aws/ec2/eip.js";
import { InternetGateway } from "@pulumi/aws/ec2/internetGateway.js";
import { NatGateway } from "@pulumi/aws/ec2/natGateway.js";
import { Route } from "@pulumi/aws/ec2/route.js";
import { RouteTable } from "@pulumi/aws/ec2/routeTable.js";
import { RouteTableAssociation } from "@pulumi/aws/ec2/routeTableAssociation.js";
import { Subnet } from "@pulumi/aws/ec2/subnet.js";
import { Vpc } from "@pulumi/aws/ec2/vpc.js";
import * as pulumi from "@pulumi/pulumi";
import type { AwsAccountInfo } from "./account.ts";
import { controlPlaneSubnet, vpcCidr } from "./addresses.ts";

const anywhere = "0.0.0.0/0";

export interface EksNetworkArgs extends Pick<AwsAccountInfo, "zones"> {
  readonly region: string;
}

/** The tags that load balancer controllers use to select subnets. */
const subnetTags = {
  public: { "kubernetes.io/role/elb": "1" },
  private: { "kubernetes.io/role/internal-elb": "1" },
  control: {},
} as const;

/**
 * The VPC of a cluster. Nodes run in private subnets without public addresses, and reach the internet through one NAT
 * gateway.
 *
 * It creates: a VPC; a public, a private and a control plane subnet per zone; an internet gateway, a NAT gateway with
 * its address, and two route tables. Cost: the NAT gateway and its address. All zones share one gateway, because a zone
 * failure ends an experiment anyway.
 *
 * ```ts
 * const network = new EksNetwork("network", {region: "eu-west-1", zones: ["a", "b"]}, {provider: aws});
 * ```
 */
export class EksNetwork extends pulumi.ComponentResource {
  readonly privateSubnets: readonly pulumi.Output<string>[];
  /** The subnets dedicated to the control plane, so that NetworkPolicies can distinguish the API server from pods. */
  readonly controlSubnets: readonly pulumi.Output<string>[];
  /** The routing resources that must exist before a node has network access. */
  readonly ready: readonly pulumi.Resource[];

  constructor(name: string, { region, zones }: EksNetworkArgs, opts?: pulumi.ComponentResourceOptions) {
    super("orrery:eks:EksNetwork", name, {}, opts);
    const child = { parent: this };
    const vpc = new Vpc(`${name}-vpc`, { cidrBlock: vpcCidr, enableDnsHostnames: true }, child);
    const gateway = new InternetGateway(`${name}-gateway`, { vpcId: vpc.id }, child);
    const subnets = (kind: keyof typeof subnetTags, range: (index: number) => string) =>
      zones.map((zone, index) => {
        const place = { vpcId: vpc.id, availabilityZone: `${region}${zone}`, cidrBlock: range(index) };
        return new Subnet(
          `${name}-${kind}-${zone}`,
          { ...place, mapPublicIpOnLaunch: false, tags: subnetTags[kind] },
          child,
        );
      });
    const publicSubnets = subnets("public", (index) => `10.0.${index}.0/24`);
    const privateSubnets = subnets("private", (index) => `10.0.${64 + index * 32}.0/19`);
    const controlSubnets = subnets("control", controlPlaneSubnet); // These subnets need no outbound route.
    const address = new Eip(`${name}-nat-address`, { domain: "vpc" }, { ...child, dependsOn: gateway });
    const [first] = publicSubnets;
    if (first === undefined) throw new Error("EksNetwork: no zones");
    const nat = new NatGateway(`${name}-nat`, { subnetId: first.id, allocationId: address.allocationId }, child);

    const routes = [
      ...this.#route(`${name}-public`, vpc, publicSubnets, { gatewayId: gateway.id }),
      ...this.#route(`${name}-private`, vpc, privateSubnets, { natGatewayId: nat.id }),
    ];
    this.privateSubnets = privateSubnets.map((one) => one.id);
    this.controlSubnets = controlSubnets.map((one) => one.id);
    this.ready = routes;
    this.registerOutputs({ privateSubnets: this.privateSubnets });
  }

  #route(
    name: string,
    vpc: Vpc,
    subnets: readonly Subnet[],
    via: { readonly gatewayId: pulumi.Output<string> } | { readonly natGatewayId: pulumi.Output<string> },
  ): pulumi.Resource[] {
    const child = { parent: this };
    const table = new RouteTable(`${name}-routes`, { vpcId: vpc.id }, child);
    const route = new Route(`${name}-route`, { routeTableId: table.id, destinationCidrBlock: anywhere, ...via }, child);
    const associations = subnets.map(
      (subnet, index) =>
        new RouteTableAssociation(`${name}-routes-${index}`, { routeTableId: table.id, subnetId: subnet.id }, child),
    );
    return [route, ...associations];
  }
}
