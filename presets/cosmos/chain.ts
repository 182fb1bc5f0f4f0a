import { accountKey } from "../../schema/derived-keys.ts";
import { messageOf } from "../../schema/errors.ts";
import { withoutGroupPods } from "../../schema/network/groups.ts";
import { isTwinCopy } from "../../schema/network/validators.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { readAccountKeys } from "../../workloads/core/account-keys.ts";
import { deadlineIn } from "../../workloads/core/deadline.ts";
import type { PresetApi } from "../../workloads/core/preset-driver.ts";
import { Account } from "./account.ts";
import { BlockFeed } from "./block-feed.ts";
import { Costs } from "./costs.ts";
import { CosmosNode } from "./node.ts";
import { Nodes } from "./nodes.ts";
import { type CosmosSettings, cosmosSettingsSchema, operatorAccount } from "./preset.ts";

/** The time in which a node must have a block. A new chain may still be connecting its validators. */
export const startLimitMs = 40_000;
/** The time limit for a query before the load. */
export const readLimitMs = 10_000;

/** A chain, as its clients see it. */
export interface Chain extends CosmosSettings {
  readonly chainId: string;
  readonly nodes: Nodes;
  readonly feed: BlockFeed;
  readonly costs: Costs;
}

/** Connects to the nodes, and follows their blocks until the signal aborts. */
export async function openChain(api: PresetApi, endpoints: readonly Endpoint[], over: AbortSignal): Promise<Chain> {
  const nodes = new Nodes(endpoints.map((endpoint) => new CosmosNode(api.call, endpoint)));
  const readStatus = async (node: CosmosNode) => {
    const status = await node.status();
    if (status.height === 0 || status.isCatchingUp) throw new Error("it has no block yet, or is catching up");
    return { ...status, blockGas: await node.blockGas() };
  };
  const { chainId, height, blockGas } = await nodes
    .read(deadlineIn(startLimitMs, over), readStatus)
    .catch((error: unknown) => {
      const fix = "Check the members' logs, network.chain.port and network.chain.path";
      throw new Error(`no pod serves a running chain through CometBFT's RPC API; ${messageOf(error)}. ${fix}.`);
    });
  const settings = cosmosSettingsSchema.parse(api.settings);
  return {
    ...settings,
    chainId,
    nodes,
    costs: new Costs(settings, blockGas),
    feed: new BlockFeed(nodes, height, over),
  };
}

/** The account that operates the validator of a member. */
export interface Operator {
  readonly member: Endpoint;
  readonly account: Account;
}

export async function readOperators(
  { prefix, validatorPrefix }: { readonly prefix: string; readonly validatorPrefix?: string | undefined },
  endpoints: readonly Endpoint[],
  credentials: string | undefined,
): Promise<Operator[]> {
  const { accountsKey } = await readAccountKeys(credentials);
  const members = withoutGroupPods(endpoints).filter((pod) => !isTwinCopy(pod));
  return await Promise.all(
    members.map(async (member) => {
      const account = await Account.fromKey(
        accountKey(accountsKey, operatorAccount(member.ordinal)),
        prefix,
        validatorPrefix,
      );
      return { member, account };
    }),
  );
}

export const operatorsFix = "Let `setup` create each member's validator with its key in ORRERY_OPERATOR_KEYS";
