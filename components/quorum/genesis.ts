import { concat, encodeRlp, toQuantity } from "ethers/utils";
import { type QuorumSection, weiOf } from "../../schema/systems/quorum-network.ts";

/** The inputs of the genesis block. */
export interface GenesisArgs {
  readonly network: Pick<
    QuorumSection,
    "client" | "consensus" | "chainId" | "blockPeriod" | "gasLimit" | "allocations"
  >;
  /** The addresses of the initial validators. */
  readonly validators: readonly string[];
  /** Addresses of the drivers' accounts. */
  readonly accounts: readonly string[];
}

/** The initial balance of each account: one billion ether, as in quorum-tools. */
const accountWei = 10n ** 27n;
const zeros = (bytes: number): string => `0x${"00".repeat(bytes)}`;
const vanity = zeros(32);
const cliqueSeal = zeros(65);
const epoch = 30_000;
/**
 * The extra delay for empty blocks. GoQuorum proposes an empty block before a block with pending transactions. If
 * blocks are late, as on a busy machine, the empty block would always win and no transaction would ever be included.
 */
const emptyBlockDelaySeconds = 1;
/** The `mixHash` that identifies IBFT and QBFT blocks (EIP-650). It ends in "byzantine fault tolerance" in ASCII. */
const istanbulDigest = "0x63746963616c2062797a616e74696e65206661756c7420746f6c6572616e6365";
const forks = [
  "homesteadBlock",
  "eip150Block",
  "eip155Block",
  "eip158Block",
  "byzantiumBlock",
  "constantinopleBlock",
  "petersburgBlock",
  "istanbulBlock",
  "berlinBlock",
];

/** Returns the genesis file for `geth init`. The same input always gives the same bytes. */
export function genesisDocument(args: GenesisArgs): string {
  const { network } = args;
  const genesis = {
    config: {
      chainId: network.chainId,
      ...Object.fromEntries(forks.map((fork) => [fork, 0])),
      ...(network.client === "goquorum"
        ? { isQuorum: true, maxCodeSizeConfig: [{ block: 0, size: 64 }], txnSizeLimit: 64 }
        : {}),
      ...consensusConfig(network),
    },
    nonce: "0x0",
    timestamp: "0x0",
    gasLimit: toQuantity(network.gasLimit),
    difficulty: network.consensus === "raft" ? "0x0" : "0x1",
    mixHash: network.consensus === "qbft" || network.consensus === "ibft" ? istanbulDigest : zeros(32),
    coinbase: zeros(20),
    extraData: extraData(network.consensus, args.validators),
    alloc: balances(args),
  };
  return `${JSON.stringify(genesis, null, 2)}\n`;
}

function consensusConfig({ consensus, blockPeriod }: GenesisArgs["network"]): Record<string, unknown> {
  const period = blockPeriod / 1000;
  switch (consensus) {
    case "qbft":
    case "ibft":
      return {
        [consensus]: {
          epochlength: epoch,
          blockperiodseconds: period,
          requesttimeoutseconds: 2 * period + 2, // A round must last longer than the block period.
          ...(consensus === "qbft" ? { emptyblockperiodseconds: period + emptyBlockDelaySeconds } : {}),
          policy: 0, // Round-robin proposer selection.
          ceil2Nby3Block: 0,
        },
      };
    case "clique":
      return { clique: { period, epoch } };
    case "raft":
      return {};
  }
}

/**
 * Encodes the initial validators for the genesis block's `extraData` field, whose format depends on the consensus
 * algorithm.
 */
export function extraData(consensus: QuorumSection["consensus"], validators: readonly string[]): string {
  const sorted = validators.map((address) => address.toLowerCase()).sort();
  switch (consensus) {
    case "qbft":
      return encodeRlp([vanity, sorted, [], "0x", []]);
    case "ibft":
      return concat([vanity, encodeRlp([sorted, "0x", []])]);
    case "clique":
      return concat([vanity, ...sorted, cliqueSeal]);
    case "raft":
      return vanity;
  }
}

function balances({ network, accounts }: GenesisArgs): Record<string, { readonly balance: string }> {
  const entries = [
    ...accounts.map((address) => [address.toLowerCase(), accountWei] as const),
    ...network.allocations.map(({ address, balance }) => [address.toLowerCase(), weiOf(balance)] as const),
  ];
  return Object.fromEntries(entries.map(([address, wei]) => [address, { balance: toQuantity(wei) }]));
}
