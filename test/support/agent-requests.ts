import type { DesiredPodLinks } from "../../workloads/conductor/network/agent-connection.ts";

/** Returns the pods of a `set` request, with each group of senders expanded into one link per sender. */
export const expandGroups = (request: {
  pods: readonly DesiredPodLinks[];
  groups: readonly (readonly string[])[];
}): DesiredPodLinks[] =>
  request.pods.map((pod) => {
    const grouped = pod.groups.flatMap(({ group, ...shape }) =>
      (request.groups[group] ?? []).flatMap((from) => (from === pod.address ? [] : { ...shape, from })),
    );
    return { ...pod, links: [...new Map([...grouped, ...pod.links].map((link) => [link.from, link])).values()] };
  });
