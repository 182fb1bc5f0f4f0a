import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { QuorumSection } from "../../schema/systems/quorum-network.ts";
import { containerOf, podNameVariable } from "../kubernetes/pod.ts";
import type { Program } from "../kubernetes/program.ts";
import type { NetworkArgs } from "../network-handle.ts";
import type { GroupKeys } from "./keys.ts";
import type { QuorumMember } from "./quorum-plan.ts";

/** The inputs shared by the functions that build a quorum network. */
export interface QuorumScope {
  readonly name: string;
  readonly args: NetworkArgs<"quorum">;
  readonly network: QuorumSection;
  readonly members: readonly QuorumMember[];
  /** The group keys, as Pulumi secrets. */
  readonly keys: GroupKeys<pulumi.Output<string>>;
  /** The resource builder for the nodes, excluding the bootnode. */
  readonly nodes: Program;
  /** True if the private transaction managers run Tessera. Otherwise, any managers run the nodes/ptm stub. */
  readonly tessera: boolean;
  readonly parent: pulumi.Resource;
}

export const agentPath = "/opt/orrery";
export const dataPath = "/data";
export const networkPath = "/etc/orrery/network";
export const identityPath = "/run/orrery/identity";
export const runPath = "/run/orrery/node";

/** The resource requests and limits of the short-lived init containers. */
export const initContainerResources = {
  requests: { cpu: "10m", memory: "32Mi" },
  limits: { cpu: "500m", memory: "64Mi" },
};

/**
 * Returns the init container that copies the agent binary into the pod, so that the client image need not include it.
 */
export const agentInstaller = ({ args }: QuorumScope): k8s.types.input.core.v1.Container =>
  containerOf({
    name: "agent",
    image: args.target.images("quorum-agent"),
    args: ["install", agentPath],
    resources: initContainerResources,
    volumeMounts: [{ name: "agent", mountPath: agentPath }],
  });

/** Returns the client image, which must have geth and bootnode on its PATH. */
export const clientImage = ({ args, network }: QuorumScope): string =>
  network.image ?? args.target.images(network.client);

/**
 * Returns an environment variable with a node name that ends in the node's ordinal. In a shared StatefulSet, that is
 * the pod name. With one StatefulSet per node, every pod name ends in 0, so the name is set explicitly.
 */
export const memberNameVariable = (name: string, fixedOrdinal: number | undefined): k8s.types.input.core.v1.EnvVar =>
  fixedOrdinal === undefined ? podNameVariable(name) : { name, value: `node-${fixedOrdinal}` };
