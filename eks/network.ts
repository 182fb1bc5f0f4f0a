import { Eip } from "@pulumi/aws/ec2/eip.js";
import { InternetGateway } from "@pulumi/aws/ec2/internetGateway.js";
import { NatGateway } from "@pulumi/aws/ec2/natGateway.js";
import { Route } from "@pulumi/aws/ec2/route.js";
import { RouteTable } from "@pulumi/aws/ec2/routeTable.js";
import { RouteTableAssociation } from "@pulumi/aws/ec2/routeTableAssociation.js";
import { Subnet } from "@pulumi/aws/ec2/subnet.js";
import { Vpc } from "@pulumi/aws/ec2/vpc.js";
import * as pulumi from "@pulumi/pulumi";
import { subnetRanges, vpcCidr } from "./addresses.ts";
import type { ClusterPlan, PlannedZone } from "./plan.ts";

const anywhere = "0.0.0.0/0";

export interface EksNetworkArgs extends Pick<ClusterPlan, "zones" | "nodeZones"> {
  readonly region: string;
}

interface ZoneSubnet extends PlannedZone {
  readonly id: pulumi.Output<string>;
}

/** The tags that load balancer controllers use to select subnets. */
export const subnetTags = {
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
 * const network = new EksNetwork("network", {region: "eu-west-1", ...plan}, {provider: aws});
 * ```
 */
export class EksNetwork extends pulumi.ComponentResource {
  /** The private subnets of the zones that get nodes. */
  readonly privateSubnets: readonly pulumi.Output<string>[];
  /** The subnets dedicated to the control plane, so that NetworkPolicies can distinguish the API server from pods. */
  readonly controlSubnets: readonly pulumi.Output<string>[];
  /** The routing resources that must exist before a node has network access. */
  readonly ready: readonly pulumi.Resource[];

  constructor(name: string, { region, zones, nodeZones }: EksNetworkArgs, opts?: pulumi.ComponentResourceOptions) {
    super("orrery:eks:EksNetwork", name, {}, opts);
    const child = { parent: this };
    const vpc = new Vpc(`${name}-vpc`, { cidrBlock: vpcCidr, enableDnsHostnames: true }, child);
    const gateway = new InternetGateway(`${name}-gateway`, { vpcId: vpc.id }, child);
    const subnets = (kind: keyof typeof subnetTags): ZoneSubnet[] =>
      zones.map(({ letter, slot }) => {
        const place = { vpcId: vpc.id, availabilityZone: `${region}${letter}`, cidrBlock: subnetRanges[kind](slot) };
        const args = { ...place, mapPublicIpOnLaunch: false, tags: subnetTags[kind] };
        return { letter, slot, id: new Subnet(`${name}-${kind}-${letter}`, args, child).id };
      });
    const publicSubnets = subnets("public");
    const privateSubnets = subnets("private");
    const controlSubnets = subnets("control"); // These subnets need no outbound route.
    const ofNodeZones = (all: readonly ZoneSubnet[]) =>
      all.filter(({ letter }) => nodeZones.includes(letter)).map(({ id }) => id);
    const address = new Eip(`${name}-nat-address`, { domain: "vpc" }, { ...child, dependsOn: gateway });
    const [first] = publicSubnets;
    if (first === undefined) throw new Error("EksNetwork: no zones");
    const nat = new NatGateway(`${name}-nat`, { subnetId: first.id, allocationId: address.allocationId }, child);

    const routes = [
      ...this.#route(`${name}-public`, vpc, publicSubnets, { gatewayId: gateway.id }),
      ...this.#route(`${name}-private`, vpc, privateSubnets, { natGatewayId: nat.id }),
    ];
    this.privateSubnets = ofNodeZones(privateSubnets);
    this.controlSubnets = ofNodeZones(controlSubnets);
    this.ready = routes;
    this.registerOutputs({ privateSubnets: this.privateSubnets });
  }

  #route(
    name: string,
    vpc: Vpc,
    subnets: readonly ZoneSubnet[],
    via: { readonly gatewayId: pulumi.Output<string> } | { readonly natGatewayId: pulumi.Output<string> },
  ): pulumi.Resource[] {
    const child = { parent: this };
    const table = new RouteTable(`${name}-routes`, { vpcId: vpc.id }, child);
    const route = new Route(`${name}-route`, { routeTableId: table.id, destinationCidrBlock: anywhere, ...via }, child);
    const associations = subnets.map(
      ({ slot, id }) =>
        new RouteTableAssociation(`${name}-routes-${slot}`, { routeTableId: table.id, subnetId: id }, child),
    );
    return [route, ...associations];
  }
}
