import type { Series } from "./system.ts";

/** The series derived from geth's metrics. They are empty for networks that do not run geth. */
export const quorumSeries: readonly Series[] = [
  { name: "quorum_height", title: "Height", unit: "short", query: "chain_head_block", label: "pod" },
  {
    name: "quorum_block_seconds",
    title: "Time between blocks by node",
    unit: "s",
    query: "1 / (deriv(chain_head_block[30s]) > 0.001)",
    label: "pod",
  },
  {
    name: "quorum_round_changes",
    title: "Round changes by node (ibft)",
    unit: "short",
    query: "consensus_istanbul_core_round",
    label: "pod",
  },
  {
    // GoQuorum 22.7.4 does not count QBFT rounds, because startNewRound compares the new round with itself. It does
    // count messages.
    name: "quorum_round_change_messages",
    title: "Round-change messages by node that received them (qbft)",
    unit: "short",
    query: "p2p_ingress_istanbul_100_0x15_packets or 0 * p2p_peers",
    label: "pod",
  },
  {
    name: "quorum_reorganisations",
    title: "Blocks given up for others by node",
    unit: "short",
    query: "chain_reorg_drop",
    label: "pod",
  },
  {
    name: "quorum_txpool_transactions",
    title: "Transactions that wait for a block, by node",
    unit: "short",
    query: "txpool_pending + txpool_queued",
    label: "pod",
  },
  { name: "quorum_peers", title: "Peers by node", unit: "short", query: "p2p_peers", label: "pod" },
];
