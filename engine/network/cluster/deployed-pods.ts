/** Finds the pods, containers and ports that a command names. It needs no stack outputs, so it works after a failed deployment. */

import type { KubeConfig, V1Pod } from "@kubernetes/client-node";
import { instanceLabel, orreryLabelSelector } from "../../../components/kubernetes/labels.ts";
import { namespaceOf } from "../../../components/names.ts";
import { EnvironmentError, fileInputError } from "../../../schema/errors.ts";
import { podShell } from "../../../schema/run/spec.ts";
import { coreApi, kubeConfigOf, withClusterErrors } from "../../../targets/kube-client.ts";
import { runningCluster } from "../../../targets/registry.ts";
import { longRunningContainers, longRunningStatuses } from "../../../workloads/conductor/pod.ts";
import { chooseTarget } from "../../run/prepare/target.ts";
import type { TargetOptions } from "../../session.ts";
import { findExperiment } from "../pulumi/find-stack.ts";
import { containerStateText } from "./pod-text.ts";

export interface PodOptions extends TargetOptions {
  /** An experiment file, or the name of an experiment or its stack. */
  readonly experiment?: string | undefined;
  readonly namespace?: string;
}

/** Connects to the cluster of an experiment or, without one, to the cluster that the options select. */
export async function connectToExperiment(
  argument: string | undefined,
  given: TargetOptions,
): Promise<{ readonly config: KubeConfig; readonly experiment: string | undefined }> {
  const found = argument === undefined ? undefined : await findExperiment(argument, given);
  const { name: target, settings } = await chooseTarget(found?.options ?? given);
  return { config: kubeConfigOf(await runningCluster(target, settings)), experiment: found?.name };
}

/**
 * Lists the pods of an experiment or a namespace, and by default those of all experiments.
 *
 * @throws InputError if there are none
 */
export async function listDeployedPods(options: PodOptions): Promise<{ config: KubeConfig; pods: V1Pod[] }> {
  if (options.experiment === undefined && options.set !== undefined) {
    throw fileInputError("--set", "applies to a file, and none is given.", "Add --experiment <file>, or omit --set.");
  }
  const { config, experiment } = await connectToExperiment(options.experiment, options);
  const namespace = options.namespace ?? (experiment && namespaceOf(experiment));
  const api = coreApi(config);
  const { items: pods } = await withClusterErrors(config, () =>
    namespace === undefined
      ? api.listPodForAllNamespaces({ labelSelector: orreryLabelSelector })
      : api.listNamespacedPod({ namespace }),
  );
  if (pods.length > 0) return { config, pods };
  const missing = namespace === undefined ? "deployed experiment" : `pods in the namespace ${namespace}`;
  throw fileInputError(
    "",
    `the cluster of context "${config.getCurrentContext()}" has no ${missing}.`,
    "Deploy the network with `orrery up`, or select its cluster with --target or --context.",
  );
}

export const podAddress = ({ metadata }: V1Pod) => ({
  namespace: metadata?.namespace ?? "",
  pod: metadata?.name ?? "",
});

const maxListedPods = 12;

/**
 * Returns the pod with a name. The name may lack its generated suffix, as in `conductor`, if only one pod matches.
 *
 * @throws InputError unless exactly one pod matches
 */
export function selectPod(pods: readonly V1Pod[], name: string): V1Pod {
  const exact = pods.filter(({ metadata }) => metadata?.name === name);
  const matches = exact.length > 0 ? exact : pods.filter(({ metadata }) => metadata?.name?.startsWith(`${name}-`));
  const [only, second] = matches;
  if (only !== undefined && second === undefined) return only;
  const experiments = [...new Set(matches.map(({ metadata }) => metadata?.labels?.[instanceLabel]))];
  if (experiments.length > 1) {
    const fix = `Add --experiment with one of them: ${experiments.join(", ")}.`;
    throw fileInputError(name, "several experiments have such a pod.", fix);
  }
  const names = [...new Set((only === undefined ? pods : matches).map((pod) => podAddress(pod).pod))];
  const more = names.length > maxListedPods ? "; `orrery pods` lists all" : "";
  const rule = only === undefined ? "there is no such pod." : "several pods match.";
  throw fileInputError(name, rule, `Use one of ${names.slice(0, maxListedPods).join(", ")}${more}.`);
}

/**
 * Returns the name of a running container.
 *
 * @param wanted A name, or true for the pod's first container
 * @throws InputError if the pod has no such container, or EnvironmentError if the container is not running
 */
export function selectContainer(pod: V1Pod, wanted: string | true): string {
  const podName = podAddress(pod).pod;
  const names = longRunningContainers(pod.spec).map(({ name }) => name);
  const name = names.find((one) => wanted === true || one === wanted);
  if (name === undefined) {
    throw fileInputError(
      podName,
      `it has no container "${wanted}".`,
      `Use --container with one of ${names.join(", ")}.`,
    );
  }
  const stateOf = (container: string) => longRunningStatuses(pod).find((status) => status.name === container)?.state;
  if (stateOf(name)?.running !== undefined) return name;
  const shell = stateOf(podShell.container)?.running ? " Without --container, you get a shell with its volume." : "";
  throw new EnvironmentError(
    `The container ${name} of ${podName} is not running: ${containerStateText(stateOf(name))}.`,
    `\`orrery pods ${podName}\` prints its events and logs.${shell}`,
  );
}

/**
 * Resolves the name or number of a TCP port. A number need not be declared, because debug ports often are not.
 *
 * @throws InputError if it is neither
 */
export function selectPort(pod: V1Pod, wanted: string): number {
  if (/^[1-9]\d*$/.test(wanted) && Number(wanted) <= 65_535) return Number(wanted);
  const ports = longRunningContainers(pod.spec)
    .flatMap(({ ports = [] }) => ports)
    .filter(({ name, protocol = "TCP" }) => name !== undefined && protocol === "TCP");
  const found = ports.find(({ name }) => name === wanted);
  if (found !== undefined) return found.containerPort;
  const choices = [...ports.map(({ name, containerPort }) => `${name} (${containerPort})`), "a number from 1 to 65535"];
  throw fileInputError(podAddress(pod).pod, `it has no TCP port "${wanted}".`, `Use ${choices.join(" or ")}.`);
}
