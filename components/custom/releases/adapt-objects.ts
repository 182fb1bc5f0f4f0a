/** Adds to the objects of a release what a run needs. schema/charts/additions.ts lists the same changes for the report. */
import { needsShell } from "../../../schema/charts/additions.ts";
import type { ChartObject, Container, PodSpec, SecurityContext } from "../../../schema/charts/objects.ts";
import { memberSetsOf } from "../../../schema/charts/resolve.ts";
import { imageKeyOf } from "../../../schema/charts/sections.ts";
import type { ExperimentOf } from "../../../schema/experiment.ts";
import { groupLabel, orderedLabel, releaseNetworkLabel, releasePodLabel } from "../../../schema/network/member-pods.ts";
import { memberGroup } from "../../../schema/systems/custom-containers.ts";
import type { ClusterTarget } from "../../cluster-target.ts";
import { managedByLabel, partOfOrrery } from "../../kubernetes/labels.ts";
import { restrictedContainer, shellContainer, userId } from "../../kubernetes/pod.ts";
import { limitedContainers } from "../../kubernetes/scheduling.ts";
import { shellMountsOf } from "../../kubernetes/shell-mounts.ts";
import { imageReferenceOf } from "../custom-plan.ts";
import { confinedPolicy, openTrafficLabels } from "./release-traffic.ts";

export interface Adaptation {
  readonly experiment: ExperimentOf<"custom">;
  readonly target: ClusterTarget;
  readonly pullSecret: string | undefined;
  /** The NetworkPolicies of all releases. */
  readonly policies: readonly ChartObject[];
}

export function adaptObject(object: ChartObject, adaptation: Adaptation): ChartObject {
  const { kind, metadata, spec } = object;
  const { experiment, target } = adaptation;
  const labels = { [managedByLabel]: "pulumi", ...metadata.labels, [releaseNetworkLabel]: experiment.name };
  const labeled = { ...object, metadata: { ...metadata, labels } };
  const { storageClass } = target;
  const ofClaim = storageClass === undefined ? {} : { storageClassName: storageClass };
  if (kind === "NetworkPolicy") return confinedPolicy(labeled, target);
  if (kind === "PersistentVolumeClaim") return { ...labeled, spec: { ...ofClaim, ...spec } };
  if (spec?.template === undefined) return labeled;
  // Pulumi would run a Job again after Kubernetes has deleted it.
  const { ttlSecondsAfterFinished: _, volumeClaimTemplates: claims, ...workload } = spec;
  const volumeClaimTemplates = claims?.map((claim) => ({ ...claim, spec: { ...ofClaim, ...claim.spec } }));
  const template = {
    metadata: { ...spec.template.metadata, labels: podLabelsOf(object, adaptation) },
    spec: adaptPod(spec.template.spec ?? {}, kind === "StatefulSet" && needsShell(experiment), adaptation),
  };
  return { ...labeled, spec: { ...workload, template, ...(volumeClaimTemplates && { volumeClaimTemplates }) } };
}

function podLabelsOf({ kind, metadata, spec }: ChartObject, { experiment, policies }: Adaptation) {
  const own = spec?.template?.metadata?.labels ?? {};
  const isMember = memberSetsOf(experiment.network).some(({ name }) => name === metadata.name);
  return {
    ...partOfOrrery,
    ...own,
    [releasePodLabel]: "true",
    ...openTrafficLabels(own, policies),
    ...(kind === "StatefulSet" && {
      [releaseNetworkLabel]: experiment.name,
      [groupLabel]: isMember ? memberGroup : metadata.name,
      ...(spec?.podManagementPolicy !== "Parallel" && { [orderedLabel]: "true" }),
    }),
  };
}

function adaptPod(written: PodSpec, hasShell: boolean, adaptation: Adaptation): PodSpec {
  const { target, pullSecret } = adaptation;
  // The conductor applies the objects of an upgrade, without the transformation that lowers the requests of all other pods.
  const { maxCpuRequest } = adaptation.experiment;
  const pod: PodSpec = { ...written, ...Object(maxCpuRequest && limitedContainers(written, maxCpuRequest)) };
  const adapt = (container: Container) => withSubstitute(container, pod, adaptation);
  const containers = (pod.containers ?? []).map(adapt);
  const adapted = {
    ...pod,
    containers,
    ...(pod.initContainers && { initContainers: pod.initContainers.map(adapt) }),
    ...(pullSecret !== undefined && { imagePullSecrets: [...(pod.imagePullSecrets ?? []), { name: pullSecret }] }),
  };
  if (!hasShell) return adapted;
  const securityContext = shellIdentityOf(containers, pod);
  const shell = { ...shellContainer(target, shellMountsOf(Object(adapted))), securityContext };
  return { ...adapted, shareProcessNamespace: true, containers: [...containers, Object(shell)] };
}

function withSubstitute(container: Container, pod: PodSpec, { experiment, target }: Adaptation): Container {
  const { images = {} } = experiment.network;
  const substitute = images[imageKeyOf(container.image ?? "", Object.keys(images)) ?? ""];
  if (substitute === undefined) return container;
  const { image, entrypoint, user = typeof image === "string" ? undefined : userId } = substitute;
  const { securityContext: own } = container;
  const setsUser = user !== undefined && (own?.runAsUser ?? pod.securityContext?.runAsUser) === undefined;
  return {
    ...container,
    image: imageReferenceOf(image, target.images),
    imagePullPolicy: "IfNotPresent", // The image is pinned to its content, and may exist only on the nodes.
    ...(entrypoint && container.command === undefined && { command: entrypoint }),
    ...(setsUser && { securityContext: { ...own, runAsUser: user, runAsGroup: groupOf(container, pod) ?? user } }),
  };
}

const groupOf = ({ securityContext }: Container, pod: PodSpec) =>
  securityContext?.runAsGroup ?? pod.securityContext?.runAsGroup;

/** The shell must signal the pod's processes. It runs as their user, or as root if they have none in common that is known. */
function shellIdentityOf(containers: readonly Container[], pod: PodSpec): SecurityContext {
  const users = containers.map(({ securityContext }) => securityContext?.runAsUser ?? pod.securityContext?.runAsUser);
  const [runAsUser] = users;
  const runAsGroup = containers[0] && groupOf(containers[0], pod);
  if (!runAsUser || users.some((user) => user !== runAsUser))
    return { runAsUser: 0, runAsGroup: runAsGroup ?? 0, runAsNonRoot: false };
  return { ...Object(restrictedContainer), runAsUser, ...(runAsGroup !== undefined && { runAsGroup }) };
}
