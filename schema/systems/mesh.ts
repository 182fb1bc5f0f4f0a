import { z } from "zod";
import { collectFindings, orMore, type ValidationFinding } from "../advice/fixes.ts";
import { commonFaultKinds } from "../faults/faults.ts";
import { networkLinks } from "../links/profiles.ts";
import { maxMemberPods } from "../network/member-pods.ts";
import { cpuSchema, durationSchema, formatBytes, sizeSchema } from "../units.ts";
import { defineSystem, type Load, nodeSelectorTerms, secretPath } from "./system.ts";

/** The supported topologies. See nodes/mesh/src/graph.rs. */
const graphs = ["full", "ring", "star", "tree", "random", "local"] as const;

/**
 * Returns the update rate limit. Two cores handle 60,000 updates per second, and above that the machine is the
 * bottleneck. More than 200 peers need several machines, so the limit then grows with the number of peers.
 */
const maxUpdatesPerSecond = (peers: number): number => 300 * Math.max(200, peers);

/** A mesh of peers that share one document and forward its changes to their neighbors. */
export const mesh = defineSystem({
  system: "mesh",
  title: "Mesh network",
  roles: ["peer"],
  operations: ["read", "write"],
  writes: ["write"],
  judged: { lost_writes: ["write"], replication: [] },
  reportsDelivery: true,
  // Clock faults are excluded because peers measure the load with their own clocks.
  faults: [...commonFaultKinds.filter((kind) => kind !== "clock"), "rewire"],
  series: [
    { name: "mesh_links", title: "Neighbours of a peer", unit: "short", query: "orrery_mesh_links", label: "pod" },
    {
      name: "mesh_oldest_write_seconds",
      title: "Age of the oldest last write that a peer knows",
      unit: "s",
      query: "orrery_mesh_oldest_write_seconds",
      label: "pod",
    },
    {
      name: "mesh_traffic_bytes",
      title: "Traffic on a peer's links",
      unit: "Bps",
      query: "rate(orrery_mesh_traffic_bytes_total[30s])",
      label: "pod",
    },
    {
      name: "mesh_document_bytes",
      title: "Size of the document",
      unit: "bytes",
      query: "orrery_mesh_document_bytes",
      label: "pod",
    },
  ],
  connections: () => ({
    port: "http",
    path: "/neighbours",
    idsIn: (answer) => z.object({ neighbours: z.array(z.string()) }).parse(answer).neighbours,
  }),
  network: z
    .strictObject({
      system: z.literal("mesh"),
      peers: z
        .int()
        .min(2)
        .max(maxMemberPods)
        .default(20)
        .meta({ description: "Number of peers that share the document.", unit: "pods" }),
      graph: z.enum(graphs).default("random").meta({
        description:
          "Topology. full: every pair of peers is connected. ring, star: as named. tree: no cycles. random: a connected random graph. local: each new peer joins the neighborhood of an existing peer.",
      }),
      degree: z.int().min(2).max(100).default(4).meta({
        description: "Maximum number of links per peer in a tree or random graph.",
        unit: "links",
      }),
      cpu: cpuSchema({ min: "1m", max: "4" }).prefault("10m").meta({
        description: "CPU request of each peer; the limit is one core, or more if the request is higher.",
      }),
      memory: sizeSchema({ min: "16Mi", max: "4Gi" })
        .prefault("32Mi")
        .meta({ description: "Memory request and limit of each peer." }),
      image: z.string().min(1).optional().meta({
        description:
          "Peer image to use instead of the one that Orrery builds; see nodes/mesh/README.md for the requirements.",
      }),
      secret: secretPath.optional().meta({
        description: "Secret to mount as files in /etc/mesh for a custom image, for example a license.",
        examples: ["default/ditto"],
      }),
      nodeSelectorTerms,
      links: networkLinks,
    })
    .meta({ description: "A mesh of peers that share one document." }),
  parameters: z
    .strictObject({
      interval: durationSchema({ min: "100ms", max: "10m" }).prefault("1s").meta({
        description: "Interval at which each peer writes, on a schedule that is fixed before the load starts.",
      }),
      valueSize: sizeSchema({ min: "1B", max: "64Ki" }).prefault("64B").meta({ description: "Size of each write." }),
      entries: z.int().min(0).max(10_000).default(200).meta({
        description:
          "Number of additional entries of the same size that never change, to model a document that is already in use.",
        unit: "entries",
      }),
    })
    .prefault({})
    .meta({ description: "Background writes that peers make on their own, in addition to the operations." }),
  /** All peers receive the write plan before the load, and report their measurements afterward. */
  timeAroundLoad: () => ({ beforeMs: 60_000, afterMs: 60_000 }),
  members: ({ peers }) => peers,
  memberFields: { replicas: (count) => ({ "network.peers": count }) },
  holders: ({ peers }) => ({ peer: peers }),
  cpuLimit: ({ cpu }) => Math.max(1, cpu),
  images: ({ image }) => (image === undefined ? ["mesh"] : []),
  secrets: ({ secret: path }) =>
    path === undefined
      ? []
      : [
          {
            setting: "secret",
            path,
            holds: "a key for each file that the peers read",
            isUsable: (data) => Object.keys(data).length > 0,
          },
        ],
  problems: ({ graph, peers, image, secret }) =>
    collectFindings(
      graph === "ring" &&
        peers < 3 && {
          path: "network.graph",
          rule: "a ring needs more than two peers.",
          fix: { "network.peers": orMore(3) },
        },
      secret !== undefined &&
        image === undefined && {
          path: "network.secret",
          rule: "the built-in peer image does not read a Secret.",
          fix: [{ "network.secret": null }, { "network.image": "registry.example/peer:1" }],
        },
    ),
  loadProblems: (network, load) => [...trafficProblems(network, load), ...documentProblems(network, load.parameters)],
  faultProblems: (network, faults) =>
    faults.flatMap(({ kind }, index) =>
      kind === "rewire" && isFullyConnected(network)
        ? [
            {
              path: `faults[${index}].kind`,
              rule: "all peers are connected to each other, so no peer can get different neighbors.",
              fix: { "network.peers": 20, "network.graph": "random" },
            },
          ]
        : [],
    ),
  catchUp: {
    text: "A peer that was killed has lost its data; its neighbors send it the whole document.",
    fix: "Documents are in memory only. A peer that is partitioned or paused keeps its document and receives the updates that it missed.",
  },
});

interface MeshTopology {
  readonly graph: (typeof graphs)[number];
  readonly peers: number;
  readonly degree: number;
}

/** Returns the number of links in a fully connected network. */
const fullMeshLinkCount = ({ peers }: MeshTopology): number => (peers * (peers - 1)) / 2;

/** Returns true if the network is fully connected. A `local` network starts with four fully connected peers. */
const isFullyConnected = (network: MeshTopology): boolean =>
  network.graph === "local" ? network.peers <= 4 : maxLinkCount(network) === fullMeshLinkCount(network);

/** Returns the maximum number of links that the network is created with. A `local` network has about four per peer. */
function maxLinkCount(network: MeshTopology): number {
  const { graph, peers, degree } = network;
  const links = { full: fullMeshLinkCount(network), ring: peers, star: peers - 1, tree: peers - 1 };
  const most = { ...links, random: Math.floor((peers * degree) / 2), local: 4 * peers };
  return Math.min(fullMeshLinkCount(network), most[graph]);
}

/**
 * Returns a problem if the update rate exceeds what a machine can handle. Each write crosses every link, and most links
 * in both directions.
 */
function trafficProblems(
  network: MeshTopology,
  { parameters: { interval } }: Load<{ readonly interval: number }>,
): ValidationFinding[] {
  const { graph, peers } = network;
  const perWrite = 2 * maxLinkCount(network) - peers + 1;
  const perSecond = Math.round((peers * perWrite * 1000) / interval);
  const most = maxUpdatesPerSecond(peers);
  if (perSecond <= most) return [];
  return [
    {
      path: "workload.parameters.interval",
      rule: `with ${graph} connections between ${peers} peers, ${perSecond} updates per second would be forwarded, and the limit is ${most}.`,
      fix: [
        { "workload.parameters.interval": orMore(`${Math.ceil((peers * perWrite * 1000) / most)}ms`) },
        ...(graph === "tree" ? [] : [{ "network.graph": "tree" }]),
      ],
    },
  ];
}

/** The largest document that a peer can send. It must fit in one frame (nodes/mesh/src/frame.rs). */
const maxDocumentBytes = 60 * 2 ** 20;
/**
 * The measured memory use of a peer that receives a full document: six times the document size, plus a fixed overhead.
 */
const documentMemoryFactor = 6;
const memoryOverheadBytes = 8 * 2 ** 20;

/** Returns a problem if the document is too large for a peer to hold or to send to a restarted peer. */
function documentProblems(
  { peers, memory, image }: { readonly peers: number; readonly memory: number; readonly image?: string | undefined },
  { entries, valueSize }: { readonly entries: number; readonly valueSize: number },
): ValidationFinding[] {
  if (image !== undefined) return []; // A custom image may store the document differently.
  const document = (entries + peers) * valueSize;
  const most = Math.min(maxDocumentBytes, (memory - memoryOverheadBytes) / documentMemoryFactor);
  if (document <= most) return [];
  const enough = `${Math.ceil((documentMemoryFactor * document + memoryOverheadBytes) / 2 ** 20)}Mi`;
  return [
    {
      path: "workload.parameters.valueSize",
      rule: `a document of ${formatBytes(document)} would be too large for a peer to receive from its neighbors.`,
      fix: [
        { "workload.parameters.valueSize": `${Math.floor(most / (entries + peers))}B` },
        ...(document > maxDocumentBytes ? [] : [{ "network.memory": enough }]),
      ],
    },
  ];
}
