import { memberSetsOf } from "../../schema/charts/resolve.ts";
import type { ExperimentOf } from "../../schema/experiment.ts";
import { validatorFields } from "../../schema/network/validators.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { podCount } from "../../schema/systems/custom.ts";
import {
  type ContainerSection,
  containersOf,
  initContainerName,
  memberGroup,
  podPortsOf,
} from "../../schema/systems/custom-containers.ts";
import { builtImageName, type PodSection, portOf, portsFor } from "../../schema/systems/custom-pods.ts";
import { validatorsIn } from "../../schema/systems/custom-twins.ts";
import { formatBytes } from "../../schema/units.ts";
import { addressVariableOf, expandPodCommand, type PlannedPod, type PodCommand } from "./pod-command.ts";

export type CustomNetworkSection = ExperimentOf<"custom">["network"];

/** A container of a group's pods, with its placeholders expanded. */
export interface ContainerPlan
  extends PodCommand,
    Pick<
      ContainerSection,
      | "name"
      | "files"
      | "cpu"
      | "cpuLimit"
      | "memory"
      | "readOnlyRootFilesystem"
      | "ready"
      | "live"
      | "preStop"
      | "metrics"
    > {
  readonly image: string;
  /** The ports that this container listens on. */
  readonly ownPorts: ContainerSection["ports"];
  /** The place where this container mounts the pod's volume. */
  readonly mount: ContainerSection["volume"];
}

/** A group of identical pods, deployed as one StatefulSet and its Service. It extends the plan of the first container. */
export interface GroupPlan extends ContainerPlan, Pick<PodSection, "runAsUser" | "gracePeriod"> {
  /** The containers after the first. */
  readonly further: readonly ContainerPlan[];
  readonly init: readonly ContainerPlan[];
  /** The TCP ports of all containers, by name. */
  readonly ports: Readonly<Record<string, number>>;
  readonly udpPorts: Readonly<Record<string, number>>;
  readonly group: string;
  /** Name of the Service, and of the StatefulSet unless it comes from a release. */
  readonly set: string;
  readonly replicas: number;
  /** The DNS suffix of the group's pods. Each pod's host name is `<pod>.<domain>`. */
  readonly domain: string;
  readonly pods: readonly PlannedPod[];
  readonly volume: { readonly path: string; readonly size: string } | undefined;
}

export const statefulSetNameOf = (group: string): string =>
  group === memberGroup ? memberGroup : `${memberGroup}-${group}`;

/** Returns the name and configuration of every group, starting with the member group. */
export const groupSectionsOf = (network: CustomNetworkSection) =>
  [
    [memberGroup, { ...network, replicas: podCount(network) }],
    ...Object.entries(network.groups),
  ] as const satisfies readonly (readonly [string, object])[];

export const podListsOf = (
  [members, ...others]: readonly Pick<GroupPlan, "group" | "pods">[],
  { replicas }: CustomNetworkSection,
) => ({
  members: members?.pods.slice(0, replicas),
  twins: members?.pods.slice(replicas),
  groups: Object.fromEntries(others.map(({ group, pods }) => [group, pods])),
});

/** Returns the reference of an image, given the references of the images that Orrery builds. */
export const imageReferenceOf = (image: CustomNetworkSection["image"], images: (name: string) => string): string =>
  typeof image === "string" ? image : images(builtImageName(image));

/** Returns a pod's init containers. Each is a copy of the first container that runs another command and serves nothing. */
const initContainersOf = ({ init = [] }: PodSection, first: ContainerSection): ContainerSection[] =>
  init.map(({ image = first.image, command }, index) => ({
    ...first,
    name: initContainerName(index),
    place: `${first.place}.init[${index}]`,
    image,
    command,
    args: undefined,
    ports: {},
    ready: undefined,
    live: undefined,
    preStop: undefined,
    metrics: undefined,
  }));

/**
 * Plans the groups of a network, starting with the member group. Placeholders in commands, arguments and variables are
 * expanded.
 */
export function planGroups(
  network: CustomNetworkSection,
  namespace: string,
  images: (name: string) => string,
): GroupPlan[] {
  const places = groupSectionsOf(network).map(([group, section]) => {
    if (network.deploy !== undefined) return { group, section, ...releasePodsOf(network, group, namespace) };
    const set = statefulSetNameOf(group);
    const domain = `${set}.${namespace}.svc.cluster.local`;
    const pods = Array.from({ length: section.replicas }, (_, ordinal) => {
      const name = `${set}-${ordinal}`;
      const address = network.stableAddresses === true && { address: `$(${addressVariableOf(name)})` };
      return { name, host: `${name}.${domain}`, ordinal: String(ordinal), ...address };
    });
    return { group, section, set, domain, pods };
  });
  const variables = podListsOf(places, network);
  return places.map(({ section, ...place }) => {
    const planContainer = (container: ContainerSection): ContainerPlan => ({
      ...container,
      image: imageReferenceOf(container.image ?? section.image ?? network.image, images),
      ownPorts: container.ports,
      mount: container.volume,
      ...expandPodCommand(container, container.place, place.pods, variables),
    });
    const [first, ...further] = containersOf(section, place.group);
    return {
      ...section,
      ...planContainer(first),
      ...place,
      further: further.map(planContainer),
      init: initContainersOf(section, first).map(planContainer),
      ports: portsFor("TCP", podPortsOf(section)),
      udpPorts: portsFor("UDP", podPortsOf(section)),
      volume: section.volume && { path: section.volume.path, size: formatBytes(section.volume.storage) },
    };
  });
}

/** Returns the name of the Service that gives a pod of a release a host name even while it is not ready. */
export const podServiceName = (pod: string): string => `orrery-${pod}`;

function releasePodsOf(network: CustomNetworkSection, group: string, namespace: string) {
  const sets =
    group === memberGroup ? memberSetsOf(network) : network.rendered?.sets.filter(({ name }) => name === group);
  const domain = `${namespace}.svc.cluster.local`;
  const pods = (sets ?? [])
    .flatMap(({ name, replicas }) => Array.from({ length: replicas }, (_, ordinal) => `${name}-${ordinal}`))
    .map((name, ordinal) => ({ name, host: `${podServiceName(name)}.${domain}`, ordinal: String(ordinal) }));
  return { set: `orrery-group-${group}`, domain, pods };
}

/** Returns the endpoints of the member group's pods. */
export const endpointsOf = ({ group, pods, ports }: GroupPlan, network: CustomNetworkSection): Endpoint[] =>
  pods.map(({ name: pod, host }, ordinal) => ({
    group,
    ordinal,
    pod,
    ...validatorFields(ordinal, validatorsIn(network)),
    url: `http://${host}:${portOf(ports, undefined)}`,
  }));

/** Returns true if any group may run as root, which the restricted Pod Security Standard forbids. */
export const runsAsRoot = (network: CustomNetworkSection): boolean =>
  network.deploy !== undefined || groupSectionsOf(network).some(([, { runAsUser }]) => runAsUser === 0);
