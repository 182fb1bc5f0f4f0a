import { z } from "zod";
import { commonFaultKinds, volumeFaultKinds } from "../faults/faults.ts";
import { rpcRequest } from "../presets/definition.ts";
import { referenceLimitMs } from "../run/spec.ts";
import { sizeSchema } from "../units.ts";
import { scaleDownProblems } from "./quorum-changes.ts";
import { podCount, type QuorumSection, quorumNetwork, usesTessera, validatorCount } from "./quorum-network.ts";
import { faultProblems, loadProblems, networkProblems, quorumWarnings, quorumWrites } from "./quorum-problems.ts";
import { racecoursePage } from "./quorum-racecourse.ts";
import { quorumSeries } from "./quorum-series.ts";
import { validatorsIn } from "./quorum-twins.ts";
import { defineSystem } from "./system.ts";

const referenceSchema = z
  .strictObject({
    transfers: z.int().min(100).max(20_000).default(2_000).meta({
      description: "Number of transfers per window.",
      unit: "transfers",
    }),
    pairs: z.int().min(1).max(20).default(4).meta({
      description: "Number of windows for each of the two senders; fewer if the nodes are slow.",
      unit: "windows",
    }),
  })
  .meta({
    description:
      "Before the load, one worker sends transfers as fast as the nodes accept them, alternating with a raw sender of pre-signed transfers. Produces the metrics reference_ratio and reference_rate.",
  });

const operations = ["transfer", "contract_call", "contract_read", "private_transfer", "deploy"] as const;

/** An Ethereum blockchain of GoQuorum or geth nodes, with optional private transactions and an optional web app. */
export const quorum = defineSystem({
  system: "quorum",
  title: "Quorum network",
  roles: ["validator", "observer", "minter", "verifier"],
  operations,
  writes: quorumWrites,
  judged: { lost_writes: ["contract_call"] },
  hasBlocks: true,
  captures: () => ({
    head: rpcRequest({}, "eth_getBlockByNumber", ["latest", false]),
    "peer-count": rpcRequest({}, "net_peerCount", []),
    pool: rpcRequest({}, "txpool_content", []),
  }),
  validators: { weights: [], twins: [] },
  described: (section) => ({ operations, writes: quorumWrites, validators: validatorsIn(section) }),
  // A minority of k Clique signers seals at most k blocks of difficulty 2, which outweigh at most 2k blocks of the others.
  finality: (section) => {
    const depth = section.chain?.final?.depth ?? (section.consensus === "clique" ? validatorCount(section) : 0);
    const settle = section.chain?.settle ?? Math.max(60_000, 3 * (depth + 1) * section.blockPeriod);
    return { depth, settle, quorumRule: section.chain?.quorum, namesValidators: section.consensus !== "raft" };
  },
  faults: [...commonFaultKinds, ...volumeFaultKinds],
  faultProblems,
  metrics: {
    /** The transfers per second of a minimal raw sender, measured before the load. */
    reference_rate: { kind: "rate", parameter: "reference", merge: "sum" },
    /** The connector's transfers per second divided by `reference_rate`. One worker measures both. */
    reference_ratio: {
      kind: "ratio",
      better: "higher",
      parameter: "reference",
      merge: "sum",
      expected: {
        min: 0.8,
        fix: "Rates near that value are limited by the driver, not the network: give the driver more CPU, or spread the load over more workers.",
      },
    },
  },
  /** The time until a transaction is included in a block. */
  times: { inclusion: quorumWrites },
  network: quorumNetwork,
  parameters: z
    .strictObject({
      valueSize: sizeSchema({ min: "1B", max: "24Ki" })
        .prefault("32B")
        .meta({ description: "Size of the value that contract_call and private_transfer write.", unit: "size" }),
      reference: referenceSchema.optional(),
    })
    .prefault({})
    .meta({ description: "Data that the driver reads and writes." }),
  timeAroundLoad: ({ reference }) => ({ beforeMs: reference === undefined ? 0 : referenceLimitMs, afterMs: 0 }),
  series: quorumSeries,
  pages: [racecoursePage],
  members: podCount,
  memberFields: { replicas: (count) => ({ "network.nodes": count }) },
  holders: holdersOf,
  cpuLimit: ({ cpu }) => cpu * 10,
  images: (section, pulls) => [
    ...(section.image === undefined ? [section.client === "goquorum" ? "goquorum" : "geth"] : []),
    "quorum-agent",
    ...(section.privacy === "none" ? [] : [usesTessera(section, pulls) ? "tessera" : "ptm"]),
    ...(section.racecourse === undefined ? [] : ["racecourse"]),
  ],
  substitutes: ({ privacy }, runs) =>
    runs("ptm")
      ? [
          {
            program: "Orrery's stub private transaction manager",
            replaces: privacy === "tessera" ? "Tessera" : "Constellation",
          },
        ]
      : [],
  problems: networkProblems,
  loadProblems,
  changeProblems: scaleDownProblems,
  warnings: quorumWarnings,
});

/** Returns the number of nodes per role, using the role names of the consensus algorithm. */
function holdersOf(section: QuorumSection): Readonly<Record<string, number>> {
  const { consensus, nodes } = section;
  const validators = validatorCount(section);
  return consensus === "raft"
    ? { minter: 1, verifier: nodes - 1 }
    : { validator: validators + podCount(section) - nodes, observer: nodes - validators };
}
