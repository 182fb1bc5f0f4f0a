import type { V1Node } from "@kubernetes/client-node";
import { formatNameList } from "../../schema/errors.ts";
import type { Experiment } from "../../schema/experiment.ts";
import type { FaultNeed } from "../../schema/faults/definition.ts";
import { type FaultKind, faultKindsOf, kindNeeds } from "../../schema/faults/faults.ts";
import { readsZoneLabels, tolerationsOf, topologySelectorsOf } from "../../schema/placement/declared-zones.ts";
import { splitTopologySelector, zoneLabel } from "../../schema/placement/zones.ts";
import { type Check, check } from "../../toolchain/doctor.ts";
import { usableNodes } from "./free-capacity.ts";

/** The first minor version of Kubernetes that enables a feature by default. */
const oldestMinors = { "pod-exec": 30, "pod-resize": 33 } as const satisfies Partial<Record<FaultNeed, number>>;

/** The parts of a cluster that these checks read. */
export interface NodeFacts {
  readonly version: string;
  readonly nodes: readonly V1Node[];
}

/** Checks that the cluster's version and nodes support the experiment's faults. Checks that do not apply are left out. */
export function nodeChecks(experiment: Experiment, { version, nodes }: NodeFacts): Check[] {
  const schedulable = usableNodes(nodes, tolerationsOf(experiment));
  const kinds = faultKindsOf(experiment);
  return [...faultChecks(kinds, { version, nodes: schedulable }), ...faultLocationChecks(experiment, nodes)];
}

/** Checks that a cluster of this version supports these fault kinds on these nodes. */
export function faultChecks(kinds: readonly FaultKind[], { version, nodes }: NodeFacts): Check[] {
  const needing = (need: FaultNeed): FaultKind[] => kinds.filter((kind) => kindNeeds(kind, need));
  const minor = Number(/^v1\.(\d+)/.exec(version)?.[1] ?? 0);
  const versions = Object.entries(oldestMinors).flatMap(([need, oldest]) => {
    const faults = needing(need as FaultNeed).join(", ");
    const fix = `Remove the faults ${faults}, or use a newer cluster.`;
    return faults === "" || minor >= oldest
      ? []
      : check(`version for ${faults}`, false, version, `v1.${oldest} or later`, fix);
  });
  return [
    ...versions,
    ...(needing("pod-resize").length > 0 ? [runtimeCheck(nodes, needing("pod-resize"))] : []),
    ...(needing("x86-64").length > 0
      ? [amd64Check(nodes, "clocks and disks", "Remove the clock and disk faults and the crash points")]
      : []),
  ];
}

/** cri-dockerd reports no container resources, so the kubelet never confirms a new limit. */
function runtimeCheck(nodes: readonly V1Node[], kinds: readonly FaultKind[]): Check {
  const onDocker = nodes.filter(({ status }) => status?.nodeInfo?.containerRuntimeVersion?.startsWith("docker://"));
  return check(
    "container runtime",
    onDocker.length === 0,
    onDocker.length === 0 ? "no node uses Docker Engine" : `Docker Engine on ${formatNameList(onDocker.map(nameOf))}`,
    `containerd or CRI-O, which confirm the CPU limits of the fault ${kinds.join(", ")}`,
    "Remove that fault, or use another cluster. A new minikube profile that Orrery creates uses containerd.",
  );
}

/** One amd64 node is enough, because network.nodeSelectorTerms can select it. */
function amd64Check(nodes: readonly V1Node[], name: string, alternative: string): Check {
  const found = [...new Set(nodes.map(({ status }) => status?.nodeInfo?.architecture ?? "unknown"))];
  const fix = `${alternative}, or use another cluster.`;
  return check(name, found.includes("amd64"), `nodes are ${found.join(", ")}`, "amd64", fix);
}

const nameOf = ({ metadata }: V1Node): string => metadata?.name ?? "";

/** Checks that the nodes and zones targeted by faults exist. */
function faultLocationChecks(experiment: Experiment, nodes: readonly V1Node[]): Check[] {
  const zones = new Set(nodes.flatMap(({ metadata }) => metadata?.labels?.[zoneLabel] ?? []));
  const known = { node: nodes.map(nameOf), zone: [...zones].sort() };
  const fixes = {
    node: "Name an existing node, or write {node: {of: 0}} for the node of a member.",
    zone: `Name a zone from the nodes' label ${zoneLabel}, or declare zones in placement.zones.`,
  };
  return topologySelectorsOf(experiment).flatMap(({ place, path }) => {
    const [kind, which] = splitTopologySelector(place);
    const exists = typeof which === "string" ? known[kind].includes(which) : known[kind].length > 0;
    if (exists || (kind === "zone" && !readsZoneLabels(experiment))) return [];
    const found =
      known[kind].length === 0 ? `no node has a ${kind}` : `the ${kind}s are ${formatNameList(known[kind])}`;
    return check(path, false, found, typeof which === "string" ? `${kind} ${which}` : `a ${kind}`, fixes[kind]);
  });
}
