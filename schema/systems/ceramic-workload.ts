import { z } from "zod";

/**
 * The operations that drivers send to a Ceramic network.
 *
 * `create`, `update` and `read` act on one document. `query` queries a peer's index for documents and checks the
 * response. `index_model` creates a model and has its peer index it. `ipfs_put` and `ipfs_get` call the peer's IPFS RPC
 * API. `recon_event` submits an event to ceramic-one.
 */
export const ceramicOperations = [
  "create",
  "update",
  "read",
  "query",
  "index_model",
  "ipfs_put",
  "ipfs_get",
  "recon_event",
] as const;

/** The operations whose effects replicate to other peers. */
export const ceramicWrites: readonly string[] = ["create", "update", "recon_event"];

/** Shapes of documents: a few numbers, a few words, about 1 kB of letters. */
export const documentShapes = ["small", "large", "kilobyte"] as const;
export type DocumentShape = (typeof documentShapes)[number];

/** The `workload.parameters` section of a Ceramic experiment. */
export const ceramicParameters = z
  .strictObject({
    authors: z.int().min(1).max(10_000).default(10).meta({
      description: "Writers per worker; each operation uses an idle writer or waits for one.",
      unit: "authors",
    }),
    did: z
      .enum(["author", "shared"])
      .default("author")
      .meta({ description: "Signing key: a separate key for each author, or the network's admin key for all." }),
    shapes: z
      .array(z.enum(documentShapes))
      .min(1)
      .max(3)
      .default(["small", "large"])
      .meta({ description: "Document shapes; each operation picks one at random.", examples: [["small"]] }),
    model: z
      .enum(["shared", "author"])
      .default("shared")
      .meta({ description: "Whether all documents of a shape share one model, or each author has a separate model." }),
    documents: z.int().min(0).max(100).default(1).meta({
      description: "Documents to create per author and shape before the load starts.",
      unit: "documents",
    }),
    peers: z.enum(["spread", "worker", "first"]).default("spread").meta({
      description:
        "Which peer an author uses: authors are spread over all peers, each worker's authors use the peer with the worker's index, or all use the first peer.",
    }),
    anchors: z
      .strictObject({
        wait: z
          .int()
          .min(0)
          .max(86_400)
          .meta({
            description: "Maximum time to wait for anchors after the load ends.",
            unit: "seconds",
            examples: [120],
          }),
      })
      .optional()
      .meta({ description: "After the load, verify that a sample of the new documents exists and is anchored." }),
  })
  .prefault({})
  .meta({ description: "Documents that authors write." });

type Parameters = z.input<typeof ceramicParameters>;

/** One of Keramik's scenarios as an experiment. */
export interface CeramicScenario {
  readonly operations: Readonly<Partial<Record<(typeof ceramicOperations)[number], number>>>;
  readonly parameters: Readonly<NonNullable<Parameters>>;
  /** If true, only one worker sends load. Otherwise, there is one worker per peer. */
  readonly lead?: true;
  /** The events per second that every peer must receive, unless the Simulation overrides it. */
  readonly target?: number;
}

/** Keramik's scenarios, keyed by the names that a `Simulation` uses. */
export const ceramicScenarios = {
  "ceramic-simple": {
    operations: { update: 1, read: 1 },
    parameters: { did: "shared", model: "author", shapes: ["small", "large"], documents: 1, peers: "worker" },
  },
  "ceramic-write-only": {
    operations: { update: 1 },
    parameters: { did: "author", model: "shared", shapes: ["small", "large"], documents: 1, peers: "worker" },
  },
  "ceramic-model-reuse": {
    operations: { update: 1, read: 1 },
    parameters: { did: "author", model: "shared", shapes: ["small", "large"], documents: 1, peers: "worker" },
  },
  "ceramic-query": {
    operations: { query: 2, update: 1 },
    parameters: { did: "shared", model: "author", shapes: ["large"], documents: 3, peers: "worker" },
  },
  "ceramic-new-streams": {
    operations: { create: 1 },
    parameters: { did: "author", model: "author", shapes: ["small", "large"], documents: 0, peers: "worker" },
  },
  "ceramic-new-streams-benchmark": {
    operations: { create: 1 },
    parameters: { did: "author", model: "shared", shapes: ["kilobyte"], documents: 0, peers: "first" },
    lead: true,
    target: 300,
  },
  "ceramic-anchoring-benchmark": {
    operations: { create: 1 },
    parameters: { did: "author", model: "shared", shapes: ["small"], documents: 0, peers: "first" },
    lead: true,
  },
  "ipfs-rpc": {
    operations: { ipfs_get: 9, ipfs_put: 1 },
    parameters: { documents: 0, peers: "worker" },
  },
  "recon-event-sync": {
    operations: { recon_event: 1 },
    parameters: { did: "author", model: "shared", shapes: ["kilobyte"], documents: 0, peers: "first" },
    lead: true,
    target: 300,
  },
} as const satisfies Record<string, CeramicScenario>;

export type CeramicScenarioName = keyof typeof ceramicScenarios;
