import type { ChainRequests } from "./custom-chain.ts";

/** The location of a chain's API in a pod. */
export interface ApiLocation {
  readonly port?: string | undefined;
  readonly path?: string | undefined;
}

const rpcRequest = ({ port, path = "/" }: ApiLocation, method: string, params: unknown) => ({
  post: path,
  ...(port !== undefined && { port }),
  headers: {},
  json: { jsonrpc: "2.0", id: 1, method, params },
});

/** Returns the requests of Ethereum's JSON-RPC API. Finality differs between EVM chains, so there is no default. */
export const evmRequests = (api: ApiLocation = {}): Omit<ChainRequests, "final"> => ({
  head: { ...rpcRequest(api, "eth_blockNumber", []), height: "json.result" },
  block: {
    ...rpcRequest(api, "eth_getBlockByNumber", ["{height.hex()}", false]),
    hash: "json.result.hash",
    parent: "json.result.parentHash",
    height: "json.result.number",
    transactions: "json.result.transactions",
  },
});

/** Returns the request for the height of the block with the tag `finalized`. */
export const evmFinalizedRequest = (api: ApiLocation): ChainRequests["final"] => ({
  ...rpcRequest(api, "eth_getBlockByNumber", ["finalized", false]),
  height: "json.result.number",
});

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
