import { z } from "zod";
import { networkLinks } from "../links/profiles.ts";
import { quorumSchema } from "../network/quorum-share.ts";
import { twinsOfSchema } from "../network/validators.ts";
import { cpuSchema, durationSchema, sizeSchema } from "../units.ts";
import { depthSchema, settleSchema } from "./custom-chain.ts";
import { racecourseSchema } from "./quorum-racecourse.ts";
import { nodeSelectorTerms } from "./system.ts";

const clients = ["goquorum", "geth"] as const;
const consensuses = ["qbft", "ibft", "raft", "clique"] as const;
const layouts = ["one-set", "set-per-node"] as const;
/**
 * The maximum number of nodes in the `set-per-node` layout, which creates separate Kubernetes objects for each node.
 */
export const maxPerNodeStatefulSets = 16;
const managers = ["auto", "tessera", "stand-in"] as const;
const privacies = ["none", "constellation", "tessera"] as const;

/** The privacy modes that each client supports with each consensus algorithm. All other combinations are rejected. */
export const supportedPrivacyModes: Readonly<
  Record<(typeof clients)[number], Partial<Record<(typeof consensuses)[number], readonly (typeof privacies)[number][]>>>
> = {
  goquorum: { qbft: privacies, ibft: privacies, raft: privacies, clique: ["none"] },
  geth: { clique: ["none"] },
};

/**
 * The time limit for a contract that drivers deploy before the load to be included in a block. It is below the 180 s
 * that workers wait for each other.
 */
export const contractLimitMs = 120_000;

const ether = 10n ** 18n;
const maxWei = 2n ** 256n;

const weiSchema = z
  .string()
  .regex(/^\d{1,78}( ether)?$/, {
    error: (issue) => `${JSON.stringify(issue.input)} is not a balance in wei or ether`,
  })
  .refine((text) => weiOf(text) < maxWei, { error: "a balance has at most 256 bits" });

/** Converts a balance such as `"5 ether"` or `"1000000"` to wei. */
export function weiOf(balance: string): bigint {
  const [amount = "", unit] = balance.split(" ");
  return /^\d+$/.test(amount) ? BigInt(amount) * (unit === "ether" ? ether : 1n) : 0n;
}

/** The `network` section. */
export const quorumNetwork = z
  .strictObject({
    system: z.literal("quorum"),
    client: z.enum(clients).default("goquorum").meta({
      description: "Ethereum client that the nodes run; geth supports only clique.",
    }),
    consensus: z.enum(consensuses).default("qbft").meta({ description: "Consensus algorithm." }),
    nodes: z.int().min(1).max(100).default(4).meta({
      description: "Number of nodes, excluding the bootnode. It can be increased while the chain is running.",
      unit: "pods",
    }),
    validators: z.int().min(1).max(100).optional().meta({
      description:
        "Number of nodes that produce blocks, counted from the first node; the others are observers. Default: all nodes. Additional validators are voted in.",
      unit: "pods",
    }),
    twins: z
      .strictObject({ of: twinsOfSchema })
      .optional()
      .meta({
        description:
          "Runs validators twice with the same key, which makes them Byzantine. Only the other nodes are judged. Not with raft, private transactions or a bootnode.",
        examples: [{ of: [0] }],
      }),
    bootnode: z.boolean().optional().meta({
      description:
        "Deploy a bootnode for peer discovery. Enabled by default, except with twins, and with raft (whose nodes have a static peer list) unless `addresses` includes the bootnode.",
    }),
    privacy: z.enum(privacies).default("none").meta({
      description: "Enables private transactions and selects the interface of the transaction managers.",
    }),
    manager: z.enum(managers).default("auto").meta({
      description:
        "Transaction manager: the real Tessera, or a stub with the same interface; auto uses Tessera with privacy: tessera if images can be pulled.",
    }),
    chainId: z.int().min(1).max(4_294_967_295).default(1337).meta({ description: "Chain ID and network ID." }),
    blockPeriod: durationSchema({ min: "50ms", max: "1h" })
      .prefault("1s")
      .meta({ description: "Time between blocks; must be whole seconds, except with raft.", unit: "duration" }),
    gasLimit: z.int().min(5_000_000).max(9_000_000_000_000_000).default(480_000_000).meta({
      description: "Gas limit of every block.",
      unit: "gas",
    }),
    accounts: z.int().min(1).max(1024).default(64).meta({
      description: "Number of driver accounts, each funded with a billion ether in the genesis block.",
      unit: "accounts",
    }),
    allocations: z
      .array(
        z.strictObject({
          address: z
            .string()
            .regex(/^0x[0-9a-fA-F]{40}$/, {
              error: (issue) =>
                `${JSON.stringify(issue.input)} is not an address: expected 0x and 40 hexadecimal digits`,
            })
            .meta({ description: "Account.", examples: ["0x00000000000000000000000000000000000000aa"] }),
          balance: weiSchema.meta({ description: "In wei, or with a unit.", examples: ["5 ether"] }),
        }),
      )
      .max(1024)
      .default([])
      .meta({ description: "Additional accounts to fund in the genesis block." }),
    layout: z.enum(layouts).default("one-set").meta({
      description: "One StatefulSet for all nodes, or one StatefulSet and claim per node.",
    }),
    volumes: z
      .strictObject({
        path: z
          .string()
          .regex(/^(\/[A-Za-z0-9._-]+)+$/, {
            error: (issue) => `${JSON.stringify(issue.input)} is not an absolute folder path`,
          })
          .meta({
            description: "Base path. Node n (counted from 1) uses the subfolder qdata_<n>, which must exist.",
            examples: ["/data"],
          }),
        hosts: z
          .array(z.string().regex(/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/))
          .min(1)
          .max(maxPerNodeStatefulSets)
          .meta({
            description:
              "Kubernetes nodes that hold the folders, assigned to the network's nodes in round-robin order.",
            examples: [["minikube"]],
          }),
      })
      .optional()
      .meta({
        description:
          "Use host folders instead of the cluster's storage, with layout: set-per-node. Each node has one folder, which is retained.",
      }),
    storage: sizeSchema({ min: "64Mi", max: "1Ti" })
      .prefault("1Gi")
      .meta({ description: "Volume size of each node.", unit: "size", examples: ["1Gi"] }),
    cpu: cpuSchema({ min: "20m", max: "64" })
      .prefault("100m")
      .meta({ description: "CPU request of each node; the limit is ten times the request.", unit: "cores" }),
    memory: sizeSchema({ min: "256Mi", max: "256Gi" })
      .prefault("384Mi")
      .meta({ description: "Memory request and limit of each node.", unit: "size", examples: ["384Mi"] }),
    image: z
      .string()
      .min(1)
      .optional()
      .meta({
        description: "Image with the geth and bootnode programs, to use instead of the one that Orrery builds.",
        examples: ["docker.io/quorumengineering/quorum:22.7.4"],
      }),
    addresses: z
      .strictObject({
        bootnode: z
          .ipv4()
          .optional()
          .meta({ description: "Address of the bootnode's Service.", examples: ["10.96.0.100"] }),
        nodes: z
          .ipv4()
          .optional()
          .meta({ description: "Address of the nodes' Service.", examples: ["10.96.0.99"] }),
      })
      .default({})
      .meta({ description: "Fixed addresses from the cluster's Service range; not needed with DNS names." }),
    chain: z
      .strictObject({
        final: depthSchema.optional().meta({
          description: "Depth at which a block is final. Default: the number of validators with clique, otherwise 0.",
          examples: [{ depth: 6 }],
        }),
        settle: settleSchema.optional(),
        quorum: quorumSchema.optional(),
      })
      .optional()
      .meta({ description: "Settings for the comparison of the nodes' chains." }),
    racecourse: racecourseSchema.optional(),
    nodeSelectorTerms,
    links: networkLinks,
    deterministic: z.boolean().default(false).meta({
      description:
        "Derive all keys from the experiment's seed instead of the stack's secret. Insecure; for tests only.",
    }),
  })
  .meta({ description: "An Ethereum network of GoQuorum or geth nodes." });

/** The parsed `network` section of a Quorum experiment. */
export type QuorumSection = z.output<typeof quorumNetwork>;

/**
 * Returns true if the private transaction managers are the real Tessera. `auto` selects Tessera if images can be
 * pulled.
 */
export const usesTessera = (
  { privacy, manager }: Pick<QuorumSection, "privacy" | "manager">,
  pulls: boolean,
): boolean => privacy === "tessera" && (manager === "tessera" || (manager === "auto" && pulls));

/**
 * Returns true if the network has a bootnode. Raft uses a static peer list, so by default it has a bootnode only if
 * `addresses` includes one.
 */
export const hasBootnode = ({ bootnode, consensus, addresses, twins }: QuorumSection): boolean =>
  bootnode ?? (twins === undefined && (consensus !== "raft" || addresses.bootnode !== undefined));

/** Returns the number of nodes, including twins. */
export const podCount = ({ nodes, twins }: QuorumSection): number => nodes + (twins?.of.length ?? 0);

/** Returns the number of nodes that produce blocks. */
export const validatorCount = ({ nodes, validators }: Pick<QuorumSection, "nodes" | "validators">): number =>
  validators ?? nodes;

/**
 * Returns the number of validators that a chain needs to make progress: two thirds for QBFT and IBFT, otherwise a
 * majority.
 */
export function quorumSize(consensus: QuorumSection["consensus"], validators: number): number {
  const byThirds = consensus === "qbft" || consensus === "ibft";
  return byThirds ? Math.ceil((2 * validators) / 3) : Math.floor(validators / 2) + 1;
}
