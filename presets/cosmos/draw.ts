import type { Any } from "cosmjs-types/google/protobuf/any";
import type { Random } from "../../workloads/core/random.ts";
import type { Account } from "./account.ts";
import type { Chain } from "./chain.ts";
import { coin, send } from "./messages.ts";
import type { Queries } from "./queries.ts";

/** The inputs from which an operation generates its transaction. */
export interface Draw {
  readonly chain: Chain;
  readonly account: Account;
  readonly random: Random;
  /** The addresses of the load's accounts in all workers. */
  readonly addresses: readonly string[];
  /** The validators of the members. Only these get stake, because the others have no node. */
  readonly validators: readonly string[];
  /** Reads a recent state that includes the account's last transaction. */
  read<Result extends object>(request: (queries: Queries) => Promise<Result>): Promise<Result>;
}

export const pick = <Item>(items: readonly Item[], random: Random): Item | undefined =>
  items[random.below(items.length)];

/** Transfers stay among the load's accounts, so that both of their ends are checked. */
export const drawRecipient = ({ addresses, account, random }: Draw): string =>
  pick(addresses, random) ?? account.address;

export const smallSend = (draw: Draw, to = drawRecipient(draw)): Any =>
  send(draw.account, to, coin(BigInt(1 + draw.random.below(1_000)), draw.chain.sendDenom));
