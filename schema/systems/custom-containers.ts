import { collectFindings, type ValidationFinding } from "../advice/fixes.ts";
import { linkProbesContainer, podShell } from "../run/spec.ts";
import { type ConnectorSections, connectorProgramOf } from "./connector-program.ts";
import { fileSizeProblems, fileWarnings } from "./custom-files.ts";
import { cpuLimitProblem, type FurtherContainer, type PodSection } from "./custom-pods.ts";
import { programTextWarnings } from "./custom-program-warnings.ts";
import type { NeededSecret } from "./system.ts";

/** The name of the main group, whose pods serve the workload's operations. */
export const memberGroup = "member";

/** The section of the members or of a group. */
export type GroupSection = PodSection & Pick<FurtherContainer, "image">;

/** The parts of a `network` section that describe pods. */
export interface PodSections extends GroupSection, ConnectorSections {
  readonly groups: Readonly<Record<string, GroupSection>>;
  readonly pullSecret?: string | undefined;
}

/** A container that runs one of the user's programs for as long as its pod exists. */
export interface ContainerSection extends FurtherContainer {
  readonly name: string;
  /** The path of the container's fields in the experiment. */
  readonly place: string;
}

/** Returns the path of a group's section in the experiment. */
export const placeOfGroup = (group: string) =>
  group === memberGroup ? "network" : (`network.groups.${group}` as const);

export const initContainerName = (index: number): string => `init-${index}`;

/** Returns the containers of a group's pods. The group's own fields describe the first one. */
export function containersOf(pod: GroupSection, group: string): [ContainerSection, ...ContainerSection[]] {
  const place = placeOfGroup(group);
  const further = Object.entries(pod.containers ?? {}).map(([name, container]) => ({
    ...container,
    name,
    place: `${place}.containers.${name}`,
  }));
  return [{ ...pod, name: pod.containerName ?? group, place }, ...further];
}

/** Returns the sections of the members and of all groups, with their names. */
export const groupsIn = (network: PodSections): (readonly [group: string, pod: GroupSection])[] => [
  [memberGroup, network],
  ...Object.entries(network.groups),
];

/** Returns the containers of the members and of all groups. */
export const containersIn = (network: PodSections): ContainerSection[] =>
  groupsIn(network).flatMap(([group, pod]) => containersOf(pod, group));

/** Returns the container names of the members' pods or of a group's pods. An unknown group has none. */
export const containerNamesIn = (network: PodSections, group = memberGroup): string[] =>
  groupsIn(network)
    .filter(([name]) => name === group)
    .flatMap(([, pod]) => containersOf(pod, group).map(({ name }) => name));

/** Returns the ports of all containers of a pod, starting with those of the first. */
export const podPortsOf = ({ ports, containers = {} }: Pick<PodSection, "ports" | "containers">): PodSection["ports"] =>
  Object.assign({}, ports, ...Object.values(containers).map((container) => container.ports));

/** Returns the `image` field of every container and init container. */
export const containerImagesIn = (network: PodSections): FurtherContainer["image"][] =>
  [...containersIn(network), ...groupsIn(network).flatMap(([, { init = [] }]) => init)].map(({ image }) => image);

/** Returns the Secrets that the variables of the containers and the connector read, each with its required key. */
export const variableSecretsIn = (network: PodSections): NeededSecret[] =>
  [...containersIn(network), { place: "network.connector", env: connectorProgramOf(network)?.env ?? {} }].flatMap(
    ({ place, env }) =>
      Object.entries(env).flatMap(([name, value]) =>
        typeof value === "string" || value === null
          ? []
          : {
              setting: `${place}.env.${name}`.slice("network.".length),
              path: value.secret,
              holds: `a value under the key ${value.key}`,
              isUsable: (data) => Object.hasOwn(data, value.key),
            },
      ),
  );

/** Returns all Secrets that must exist before the pods can start. */
export function neededSecretsIn(network: PodSections): NeededSecret[] {
  if (network.pullSecret === undefined) return variableSecretsIn(network);
  const pullSecret: NeededSecret = {
    setting: "pullSecret",
    path: network.pullSecret,
    holds: "registry credentials under the key .dockerconfigjson, as `kubectl create secret docker-registry` writes",
    isUsable: (data) => Object.hasOwn(data, ".dockerconfigjson"),
  };
  return [...variableSecretsIn(network), pullSecret];
}

/** Finds containers that cannot run, alone or together in their pod. */
export const containerProblems = (network: PodSections): ValidationFinding[] =>
  groupsIn(network).flatMap(([group, pod]) => {
    const containers = containersOf(pod, group);
    const contents = containers.flatMap(({ files }) => Object.values(files));
    const withFiles = containers.find(({ files }) => Object.keys(files).length > 0) ?? containers[0];
    return [
      ...nameProblems(pod, containers),
      ...portConflicts(containers),
      ...fileSizeProblems(`${withFiles.place}.files`, contents),
      ...containers.flatMap((container) => resourceProblems(container, pod, placeOfGroup(group))),
    ];
  });

/** Returns true for the name of a container that Orrery adds to pods. */
const isReserved = (name: string): boolean =>
  [podShell.container, linkProbesContainer].includes(name) || /^(orrery-|init-\d+$)/.test(name);

function nameProblems(pod: PodSection, [first, ...further]: ReturnType<typeof containersOf>): ValidationFinding[] {
  const named = further.map(({ name, place }) => ({ name, path: place }));
  if (pod.containerName !== undefined) named.push({ name: first.name, path: `${first.place}.containerName` });
  return collectFindings(
    ...named.map(
      ({ name, path }) =>
        isReserved(name) && {
          path,
          rule: `the name ${name} is reserved for a container that Orrery adds.`,
          fix: "Choose a name other than shell, link-probes, init-<number> and orrery-<anything>.",
        },
    ),
    further.some(({ name }) => name === first.name) && {
      path: `${first.place}.containers.${first.name}`,
      rule: `the pod's first container is also named ${first.name}.`,
      fix: `Rename this container, or set ${first.place}.containerName.`,
    },
  );
}

/** Containers share the pod's address. With equal port numbers, one would answer the readiness check of the other. */
function portConflicts(containers: readonly ContainerSection[]): ValidationFinding[] {
  return containers.flatMap(({ place, ports }, index) =>
    Object.entries(ports).flatMap(([name, port]) => {
      const other = containers
        .slice(0, index)
        .find((earlier) => Object.hasOwn(earlier.ports, name) || Object.values(earlier.ports).includes(port));
      if (other === undefined) return [];
      const isSameName = Object.hasOwn(other.ports, name);
      return {
        path: `${place}.ports.${name}`,
        rule: `container ${other.name} of the same pod already has ${isSameName ? `a port named ${name}` : `port ${port}`}.`,
        fix: isSameName ? "Rename one of the ports." : "Let one of the programs listen on another port.",
      };
    }),
  );
}

function resourceProblems(container: ContainerSection, pod: PodSection, podPlace: string): ValidationFinding[] {
  const { place, volume } = container;
  return collectFindings(
    cpuLimitProblem(container, place),
    volume !== undefined &&
      pod.volume === undefined && {
        path: `${place}.volume`,
        rule: "the pod has no volume to mount.",
        fix: [{ [`${podPlace}.volume`]: { path: volume.path } }, { [`${place}.volume`]: null }],
      },
  );
}

/** Returns warnings about the commands, variables and files of all containers and init containers. */
export const containerWarnings = (network: PodSections): ValidationFinding[] =>
  groupsIn(network).flatMap(([group, pod]) => [
    ...containersOf(pod, group).flatMap((container) => [
      ...programTextWarnings(container.place, container),
      ...fileWarnings(`${container.place}.files`, container.files),
    ]),
    ...(pod.init ?? []).flatMap(({ command }, index) =>
      programTextWarnings(`${placeOfGroup(group)}.init[${index}]`, { command, env: {}, files: {} }),
    ),
  ]);
