import { type ApiLocation, type BuiltInPreset, rpcRequest } from "../../schema/presets/definition.ts";
import type { ChainRequests } from "../../schema/systems/custom-chain.ts";

/** Logs and events may differ between correct nodes. */
const deterministicResults =
  "json.result.txs_results == null ? [] : json.result.txs_results.map(r, [r.code, r.data, r.gas_wanted, r.gas_used])";
/** The field is absent before 0.38, null until 0.38.9, and empty for results that an older version stored. */
const applicationHash = "has(json.result.app_hash) && json.result.app_hash != null ? json.result.app_hash : ''";

const commitVotes = "(has(json.result.block.last_commit) ? json.result.block.last_commit.signatures : [])";
const evidenceItems =
  "(has(json.result.block.evidence) && json.result.block.evidence.evidence != null ? json.result.block.evidence.evidence : [])";

/** A commit has one entry for each validator. The flag 2 marks a vote for the block, and an absent vote has no address. */
const cometbftValidators = {
  proposer: "has(json.result.block.header.proposer_address) ? json.result.block.header.proposer_address : ''",
  signers: `${commitVotes}.filter(vote, vote.block_id_flag == 2).map(vote, vote.validator_address)`,
  validators: `${commitVotes}.map(vote, vote.validator_address)`,
  evidence: `${evidenceItems}.filter(one, has(one.value.vote_a)).map(one, one.value.vote_a.validator_address)`,
};

/** Returns the requests of CometBFT's RPC API. */
export const cometbftRequests = (api: ApiLocation): ChainRequests => ({
  head: { ...rpcRequest(api, "status", {}), height: "json.result.sync_info.latest_block_height" },
  block: {
    ...rpcRequest(api, "block", { height: "{string(height)}" }),
    hash: "json.result.block_id.hash",
    parent: "json.result.block.header.last_block_id.hash",
    height: "json.result.block.header.height",
    transactions: "json.result.block.data.txs",
    ...cometbftValidators,
  },
  validator: { ...rpcRequest(api, "status", {}), id: "json.result.validator_info.address" },
  final: "head",
  state: {
    ...rpcRequest(api, "block_results", { height: "{string(height)}" }),
    value: deterministicResults,
    optionalValue: applicationHash,
  },
});

export const cometbft = {
  name: "cometbft",
  requests: cometbftRequests,
  captures: (api) => ({
    status: rpcRequest(api, "status", {}),
    peers: rpcRequest(api, "net_info", {}),
    consensus: rpcRequest(api, "dump_consensus_state", {}),
    pool: rpcRequest(api, "unconfirmed_txs", {}),
  }),
  mayDiffer: [
    ...["log", "info", "codespace", "events"].map((field) => `txs_results.${field}`),
    ...["begin_block_events", "end_block_events", "finalize_block_events", "block_results.app_hash"],
  ],
} satisfies BuiltInPreset;
