import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { ExperimentOf } from "../../schema/experiment.ts";
import { podCount } from "../../schema/systems/quorum-network.ts";
import { formatBytes } from "../../schema/units.ts";
import { patched } from "../kubernetes/deployed.ts";
import { labelsOf } from "../kubernetes/labels.ts";
import { claimSpec } from "../kubernetes/pod.ts";
import { claimOf, hostOf, type QuorumMember } from "./quorum-plan.ts";
import type { Scope } from "./scope.ts";

/** A node and the claim of its volume, by the name in Kaleido's manifests. */
export type OwnClaim = ReturnType<typeof createClaim>;

/** The claim of a node with a set of its own: on the cluster's storage, or on a volume of its own if the network has such. */
export function createClaim(scope: Scope, { ordinal }: Pick<QuorumMember, "ordinal">) {
  const { name, args, network, nodes, parent } = scope;
  const size = formatBytes(network.storage);
  const metadata = nodes.metadata(claimOf(ordinal));
  if (network.volumes !== undefined) {
    const { name: volumeName, storageClass } = ownVolume(args.namespace.name, ordinal);
    const spec = { ...claimSpec(size, storageClass), volumeName };
    const opts = { parent, deletedWith: args.namespace.resource };
    const claim = new k8s.core.v1.PersistentVolumeClaim(`${name}-claim-${ordinal}`, { metadata, spec }, opts);
    return { ordinal, name: claim.metadata.name };
  }
  if (isOwned(scope, ordinal)) {
    // Pulumi would delete the claim with its data if the resource were gone or of another type.
    const claim = new k8s.core.v1.PersistentVolumeClaim(
      `${name}-claim-${ordinal}`,
      { metadata, spec: claimSpec(size, args.target.storageClass) },
      { parent, retainOnDelete: true, ignoreChanges: ["spec"] }, // the program that deploys it lets it grow
    );
    return { ordinal, name: claim.metadata.name };
  }
  // A patch takes up the claim of a node that returns, and leaves that of a node that goes.
  const claim = new k8s.core.v1.PersistentVolumeClaimPatch(
    `${name}-claim-${ordinal}`,
    {
      metadata: { ...metadata, annotations: { [patched]: "true" } },
      spec: claimSpec(size, args.target.storageClass),
    },
    { parent, retainOnDelete: true },
  );
  return { ordinal, name: claim.metadata.apply(({ name }) => name ?? claimOf(ordinal)) };
}

/** True for a claim that a version up to December 2026 has made: the stack owns it. */
const isOwned = ({ args, network }: Scope, ordinal: number): boolean =>
  network.volumes === undefined &&
  (args.deployed?.claims ?? []).some(({ name, isPatched }) => name === claimOf(ordinal) && !isPatched);

/** Keeps the claims of nodes that leave, where the stack owns them. */
export function keepClaims(scope: Scope): void {
  const most = scope.args.deployed?.claims.length ?? 0;
  for (let ordinal = scope.members.length; ordinal < most; ordinal++) {
    if (isOwned(scope, ordinal)) createClaim(scope, { ordinal });
  }
}

/** No StorageClass has this name: volume and claim find each other by it, as in Kaleido's manifests. */
const ownVolume = (namespace: string, ordinal: number) => ({
  name: `${namespace}-qdata-${ordinal + 1}`,
  storageClass: `${namespace}-node-${ordinal + 1}`,
});

/**
 * Volumes of the network's own, one for each node: a folder of a Kubernetes node, which is there already and outlives the
 * volume. Not `hostPath`, which Kaleido's manifests have: there a pod that is not root could not write, because the kubelet
 * gives only `local` folders the pod's group.
 */
export function createVolumes(
  name: string,
  { name: instance, network }: Pick<ExperimentOf<"quorum">, "name" | "network">,
  namespace: string,
  opts: pulumi.CustomResourceOptions & { readonly parent: pulumi.Resource },
): k8s.core.v1.PersistentVolume[] {
  const { volumes, storage } = network;
  if (volumes === undefined) return [];
  const labels = labelsOf({ instance, name: "quorum", component: "network" });
  // They were below the network once, and were then left behind with the namespace.
  const aliases = [{ parent: pulumi.createUrn(name, "orrery:quorum:QuorumNetwork", opts.parent) }];
  return Array.from({ length: podCount(network) }, (_, ordinal) => {
    const own = ownVolume(namespace, ordinal);
    const onHost = { key: "kubernetes.io/hostname", operator: "In", values: [hostOf(volumes, ordinal)] };
    const spec = {
      capacity: { storage: formatBytes(storage) },
      accessModes: ["ReadWriteOnce"],
      persistentVolumeReclaimPolicy: "Retain",
      storageClassName: own.storageClass,
      local: { path: `${volumes.path}/qdata_${ordinal + 1}` },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [onHost] }] } },
    };
    const metadata = { name: own.name, labels };
    return new k8s.core.v1.PersistentVolume(`${name}-volume-${ordinal}`, { metadata, spec }, { ...opts, aliases });
  });
}
