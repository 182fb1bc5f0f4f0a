import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { ExperimentOf } from "../../schema/experiment.ts";
import { podCount } from "../../schema/systems/quorum-network.ts";
import { formatBytes } from "../../schema/units.ts";
import { patchForceAnnotation } from "../kubernetes/deployed.ts";
import { labelsOf } from "../kubernetes/labels.ts";
import { claimSpec } from "../kubernetes/pod.ts";
import { nodeClaimName, type QuorumMember, volumeHostOf } from "./quorum-plan.ts";
import type { QuorumScope } from "./scope.ts";

/** A node's ordinal and the name of its dedicated claim, which follows Kaleido's manifests. */
export type NodeClaim = ReturnType<typeof createClaim>;

/**
 * Creates the claim of a node that has its own StatefulSet. It uses the cluster's storage, or a local volume if
 * `network.volumes` is set.
 */
export function createClaim(scope: QuorumScope, { ordinal }: Pick<QuorumMember, "ordinal">) {
  const { name, args, network, nodes, parent } = scope;
  const size = formatBytes(network.storage);
  const metadata = nodes.metadata(nodeClaimName(ordinal));
  if (network.volumes !== undefined) {
    const { name: volumeName, storageClass } = localVolumeNames(args.namespace.name, ordinal);
    const spec = { ...claimSpec(size, storageClass), volumeName };
    const opts = { parent, deletedWith: args.namespace.resource };
    const claim = new k8s.core.v1.PersistentVolumeClaim(`${name}-claim-${ordinal}`, { metadata, spec }, opts);
    return { ordinal, name: claim.metadata.name };
  }
  if (isOwnedByStack(scope, ordinal)) {
    // Pulumi would delete the claim and its data if this resource were removed or changed its type.
    const claim = new k8s.core.v1.PersistentVolumeClaim(
      `${name}-claim-${ordinal}`,
      { metadata, spec: claimSpec(size, args.target.storageClass) },
      // The deploying program resizes the claim outside Pulumi.
      { parent, retainOnDelete: true, ignoreChanges: ["spec"] },
    );
    return { ordinal, name: claim.metadata.name };
  }
  // A patch adopts the existing claim of a node that rejoins, and keeps the claim of a node that is removed.
  const claim = new k8s.core.v1.PersistentVolumeClaimPatch(
    `${name}-claim-${ordinal}`,
    {
      metadata: { ...metadata, annotations: { [patchForceAnnotation]: "true" } },
      spec: claimSpec(size, args.target.storageClass),
    },
    { parent, retainOnDelete: true },
  );
  return { ordinal, name: claim.metadata.apply(({ name }) => name ?? nodeClaimName(ordinal)) };
}

/** Returns true if the stack owns the claim, which is the case for claims created by versions up to December 2026. */
const isOwnedByStack = ({ args, network }: QuorumScope, ordinal: number): boolean =>
  network.volumes === undefined &&
  (args.deployed?.claims ?? []).some(({ name, isPatched }) => name === nodeClaimName(ordinal) && !isPatched);

/** Keeps the stack-owned claims of nodes that are removed from the network. */
export function keepClaims(scope: QuorumScope): void {
  const claimCount = scope.args.deployed?.claims.length ?? 0;
  for (let ordinal = scope.members.length; ordinal < claimCount; ordinal++) {
    if (isOwnedByStack(scope, ordinal)) createClaim(scope, { ordinal });
  }
}

/**
 * Returns the names for a node's local volume. No such StorageClass exists: the name only binds the claim to the
 * volume, as in Kaleido's manifests.
 */
const localVolumeNames = (namespace: string, ordinal: number) => ({
  name: `${namespace}-qdata-${ordinal + 1}`,
  storageClass: `${namespace}-node-${ordinal + 1}`,
});

/**
 * Creates one local PersistentVolume per member if `network.volumes` is set. Each uses an existing directory on a
 * Kubernetes node, which outlives the volume. Kaleido's manifests use `hostPath`, but a non-root pod could not write to
 * that, because the kubelet applies `fsGroup` only to `local` volumes.
 */
export function createLocalVolumes(
  name: string,
  { name: instance, network }: Pick<ExperimentOf<"quorum">, "name" | "network">,
  namespace: string,
  opts: pulumi.CustomResourceOptions & { readonly parent: pulumi.Resource },
): k8s.core.v1.PersistentVolume[] {
  const { volumes, storage } = network;
  if (volumes === undefined) return [];
  const labels = labelsOf({ instance, name: "quorum", component: "network" });
  // In stacks from earlier versions, the volumes are children of the network component.
  const aliases = [{ parent: pulumi.createUrn(name, "orrery:quorum:QuorumNetwork", opts.parent) }];
  return Array.from({ length: podCount(network) }, (_, ordinal) => {
    const own = localVolumeNames(namespace, ordinal);
    const onHost = { key: "kubernetes.io/hostname", operator: "In", values: [volumeHostOf(volumes, ordinal)] };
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
