import { accountKey } from "../../schema/derived-keys.ts";
import { messageOf } from "../../schema/errors.ts";
import type { Endpoint, RunSpec } from "../../schema/run/spec.ts";
import { deployGas } from "../../schema/systems/quorum-gas-costs.ts";
import { readAccountKeys, readCredential, workerKeys } from "../../workloads/core/account-keys.ts";
import type { ConnectOptions, OperationContext, Outcome } from "../../workloads/core/connector.ts";
import type { LedgerConnector } from "../../workloads/core/ledger-reader.ts";
import { plannedGas } from "../../workloads/core/planned-gas.ts";
import { Account } from "./accounts.ts";
import { findFeeMismatch } from "./fee-model.ts";
import { type WatchedChain, watchFees } from "./fees.ts";
import { type GasCost, GasEstimator, transferContent, watchIncreases } from "./gas.ts";
import { InclusionTracker } from "./inclusions.ts";
import { EvmLedgerReader, openMemberCalls } from "./ledger-reader.ts";
import { repairNonces } from "./nonce-repair.ts";
import { operationContents } from "./operations.ts";
import { polledBlocks } from "./polled-blocks.ts";
import { contractsOf, Preparation } from "./preparation.ts";
import { type EvmOperation, privateKeyPattern } from "./preset.ts";
import { NodeRpc } from "./rpc.ts";
import { type Chain, publicRoute, Sender, type TransactionContent } from "./sender.ts";
import { SentHistory } from "./sent-history.ts";
import { addressOf, fromHex } from "./transaction.ts";
import { watchCosts } from "./unusual/costs.ts";
import { UnusualOperation } from "./unusual/operation.ts";

/** The number of transactions that a worker keeps for resending. They take about 25 MB. */
const historyLength = 50_000;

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
  const reads = openMemberCalls(load.urlOf);
  const ledger = new EvmLedgerReader(wallet.addresses, wallet.contracts.token, reads.call);
  const closed = new AbortController();
  const open: { close(): Promise<void> }[] = [...nodes, reads];
  const close = async (): Promise<void> => {
    closed.abort();
    await Promise.all(open.map((one) => one.close()));
  };
  try {
    const chain = await watchFees(nodes, closed.signal).catch((error: unknown) => {
      throw noApiError(nodes, error);
    });
    const inclusions = new InclusionTracker(nodes, options.worker, polledBlocks(chain.height));
    open.unshift(inclusions);
    const senderOf = (account: Account, fees: Chain = chain) => new Sender(fees, nodes, [account], inclusions);
    const estimator = new GasEstimator(nodes, chain);
    const preparation = new Preparation(nodes, chain, estimator, senderOf);
    const [first, ...others] = wallet.accounts as [Account, ...Account[]];
    const transferGas = await estimator.limitFor(wallet.funder ?? first, transferContent(first.address, 0n));
    await preparation.readNonces(wallet.signers);
    repairNonces({ chain, nodes, transferGas }, wallet.signers, closed.signal);
    await prepare(preparation, wallet, load);

    const sender = new Sender(chain, nodes, wallet.accounts, inclusions);
    const connection = { chain, wallet, sender, senderOf, preparation, estimator, closed: closed.signal };
    const { operations, trials, limits, unusual } = await createOperations(spec, options, load, connection);
    // The first account must be in no other transaction of the block that shows its fee.
    if (others.length === 0) await preparation.tryOperations([first], trials);
    const [probe] = await Promise.all([
      options.worker === 0 ? preparation.sendEmptyTransfer(first, transferGas) : undefined,
      others.length > 0 ? preparation.tryOperations(others, trials) : undefined,
    ]);
    const feeMismatch = probe && (await findFeeMismatch(ledger, load.endpoints, probe));
    await preparation.requireFunds(wallet.accounts, Math.max(0, ...[...trials.values()].map(({ gas }) => gas)));
    const loadGas = plannedGas(spec, (name) => limits.get(name)?.measured ?? trials.get(name)?.gas ?? 0);
    await preparation.requireLoadFunds(wallet.accounts, loadGas / wallet.addresses.length);
    const rejectedForms = await unusual?.findAcceptedForms();
    const request = { method: "POST", path: "/eth_sendRawTransaction" };
    const requests = Object.fromEntries(load.operations.map((name) => [name, request]));
    const costIncreases = watchIncreases(limits);
    return { operations, requests, ledger, chainTraits: { feeMismatch, rejectedForms }, costIncreases, close };
  } catch (error) {
    await close();
    throw error;
  }
}

function noApiError([node]: readonly NodeRpc[], cause: unknown): Error {
  const place = `${node?.endpoint.pod} at ${node?.endpoint.url}`;
  return new Error(
    `no member serves Ethereum's JSON-RPC API; ${place} answered: ${messageOf(cause).trim()}. Check network.chain.path and network.chain.port.`,
  );
}

type Operation = (context: OperationContext) => Promise<Outcome>;

/** The chain checker measures the time to inclusion, for the block that becomes final. */
const withoutEarlierTimes =
  (operation: Operation): Operation =>
  async (context) => {
    const { earlierMs: _, ...outcome } = await operation(context);
    return outcome;
  };

interface Connection {
  readonly chain: WatchedChain;
  readonly wallet: Wallet;
  readonly sender: Sender;
  readonly senderOf: (account: Account, fees: Chain) => Sender;
  readonly preparation: Preparation;
  readonly estimator: GasEstimator;
  readonly closed: AbortSignal;
}

/** Returns the operations with the gas and the amounts that the chain needs, and a trial transaction for each. */
async function createOperations(spec: RunSpec, { worker }: ConnectOptions, load: EvmLoad, connection: Connection) {
  const { chain, wallet, sender, senderOf, preparation, estimator, closed } = connection;
  const { accounts, addresses, contracts } = wallet;
  const [first] = accounts as [Account];
  const ownAddress = (accounts.at(-1) as Account).address;
  const lowestBalance = await preparation.lowestBalance(accounts);
  const contents = operationContents(spec, {
    worker,
    keys: load.keys,
    addresses,
    ownAddress,
    lowestBalance,
    contracts,
  });
  const route = publicRoute(chain);
  const operations: Record<string, Operation> = {};
  const trials = new Map<string, TransactionContent>();
  const limits = new Map<string, GasCost>();
  for (const name of load.operations.filter((one) => one !== "unusual")) {
    const { sample, trial = sample, next } = contents[name];
    const limit = await estimator.limitFor(first, sample);
    trials.set(name, { ...trial, gas: limit.value });
    limits.set(name, limit);
    operations[name] = withoutEarlierTimes((context) => {
      const content = next(context);
      return limit.send((gas) => sender.send({ ...content, gas }, route, context), context);
    });
  }
  if (!load.operations.includes("unusual")) return { operations, trials, limits };

  const keySeed = Buffer.concat([first.key, Buffer.from(spec.run)]);
  const costs = await watchCosts(estimator, first, closed);
  const { factory } = contracts;
  const unusual = new UnusualOperation({ chain, sender, senderOf, factory, costs, seed: spec.seed, keySeed });
  trials.set("unusual", unusual.trial());
  operations.unusual = withoutEarlierTimes((context) => unusual.send(context));
  return { operations, trials, limits, unusual };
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

async function prepare(preparation: Preparation, wallet: Wallet, { operations, hasFunder }: EvmLoad): Promise<void> {
  const { accounts, deployer, funder, addresses, contracts } = wallet;
  if (funder && deployer) await preparation.fund(funder, [...addresses, deployer.address]);
  await preparation.requireFunds(wallet.signers, deployGas, hasFunder);
  if (operations.every((name) => name === "transfer")) return;
  const needsFactory = operations.includes("unusual");
  if (deployer) await preparation.deployContracts(deployer, needsFactory);
  await preparation.awaitContracts([contracts.token, contracts.storage, ...(needsFactory ? [contracts.factory] : [])]);
  if (operations.includes("token_transfer")) await preparation.mintTokens(contracts.token, accounts);
}
