/** The subjects of `recovery` that concern transactions: all of them, and those of each operation, member and account. */
import { limits, never } from "../../shared/liveness/limits.ts";
import { type Lag, type Subject, totalOf, type WorkEvent } from "../../shared/liveness/subject.ts";
import { endOfStart, isFollowedInDetail, startOfEnd } from "../../shared/liveness/timeline.ts";
import { podNameOf } from "../../shared/pod-names.ts";
import type { ChainContext } from "./context.ts";

/** A transaction is good once it is in a block, and bad once it has failed or later ones have overtaken it by far. */
export interface SentTransaction extends WorkEvent {
  readonly operation: string;
  readonly member: number;
  readonly account: string | undefined;
  readonly isAcknowledged: boolean;
  readonly height: number | undefined;
}

/** Returns no transactions if none is in a block, because the IDs of the load and of the blocks may then differ. */
export function transactionsOf({ observed, heads, timeline, settledMs }: ChainContext): SentTransaction[] {
  const { chain_inclusions: inclusions, chain_transactions: sent } = observed;
  const heights = new Map<string | undefined, number>();
  for (let row = 0; row < inclusions.rows; row += 1)
    heights.set(inclusions.texts.id[inclusions.data.id[row] ?? -1], inclusions.data.height[row] ?? 0);
  const { data, texts } = sent;
  const transactions = [];
  for (let row = 0; row < sent.rows && heights.size > 0; row += 1) {
    const dueMs = (data.intended_us[row] ?? 0) / 1000;
    const id = texts.id[data.id[row] ?? -1];
    if (id === undefined || dueMs >= settledMs || !isFollowedInDetail(timeline, dueMs)) continue;
    const height = heights.get(id);
    transactions.push({
      dueMs,
      doneMs: height === undefined ? never : Math.max(dueMs, Math.min(timeline.nowMs, heads.reachedAtMs(height))),
      good: Number(height !== undefined),
      bad: 0,
      height,
      operation: texts.operation[data.operation[row] ?? -1] ?? "",
      member: data.member[row] ?? -1,
      account: texts.account?.[data.account[row] ?? -1],
      isAcknowledged: data.acknowledged[row] === 1,
    });
  }
  transactions.sort((one, other) => one.dueMs - other.dueMs);
  // A mempool need not keep the order, so a transaction may wait as long as the slowest of those in the latest blocks.
  const last = transactions.findLast(({ good }) => good > 0) ?? { dueMs: 0, doneMs: 0 };
  const slowestMs = transactions
    .filter(({ good, doneMs }) => good > 0 && doneMs > last.doneMs - limits.windowMs)
    .reduce((most, { dueMs, doneMs }) => Math.max(most, doneMs - dueMs), 0);
  const overtakenMs = last.dueMs - Math.max(limits.minInterruptionMs, slowestMs);
  for (const one of transactions) one.bad = Number(one.good === 0 && (!one.isAcknowledged || one.dueMs < overtakenMs));
  return transactions;
}

export function inclusionSubjects(transactions: readonly SentTransaction[], context: ChainContext): Subject[] {
  const { terms, settings, deadlineMs } = context;
  const subjectOf = (source: string, events: readonly WorkEvent[]): Subject => ({
    property: "recovery",
    name: `${terms.transactions}${source}`,
    absence: `no ${terms.transaction}${source} reached the ${terms.chain}`,
    goodEvents: `${terms.transactions}${source} reached the ${terms.chain}`,
    settings: { gap: "increase `recover` or `chain.settle`" },
    events,
    deadlineMs,
    normalGapMs: settings.normal?.blockGapMs,
    ignoredGaps: "ended",
    mayBeIdle: !context.timeline.continuesLoad,
  });
  const acknowledged = transactions.filter(({ isAcknowledged }) => isAcknowledged);
  if (acknowledged.length === 0) return [];
  // An operation that waits for its block fails if the transaction is dropped. One that never works is no evidence.
  const working = new Set(acknowledged.map(({ operation }) => operation));
  const tried = settings.waived.includes("service")
    ? acknowledged
    : transactions.filter((one) => working.has(one.operation));
  const failsAtEnd = (own: readonly WorkEvent[]): boolean =>
    totalOf(own.filter(({ dueMs }) => dueMs >= startOfEnd(context.timeline))).bad >= limits.repeats;
  const partsOf = (peers: string, parts: ReadonlyMap<string, SentTransaction[]>, isRare: boolean): Subject[] =>
    [...parts]
      .filter(([source, own]) => parts.size > 1 && source !== "" && (!isRare || failsAtEnd(own)))
      .map(([source, own]) => ({
        ...subjectOf(source, own),
        peers,
        ...(peers === "members" && { member: own[0]?.member }),
        ...(isRare && { mayBeIdle: true }),
      }));
  const removed = context.spec.endpoints.flatMap((pod) => (pod.removed ? pod.ordinal : []));
  const byMember = Map.groupBy(acknowledged, ({ member }) => (removed.includes(member) ? -1 : member));
  const byAccount = Map.groupBy(tried, ({ account }) => (account === undefined ? "" : ` of the account ${account}`));
  const allowsLoss = (settings.normal?.lostTransactions ?? 0) > 0 || settings.waived.includes("inclusion");
  return [
    ...(allowsLoss
      ? []
      : [
          {
            ...subjectOf("", acknowledged),
            isStrict: true,
            settings: { share: "add an objective on `lost_transactions`" },
          },
        ]),
    { ...subjectOf("", tried), lags: backlogOf(acknowledged, context) },
    ...partsOf(
      "operations",
      Map.groupBy(acknowledged, ({ operation }) => ` of the operation ${operation}`),
      false,
    ),
    ...partsOf(
      "members",
      new Map([...byMember].map(([member, own]) => [member < 0 ? "" : ` sent to ${podNameOf(context, member)}`, own])),
      true,
    ),
    ...partsOf("accounts", byAccount, byAccount.size > limits.fewAccounts),
  ];
}

/**
 * Returns, for each block, how long the next transaction had been waiting. A backlog that already grows at the start
 * shows a load above the chain's capacity, which is a matter for objectives.
 */
function backlogOf(transactions: readonly SentTransaction[], { timeline }: ChainContext): Lag[] {
  const queue = transactions.filter(({ bad }) => bad === 0);
  const byBlock = new Map(queue.map(({ doneMs }, index) => [doneMs, doneMs - (queue[index + 1]?.dueMs ?? doneMs)]));
  const lags = [...byBlock]
    .flatMap(([atMs, lagMs]) => (atMs === never ? [] : { atMs, lagMs: Math.max(0, lagMs) }))
    .sort((one, other) => one.atMs - other.atMs);
  const early = lags.filter(({ atMs }) => atMs < endOfStart(timeline));
  return (early.at(-1)?.lagMs ?? 0) - (early[0]?.lagMs ?? 0) > limits.lagSlackMs ? [] : lags;
}
