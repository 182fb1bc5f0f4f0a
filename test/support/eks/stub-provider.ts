/**
 * A Pulumi plugin that stands for the AWS, Kubernetes and image providers. It creates nothing and returns its inputs,
 * so that the real Pulumi engine can run the cluster stack.
 */
import * as pulumi from "@pulumi/pulumi";
import type { Values } from "./terraform-json.ts";

const region = "eu-west-1";
const zones = [`${region}a`, `${region}b`];

const functions: Readonly<Record<string, (inputs: Values) => Values>> = {
  getAvailabilityZones: () => ({ names: zones }),
  getPartition: () => ({ partition: "aws" }),
  getInstanceTypeOfferings: () => ({ instanceTypes: zones.map(() => "m7i.xlarge"), locations: zones }),
  getClusterVersions: () => ({
    clusterVersions: [{ clusterVersion: "1.35", defaultVersion: true, versionStatus: "STANDARD_SUPPORT" }],
  }),
  getClusters: () => ({ names: [] }),
  getSubnets: () => ({ ids: [] }),
  getAddonVersion: ({ addonName }) => ({ addonName, version: "v1.0.0-eksbuild.1" }),
  getAuthorizationToken: () => ({ userName: "AWS", password: "made-up" }),
};

/** The outputs that the program reads, by the last part of the type. */
const computedOutputs: Readonly<Record<string, (inputs: Values) => Values>> = {
  Cluster: () => ({
    identities: [{ oidcs: [{ issuer: "https://issuer.invalid" }] }],
    endpoint: "https://cluster.invalid",
    certificateAuthority: { data: "" },
  }),
  Eip: () => ({ allocationId: "address" }),
  LaunchTemplate: () => ({ latestVersion: 1 }),
  Role: () => ({ name: "role" }),
  Addon: ({ clusterName, addonName }) => ({
    arn: `arn:aws:eks:${region}:123456789012:addon/${clusterName}/${addonName}/1`,
  }),
  Repository: ({ name }) => ({ repositoryUrl: `registry.invalid/${name}` }),
  Image: ({ tags }) => ({ ref: `${tags}@sha256:${"0".repeat(64)}` }),
};

function outputsOf(urn: string, inputs: Values): Values {
  const type = urn.split("::")[2]?.split(":").at(-1) ?? "";
  return { arn: urn, ...inputs, ...computedOutputs[type]?.(inputs) };
}

const provider: pulumi.provider.Provider = {
  version: "0.0.1",
  invoke: async (token, inputs) => ({ outputs: functions[token.split(":").at(-1) ?? ""]?.(inputs) }),
  create: async (urn, inputs) => ({ id: urn.split("::").at(-1) ?? urn, outs: outputsOf(urn, inputs) }),
  read: async (id, _urn, props) => ({ id, props }),
  update: async (_id, urn, _old, inputs) => ({ outs: outputsOf(urn, inputs) }),
  diff: async (_id, _urn, old, inputs) => {
    const changed = Object.keys(inputs).filter((key) => JSON.stringify(old[key]) !== JSON.stringify(inputs[key]));
    return { changes: changed.length > 0, replaces: changed.filter((key) => ["name", "clusterName"].includes(key)) };
  },
};
await pulumi.provider.main(provider, process.argv.slice(2));
