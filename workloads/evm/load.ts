import { accountKey } from "../../schema/derived-keys.ts";
import type { Endpoint, RunSpec } from "../../schema/run/spec.ts";
import { type EvmOperation, privateKeyPattern } from "../../schema/systems/custom-evm.ts";
import type { ConnectOptions, OperationContext, Outcome } from "../core/connector.ts";
import type { LedgerConnector } from "../core/ledger-reader.ts";
import { seededRandom } from "../core/random.ts";
import { createValueGenerator } from "../core/values.ts";
import { Account, readAccountKeys, readCredential, workerKeys } from "./accounts.ts";
import { watchFees } from "./fees.ts";
import { InclusionTracker } from "./inclusions.ts";
import { EvmLedgerReader } from "./ledger-reader.ts";
import { repairNonces } from "./nonce-repair.ts";
import { polledBlocks } from "./polled-blocks.ts";
import { contractsOf, Preparation, transferContent } from "./preparation.ts";
import { NodeRpc } from "./rpc.ts";
import { publicRoute, Sender, type TransactionContent } from "./sender.ts";
import { SentHistory } from "./sent-history.ts";
import { putContent } from "./storage-contract.ts";
import { tokenContent } from "./token-contract.ts";
import { addressOf, type Fees, fromHex } from "./transaction.ts";

/** The number of transactions that a worker keeps for resending. They take about 25 MB. */
const historyLength = 50_000;
const maxAmount = 1_000_000;
const storedValueBytes = 32;

export interface EvmLoad {
  readonly operations: readonly EvmOperation[];
  /** The pods that receive the transactions. */
  readonly endpoints: readonly Endpoint[];
  /** Returns the URL of a pod's JSON-RPC API. */
  readonly urlOf: (endpoint: Endpoint) => string;
  /** The number of storage keys that `call` writes in each worker. */
  readonly keys: number;
  /** True if the credentials have a key that funds the accounts. */
  readonly hasFunder: boolean;
}

/** Connects one worker to an EVM chain, and prepares the accounts and contracts that its operations need. */
export async function connectEvm(spec: RunSpec, options: ConnectOptions, load: EvmLoad): Promise<LedgerConnector> {
  const wallet = await openWallet(spec, options, load);
  const nodes = load.endpoints.map((endpoint) => new NodeRpc({ ...endpoint, url: load.urlOf(endpoint) }));
  const ledger = new EvmLedgerReader(wallet.addresses, wallet.contracts.token, load.urlOf);
  const closed = new AbortController();
  const open: { close(): Promise<void> }[] = [...nodes, ledger];
  const close = async (): Promise<void> => {
    closed.abort();
    await Promise.all(open.map((one) => one.close()));
  };
  try {
    const chain = await watchFees(nodes, closed.signal);
    const inclusions = new InclusionTracker(nodes, options.worker, polledBlocks(chain.height));
    open.unshift(inclusions);
    const route = publicRoute(chain);
    const preparation = new Preparation(nodes, route, (account) => new Sender(chain, nodes, [account], inclusions));
    const [first] = wallet.accounts as [Account];
    const transferGas = await preparation.gasFor(wallet.funder ?? first, transferContent(first.address, 0n));
    await preparation.readNonces(wallet.signers);
    repairNonces({ chain, nodes, transferGas }, wallet.signers, closed.signal);
    await prepare(preparation, wallet, chain, load);

    const sender = new Sender(chain, nodes, wallet.accounts, inclusions);
    const contents = contentGenerators(spec, options, load, wallet);
    const operations: Record<string, (context: OperationContext) => Promise<Outcome>> = {};
    for (const name of load.operations) {
      const gas = await preparation.gasFor(first, contents[name]({ sequence: 0, random: seededRandom(spec.seed, 0) }));
      operations[name] = async (context) => {
        // The chain checker measures the time to inclusion, for the block that becomes final.
        const { earlierMs: _, ...outcome } = await sender.send({ ...contents[name](context), gas }, route, context);
        return outcome;
      };
    }
    const request = { method: "POST", path: "/eth_sendRawTransaction" };
    return { operations, requests: Object.fromEntries(load.operations.map((name) => [name, request])), ledger, close };
  } catch (error) {
    await close();
    throw error;
  }
}

type Wallet = Awaited<ReturnType<typeof openWallet>>;

/** Reads the keys of one worker. Only the first worker has the deployer and the funder. */
async function openWallet({ workers }: RunSpec, { worker, credentials }: ConnectOptions, { hasFunder }: EvmLoad) {
  const all = await readAccountKeys(credentials);
  const keys = workerKeys(all, worker, workers);
  const accounts = keys.map((key) => new Account(key, new SentHistory(historyLength / keys.length)));
  const deployerKey = accountKey(all.accountsKey, "deployer");
  const readFunderKey = async () =>
    fromHex(await readCredential(credentials, "funder-key", privateKeyPattern, "64 hex digits"));
  const deployer = worker === 0 ? new Account(deployerKey, new SentHistory(historyLength)) : undefined;
  const funder =
    worker === 0 && hasFunder ? new Account(await readFunderKey(), new SentHistory(historyLength)) : undefined;
  return {
    accounts,
    deployer,
    funder,
    signers: [...accounts, deployer, funder].flatMap((account) => account ?? []),
    /** The addresses of the accounts of all workers. */
    addresses: all.keys.map(addressOf),
    contracts: contractsOf(addressOf(deployerKey)),
  };
}

async function prepare(
  preparation: Preparation,
  wallet: Wallet,
  { gasPrice }: Fees,
  { operations, hasFunder }: EvmLoad,
): Promise<void> {
  const { accounts, deployer, funder, addresses, contracts } = wallet;
  if (funder && deployer) await preparation.fund(funder, [...addresses, deployer.address]);
  await preparation.requireFunds(wallet.signers, gasPrice, hasFunder);
  if (operations.every((name) => name === "transfer")) return;
  if (deployer) await preparation.deployContracts(deployer);
  await preparation.awaitContracts(Object.values(contracts));
  if (operations.includes("token_transfer")) await preparation.mintTokens(contracts.token, accounts);
}

type Draw = Pick<OperationContext, "random" | "sequence">;

/** Transfers stay among the load's accounts, so that both of their ends are checked. */
function contentGenerators(
  spec: RunSpec,
  { worker }: ConnectOptions,
  { keys }: EvmLoad,
  { addresses, contracts }: Wallet,
): Record<EvmOperation, (draw: Draw) => TransactionContent> {
  const recipient = ({ random }: Draw) => addresses[random.below(addresses.length)] as string;
  const amount = ({ random }: Draw) => BigInt(1 + random.below(maxAmount));
  const createValue = createValueGenerator(worker, spec.run, storedValueBytes);
  const storage = fromHex(contracts.storage);
  return {
    transfer: (draw) => transferContent(recipient(draw), amount(draw)),
    token_transfer: (draw) => tokenContent(contracts.token, "transfer", recipient(draw), amount(draw)),
    call: ({ random, sequence }) => putContent(storage, worker * keys + random.below(keys), createValue(sequence)),
  };
}
