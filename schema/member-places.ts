import { nameSome } from "./errors.ts";

/** Where a member's pod runs; null where that is not known. */
export interface MemberPlace {
  readonly pod: string;
  readonly node: string | null;
  readonly zone: string | null;
}

/** Describes the node that has more than half of the members. A cluster with one node leaves no choice, so it gets no warning. */
export function sharedNodeText(
  members: readonly Pick<MemberPlace, "pod" | "node">[],
  nodes: number,
): string | undefined {
  if (nodes < 2 || members.length < 2) return undefined;
  const [node, shared = []] =
    [...Map.groupBy(members, (member) => member.node)].find(
      ([name, own]) => name !== null && 2 * own.length > members.length,
    ) ?? [];
  return node === undefined
    ? undefined
    : `${shared.length} of ${members.length} members share node ${node} (${nameSome(shared.map(({ pod }) => pod))}), so they compete for its resources and would fail together`;
}
