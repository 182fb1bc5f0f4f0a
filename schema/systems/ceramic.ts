import { z } from "zod";
import { commonFaultKinds, volumeFaultKinds } from "../faults/faults.ts";
import {
  type CeramicSection,
  ceramicNetwork,
  deploysAnchorService,
  usesUpstreamAnchorService,
  withChosenIpfs,
} from "./ceramic-network.ts";
import { ceramicLoadProblems, ceramicProblems, ceramicWarnings } from "./ceramic-problems.ts";
import { neededSecrets } from "./ceramic-secret.ts";
import { ceramicOperations, ceramicParameters, ceramicWrites } from "./ceramic-workload.ts";
import { defineSystem } from "./system.ts";

/** The response of kubo's `swarm/peers` endpoint. */
const swarmSchema = z.object({ Peers: z.array(z.object({ Peer: z.string() })).nullable() });

/** The time allowed for checking the anchors of a document sample twice. */
const anchorCheckMs = 120_000;

/** Ceramic: streams of signed events, replicated by the peers that are interested in them. */
export const ceramic = defineSystem({
  system: "ceramic",
  title: "Ceramic network",
  roles: ["peer"],
  operations: ceramicOperations,
  writes: ceramicWrites,
  judged: { lost_writes: ["create", "update", "ipfs_put"], missing_writes: [], replication: ["create", "update"] },
  faults: [...commonFaultKinds, ...volumeFaultKinds],
  metrics: {
    /** The new documents (or ceramic-one events) per second at the member that received the fewest. */
    member_rate: { kind: "rate", operations: ["create", "recon_event"], merge: "least-member" },
    /** The number of sampled new documents that were missing or whose anchor failed. */
    bad_anchors: { kind: "count", parameter: "anchors", operations: ["create"], merge: "sum" },
    /** The fraction of sampled new documents that were anchored. */
    anchored_ratio: { kind: "ratio", parameter: "anchors", operations: ["create"], merge: "share" },
  },
  connections: ({ attributes }) =>
    attributes?.ipfsKind === "go" && attributes.ipfs !== undefined
      ? {
          port: new URL(attributes.ipfs).port,
          path: "api/v0/swarm/peers",
          idsIn: (answer) => (swarmSchema.parse(answer).Peers ?? []).map(({ Peer }) => Peer),
        }
      : undefined,
  network: ceramicNetwork,
  parameters: ceramicParameters,
  timeAroundLoad: ({ anchors }) => ({
    beforeMs: 0,
    afterMs: anchors === undefined ? 0 : anchors.wait * 1000 + anchorCheckMs,
  }),
  members: ({ replicas }) => replicas,
  memberFields: { image: inEveryGroup("image"), env: inEveryGroup("env") },
  holders: ({ replicas }) => ({ peer: replicas }),
  cpuLimit: cpuLimitOf,
  images: imagesOf,
  substitutes: ({ groups }, runs) => [
    ...(groups.some(({ pulledIpfs }) => pulledIpfs?.kind === "rust") && runs("kubo") && !runs("ceramic-one")
      ? [{ program: "kubo", replaces: "ceramic-one" }]
      : []),
    ...(runs("cas") ? [{ program: "Orrery's stub anchor service", replaces: "ceramic-anchor-service" }] : []),
  ],
  catchUp: {
    text: "A js-ceramic peer is notified of each write once, over pubsub, and does not request writes that it missed. A missed write appears on that peer when its stream changes again or is next read there.",
    fix: "Judge the members that stayed up with replication.<ordinal>, write to the same documents again, or read them from that peer.",
  },
  secrets: neededSecrets,
  problems: ceramicProblems,
  loadProblems: ceramicLoadProblems,
  warnings: ceramicWarnings,
});

/**
 * Returns the highest CPU limit of a peer's containers. The default is at least one core, or 0 (no limit) if defaults
 * are disabled.
 */
function cpuLimitOf({ groups, devMode }: CeramicSection): number {
  const containers = groups.flatMap(({ resources, ipfs }) => [resources, ipfs.resources]);
  const limits = containers.map(({ cpu, cpuLimit, defaults }) => {
    const unbounded = cpu === undefined && (devMode || !defaults);
    return cpuLimit ?? (unbounded ? 0 : Math.max(1, 2 * (cpu ?? 0)));
  });
  return Math.max(...limits);
}

function imagesOf(network: CeramicSection, pulls: boolean): string[] {
  const { groups } = withChosenIpfs(network, pulls);
  const ipfs = groups.filter((group) => group.ipfs.image === undefined).map(({ ipfs: { kind } }) => kind);
  const anchors = usesUpstreamAnchorService(network, pulls)
    ? ["ceramic-anchor-service", "kubo", "postgres", "rclone"]
    : ["cas"];
  const names = [
    "ceramic", // This image also initializes peers that run another image.
    ...(ipfs.includes("go") ? ["kubo"] : []),
    ...(ipfs.includes("rust") ? ["ceramic-one"] : []),
    ...(groups.some(({ index }) => index === "postgres") ? ["postgres"] : []),
    ...(deploysAnchorService(network) ? [...anchors, "ganache"] : []),
  ];
  return [...new Set(names)];
}

/** Redirects an override to the js-ceramic of all groups. A section without `groups` has one group. */
function inEveryGroup(field: string) {
  return (value: string, { groups }: Readonly<Record<string, unknown>>) =>
    Object.fromEntries(
      (Array.isArray(groups) ? groups : [{}]).map((_, index) => [`network.groups[${index}].${field}`, value]),
    );
}
