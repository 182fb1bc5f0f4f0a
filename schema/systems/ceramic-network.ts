import { z } from "zod";
import { networkLinks } from "../links/profiles.ts";
import { splitByWeight } from "../network/split-by-weight.ts";
import { ceramicGroupSchema } from "./ceramic-group.ts";
import { nodeSelectorTerms, secretPath } from "./system.ts";

const anchorServices = ["auto", "ceramic-anchor-service", "stand-in"] as const;

const urlSchema = z.url({ protocol: /^https?$/, error: "not an http or https URL" });

const bootstrapSchema = z
  .strictObject({
    enabled: z.boolean().default(true).meta({ description: "Whether to connect the peers to each other." }),
    method: z.enum(["ring", "random", "sentinel"]).default("sentinel").meta({
      description:
        "Which peers each peer connects to: the next n, n drawn from the seed, or the first n in the network.",
    }),
    n: z.int().min(1).max(100).default(3).meta({ description: "Number of peers that each peer connects to." }),
    image: z.string().min(1).optional().meta({ description: "Image of the Job that connects the peers." }),
    imagePullPolicy: z
      .enum(["Always", "IfNotPresent", "Never"])
      .default("IfNotPresent")
      .meta({ description: "Pull policy for that image." }),
  })
  .prefault({})
  .meta({ description: "How peers are initially connected." });

/** The maximum number of peers in a Ceramic network. */
export const maxCeramicPeers = 100;

/** The `network` section. */
export const ceramicNetwork = z
  .strictObject({
    system: z.literal("ceramic"),
    replicas: z.int().min(1).max(maxCeramicPeers).default(3).meta({
      description: "Total number of peers across all groups; each peer is js-ceramic plus an IPFS node.",
      unit: "pods",
    }),
    networkType: z.enum(["inmemory", "local", "dev-unstable", "testnet-clay", "mainnet"]).default("inmemory").meta({
      description:
        "inmemory has no anchors; local has its own anchor service and chain; the others are public networks.",
    }),
    groups: z.array(ceramicGroupSchema).min(1).max(10).prefault([{}]).meta({ description: "Peer groups." }),
    bootstrap: bootstrapSchema,
    routing: z.enum(["mesh", "dht"]).default("mesh").meta({
      description:
        "How kubo finds blocks: by connecting all peers, or through a DHT that grows from the bootstrap connections.",
    }),
    privateKeySecret: secretPath.optional().meta({
      description: "Secret whose first key holds the admin's private key (32 bytes in hex). Default: a generated key.",
      examples: ["keramik/admin"],
    }),
    casApiUrl: urlSchema
      .optional()
      .meta({ description: "Anchor service to use; a local network has its own.", examples: ["http://cas:8081"] }),
    ethRpcUrl: urlSchema
      .optional()
      .meta({ description: "Ethereum JSON-RPC endpoint for verifying anchors.", examples: ["http://ganache:8545"] }),
    cas: z
      .strictObject({
        enabled: z
          .boolean()
          .default(true)
          .meta({ description: "Whether to deploy an anchor service for a local network." }),
        service: z.enum(anchorServices).default("auto").meta({
          description:
            "Implementation: the real ceramic-anchor-service, or a stub with the same interface; auto uses the real one if images can be pulled.",
        }),
        batchLinger: z.int().min(0).max(3_600).default(1).meta({
          description: "How long requests are collected before they are anchored as a batch.",
          unit: "seconds",
        }),
      })
      .prefault({})
      .meta({ description: "The anchor service of a local network." }),
    devMode: z.boolean().default(false).meta({
      description:
        "Disable default CPU and memory requests and limits for the network's pods; only explicit values apply.",
    }),
    debugMode: z.boolean().default(false).meta({
      description: "js-ceramic listens for a debugger on port 9229.",
    }),
    nodeSelectorTerms,
    links: networkLinks,
  })
  .meta({ description: "A Ceramic network: js-ceramic over kubo or ceramic-one." });

/** The parsed `network` section of a Ceramic experiment. */
export type CeramicSection = z.output<typeof ceramicNetwork>;

/** Returns the groups with their effective names and their shares of the replicas. */
export function ceramicGroups({ groups, replicas }: CeramicSection) {
  const shares = splitByWeight(
    replicas,
    groups.map(({ weight }) => weight),
  );
  return groups.map((group, index) => ({
    ...group,
    name: group.name ?? `ceramic-${index}`,
    replicas: shares[index] ?? 0,
  }));
}

/**
 * Returns the network with each group's IPFS implementation chosen for the cluster.
 *
 * @param pulls True if the cluster pulls images from public registries
 */
export const withChosenIpfs = (network: CeramicSection, pulls: boolean): CeramicSection => ({
  ...network,
  groups: network.groups.map(({ pulledIpfs, ...group }) => {
    // A network that was deployed with kubo keeps it. `keepDeployedDefaults` signals this by changing `pulledIpfs.kind`.
    const isPulled = pulls && pulledIpfs?.kind === "rust";
    return isPulled ? { ...group, ipfs: { ...pulledIpfs, storage: group.ipfs.storage } } : group;
  }),
});

/** Returns true if the peers join a public Ceramic network rather than a private one. */
export const isPublicNetwork = ({ networkType }: CeramicSection): boolean =>
  networkType !== "inmemory" && networkType !== "local";

/** Returns true if an anchor service and a chain are deployed with the network. */
export const deploysAnchorService = ({ networkType, casApiUrl, cas }: CeramicSection): boolean =>
  networkType === "local" && casApiUrl === undefined && cas.enabled;

/**
 * Returns true if the upstream anchor service is used instead of the stub. `auto` selects it if images can be pulled.
 */
export const usesUpstreamAnchorService = ({ cas }: Pick<CeramicSection, "cas">, pulls: boolean): boolean =>
  cas.service === "ceramic-anchor-service" || (cas.service === "auto" && pulls);
