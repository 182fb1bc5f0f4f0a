import { AppsV1Api, type KubeConfig, type V1Node, type V1Pod } from "@kubernetes/client-node";
import { maxListedMembers, plural } from "../../../analysis/report/format.ts";
import { resizableSchema } from "../../../schema/actions/membership-api.ts";
import { zoneLabel } from "../../../schema/placement/zones.ts";
import type { Endpoint } from "../../../schema/run/spec.ts";
import { parseJsonOrText } from "../../../workloads/core/exchange.ts";
import { notReadyProblem } from "./node-health.ts";
import { isReady } from "./pods.ts";

/**
 * Returns the members that a network has now. A stack's outputs have those of its last update, but a resizable network can
 * gain and lose members without one. The conductor's pod describes such a network.
 */
export async function currentMembers(
  config: KubeConfig,
  namespace: string,
  deployed: readonly Endpoint[],
  pods: readonly V1Pod[],
): Promise<readonly Endpoint[]> {
  const variables = pods.flatMap(({ spec }) => spec?.containers ?? []).flatMap(({ env = [] }) => env);
  const description = variables.find(({ name }) => name === "ORRERY_MEMBERS")?.value;
  const { data: resizable } = resizableSchema.safeParse(parseJsonOrText(description ?? ""));
  if (resizable === undefined) return deployed;
  const fieldSelector = `metadata.name=${resizable.set}`;
  const { items } = await config.makeApiClient(AppsV1Api).listNamespacedStatefulSet({ namespace, fieldSelector });
  const replicas = items[0]?.spec?.replicas ?? 0;
  if (replicas < resizable.least) return deployed; // Such a scale stops members, and does not remove them.
  return resizable.endpoints
    .slice(0, replicas)
    .map((member) => deployed.find(({ pod }) => pod === member.pod) ?? member);
}

/**
 * Returns the status of each member by joining it with its pod, its node and its peer connections. `connected` is keyed
 * by pod name.
 */
export function memberStatuses(
  members: readonly Endpoint[],
  pods: readonly V1Pod[],
  connected: ReadonlyMap<string, readonly string[]>,
  nodes: readonly V1Node[] = [],
) {
  const nodesByName = new Map(nodes.map((node) => [node.metadata?.name, node]));
  const byName = new Map(pods.map((pod) => [pod.metadata?.name ?? "", pod]));
  const peerIds = new Set(members.flatMap(({ attributes }) => attributes?.peerId ?? []));
  return members.map(({ ordinal, pod: name, zone, attributes = {} }) => {
    const found = byName.get(name);
    const status = found?.status;
    const containers = [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])];
    const peers = connected.get(name);
    const node = nodesByName.get(found?.spec?.nodeName);
    const scheduled = status?.conditions?.find(({ type }) => type === "PodScheduled");
    const failure = node && notReadyProblem(node);
    return {
      ordinal,
      pod: name,
      ready: found !== undefined && isReady(found),
      phase: status?.phase ?? "missing", // The Kubernetes pod phase.
      restarts: containers.reduce((sum, { restartCount }) => sum + restartCount, 0),
      // Null if the member was not queried or did not respond.
      connections: peers === undefined ? null : new Set(peers.filter((id) => peerIds.has(id))).size,
      attributes,
      node: found?.spec?.nodeName ?? null,
      zone: zone ?? node?.metadata?.labels?.[zoneLabel] ?? null,
      // The reason that Kubernetes gives if the pod has no working node.
      problem: failure
        ? `its node ${failure.what}`
        : scheduled?.status === "False"
          ? (scheduled.message ?? null)
          : null,
    };
  });
}

/**
 * Formats the number of ready members, followed by one line per member. A large network gets one line per node instead,
 * plus one for each member that is not ready or has restarted.
 */
export function formatMemberStatuses(members: ReturnType<typeof memberStatuses>): string {
  const ready = members.filter((member) => member.ready).length;
  const width = Math.max(...members.map(({ pod }) => pod.length), 3);
  const placeOf = ({ node, zone }: (typeof members)[number]) =>
    [node && `node ${node}`, zone && `zone ${zone}`].filter(Boolean).join(", ");
  const placeWidth = Math.max(...members.map((member) => placeOf(member).length));
  const isLarge = members.length > maxListedMembers;
  const places = [...Map.groupBy(isLarge ? members : [], placeOf)].map(
    ([place, own]) =>
      `${(place || "no node").padEnd(placeWidth)}  ${own.filter((one) => one.ready).length} of ${plural(own.length, "member")} ready${own[0]?.problem ? `; ${own[0].problem}` : ""}`,
  );
  const listed = members.filter((member) => !isLarge || !member.ready || member.restarts > 0);
  const lines = listed.slice(0, maxListedMembers).map((member) => {
    const { pod, ready: isReady, phase, restarts, connections, attributes, problem } = member;
    const state = isReady ? "ready" : `not ready (${phase})`;
    const parts = [
      state.padEnd(20),
      `restarts ${restarts}`.padEnd(12),
      ...(connections === null ? [] : [`connected to ${connections}`.padEnd(16)]),
      ...(placeWidth === 0 ? [] : [placeOf(member).padEnd(placeWidth)]),
      ...[attributes.peerId, problem].flatMap((text) => text ?? []),
    ];
    return `${pod.padEnd(width)}  ${parts.join("  ")}`.trimEnd();
  });
  const more =
    listed.length > maxListedMembers ? [`and ${listed.length - maxListedMembers} more; --json lists all members`] : [];
  return [`${ready} of ${members.length} members are ready`, ...places.sort(), ...lines, ...more].join("\n");
}
