/**
 * A Pulumi plugin that stands for the AWS, Kubernetes and image providers. It lets the real Pulumi engine run
 * the cluster stack, and keeps a file in `STUB_FOLDER` for each resource that exists. Two variables list resources by
 * name: the creation and deletion of those in `STUB_FAIL` fails, and the creation of those in `STUB_HANG` never returns.
 */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { region, stubResources } from "./stub-resources.ts";
import type { Values } from "./terraform-json.ts";

const { STUB_FOLDER: folder = "", STUB_FAIL: failing = "", STUB_HANG: hanging = "" } = process.env;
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
  Role: ({ name }) => ({ arn: `arn:aws:iam::123456789012:role/${name}` }),
  Addon: ({ clusterName, addonName }) => ({
    arn: `arn:aws:eks:${region}:123456789012:addon/${clusterName}/${addonName}/1`,
  }),
  Repository: ({ name }) => ({ repositoryUrl: `registry.invalid/${name}` }),
  Image: ({ tags }) => ({ ref: `${tags}@sha256:${"0".repeat(64)}` }),
};

/** The inputs that the AWS plugin fills with a generated name. */
const generatedNames: Readonly<Record<string, string>> = {
  Role: "name",
  LaunchTemplate: "name",
  NodeGroup: "nodeGroupName",
};

const typeOf = (urn: string): string => urn.split("::")[2]?.split(":").at(-1) ?? "";
const nameOf = (urn: string): string => urn.split("::").at(-1) ?? urn;
const fileOf = (urn: string, id: string): string =>
  join(folder, "resources", encodeURIComponent(`${typeOf(urn)} ${id}`));

function outputsOf(urn: string, inputs: Values): Values {
  return { arn: urn, ...inputs, ...computedOutputs[typeOf(urn)]?.(inputs) };
}

function failIfPlanted(urn: string): void {
  if (failing.split(",").includes(nameOf(urn))) throw new Error(`planted failure of ${nameOf(urn)}`);
}

async function create(urn: string, inputs: Values): Promise<pulumi.provider.CreateResult> {
  failIfPlanted(urn);
  const id = await stubResources[typeOf(urn)]?.create(inputs);
  if (id !== undefined) writeFileSync(fileOf(urn, id), "");
  if (hanging.split(",").includes(nameOf(urn))) {
    writeFileSync(join(folder, "hanging", nameOf(urn)), String(process.ppid));
    await new Promise(() => {});
  }
  return { id: id ?? nameOf(urn), outs: outputsOf(urn, inputs) };
}

async function remove(id: string, urn: string): Promise<void> {
  failIfPlanted(urn);
  await stubResources[typeOf(urn)]?.delete?.(id);
  rmSync(fileOf(urn, id), { force: true });
}

const provider: pulumi.provider.Provider = {
  version: "0.0.1",
  invoke: async (token, inputs) => ({ outputs: functions[token.split(":").at(-1) ?? ""]?.(inputs) }),
  check: async (urn, _old, inputs) => {
    const key = generatedNames[typeOf(urn)];
    return { inputs: key === undefined ? inputs : { ...inputs, [key]: `${nameOf(urn)}-0a1b2c3` } };
  },
  create,
  delete: remove,
  read: async (id, _urn, props) => ({ id, props }),
  update: async (_id, urn, _old, inputs) => ({ outs: outputsOf(urn, inputs) }),
  diff: async (_id, _urn, old, inputs) => {
    const changed = Object.keys(inputs).filter((key) => JSON.stringify(old[key]) !== JSON.stringify(inputs[key]));
    return { changes: changed.length > 0, replaces: changed.filter((key) => ["name", "clusterName"].includes(key)) };
  },
};
await pulumi.provider.main(provider, process.argv.slice(2));
