import { fromBech32 } from "@cosmjs/encoding";
import { messageOf } from "../../schema/errors.ts";
import { isExempt } from "../../schema/network/validators.ts";
import type { OperationContext, Outcome } from "../../workloads/core/connector.ts";
import { type Deadline, deadlineIn } from "../../workloads/core/deadline.ts";
import type { LedgerConnector } from "../../workloads/core/ledger-reader.ts";
import { plannedGas } from "../../workloads/core/planned-gas.ts";
import type { PresetLoad } from "../../workloads/core/preset-driver.ts";
import { type Random, seededRandom } from "../../workloads/core/random.ts";
import { Account } from "./account.ts";
import { AccountPool } from "./account-pool.ts";
import { type Chain, openChain, operatorsFix, readLimitMs, readOperators, startLimitMs } from "./chain.ts";
import { type Draw, smallSend } from "./draw.ts";
import { requireBalance, requireFeeFunds } from "./funds.ts";
import { queriesOf, readValidators } from "./queries.ts";
import { type Content, submit } from "./sender.ts";
import { drawStakeMessage, readPosition } from "./staking.ts";
import { cosmosStateRules } from "./state-rules.ts";
import { findRejectedForms, requireBlockResults, trySend, tryStake } from "./trials.ts";
import { keepUnjailed } from "./unjail.ts";
import { drawUnusual, unusualForms } from "./unusual.ts";

const generators: Readonly<Record<string, (draw: Draw, forms: readonly string[]) => Promise<Content>>> = {
  send: async (draw) => ({ messages: [smallSend(draw)] }),
  stake: async (draw) => ({
    messages: [drawStakeMessage(await draw.read((queries) => readPosition(queries, draw)), draw)],
  }),
  unusual: drawUnusual,
};

/** Connects one worker to a Cosmos SDK chain. The first worker also acts as the validators' operators. */
export async function connectCosmos(load: PresetLoad): Promise<LedgerConnector> {
  const closed = new AbortController();
  try {
    const chain = await openChain(load, load.endpoints, closed.signal);
    await requireBlockResults(chain);
    const { all, own, operators } = await openAccounts(chain, load);
    const first = own[0] as Account;
    await requireBalance(chain, first, "sendDenom");
    if (load.operations.some((name) => name !== "send")) await requireBalance(chain, first, "denom");
    if (operators.length === 0 && load.operations.includes("stake"))
      throw new Error(
        `the operation stake needs the members' validators, and the chain has none of them. ${operatorsFix}.`,
      );
    if (load.worker === 0)
      for (const operator of operators) void keepUnjailed(chain, load.call, operator, closed.signal);

    const pool = new AccountPool(own);
    const shared = {
      chain,
      addresses: all.map(({ address }) => address),
      validators: operators.filter(({ member }) => !isExempt(member)).map(({ account }) => account.validatorAddress),
    };
    const drawFor = (account: Account, random: Random, deadline: Deadline): Draw => ({
      ...shared,
      account,
      random,
      read: (request) =>
        chain.nodes.read(deadline, (node) => request(queriesOf(node, Math.max(account.height, chain.feed.height - 1)))),
    });
    const runTrial = <Result>(
      trial: (draw: Draw, deadline: Deadline) => Promise<Result>,
      limitMs = startLimitMs,
    ): Promise<Result> => {
      const deadline = deadlineIn(limitMs);
      return trial(drawFor(first, seededRandom(load.spec.seed, chain.feed.height), deadline), deadline);
    };
    await runTrial(trySend);
    if (load.operations.includes("stake")) await runTrial(tryStake, 2 * startLimitMs);
    const rejected = load.operations.includes("unusual")
      ? await runTrial(findRejectedForms)
      : new Map<string, string>();
    const trialPrice = chain.costs.price;
    const forms = unusualForms.filter((form) => !rejected.has(form));
    const loadGas = plannedGas(load.spec, (name) => (load.operations.includes(name) ? chain.costs.gasFor(name) : 0));
    await requireFeeFunds(chain, first, loadGas / all.length);
    await Promise.all(operators.map(({ account }) => requireFeeFunds(chain, account)));

    const operationOf = (name: string) => async (context: OperationContext) => {
      const account = await pool.take(context.remainingMs(), context.account);
      if (account === undefined)
        return unsent(
          context,
          "no_account",
          "all accounts were waiting for earlier transactions; see network.chain.accounts",
        );
      return await perform(name, drawFor(account, context.random, context), forms, context).finally(() =>
        pool.release(account),
      );
    };
    return {
      operations: Object.fromEntries(load.operations.map((name) => [name, operationOf(name)])),
      requests: Object.fromEntries(
        load.operations.map((name) => [name, { method: "POST", path: "/broadcast_tx_sync" }]),
      ),
      stateRules: cosmosStateRules(load.call, all, chain.sendDenom),
      chainTraits: { rejectedForms: [...rejected].map(([form, error]) => `${form} (${error})`) },
      costIncreases: () => chain.costs.increasesSince(trialPrice),
      operatedPods: operators.map(({ member }) => member.pod),
      close: async () => closed.abort(),
    };
  } catch (error) {
    closed.abort();
    throw error;
  }
}

const unsent = ({ endpoint = -1 }: OperationContext, code: string, message: string): Outcome => ({
  ok: false,
  code,
  message,
  endpoint,
  attempts: 0,
});

async function perform(
  name: string,
  draw: Draw,
  forms: readonly string[],
  context: OperationContext,
): Promise<Outcome> {
  const { chain, account } = draw;
  const content = await generators[name]?.(draw, forms).catch(messageOf);
  if (typeof content !== "object") return unsent(context, "unavailable", `no transaction could be built: ${content}`);
  const { outcome, executed } = await submit(chain, account, { ...content, operation: name }, context);
  if (name !== "unusual") return outcome;
  const { code: _, message: __, ...included } = outcome;
  return executed === undefined ? outcome : { ...included, ok: true };
}

/** Returns the accounts of the load, and the operators whose validators exist. A member can also be a full node. */
async function openAccounts({ nodes, prefix }: Chain, load: PresetLoad) {
  const validators = await nodes.read(deadlineIn(readLimitMs), (node) => readValidators(queriesOf(node)));
  const addresses = validators.map(({ operatorAddress }) => operatorAddress);
  const validatorPrefix = addresses[0] && fromBech32(addresses[0], addresses[0].length).prefix;
  const accountsOf = (some: readonly Uint8Array[]) =>
    Promise.all(some.map((key) => Account.fromKey(key, prefix, validatorPrefix)));
  const keys = await load.readAccounts();
  const operators = await readOperators({ prefix, validatorPrefix }, load.spec.endpoints, load.credentials);
  return {
    all: await accountsOf(keys.all),
    own: await accountsOf(keys.own),
    operators: operators.filter(({ account }) => addresses.includes(account.validatorAddress)),
  };
}
