import type { Endpoint } from "../../schema/run/spec.ts";
import type { LedgerReceipt, LedgerTransaction } from "../../workloads/core/ledger-reader.ts";
import { type LedgerAccess, LedgerCheck, type LedgerVisit, requireAll, resultsOf } from "./ledger-check.ts";
import type { AppliedBlock, BlockVersion } from "./ledger-follower.ts";

/** The number of expected receipts that are kept for members that finalize their blocks later. */
const keptReceipts = 20_000;
/** A member is asked for this many receipts per second, in addition to those that the ledger is built from. */
const receiptsPerSecond = 250;
/** The numbers of receipts that a visit looks up by hash, which uses another index than the request for a block. */
const lookups = { newest: 4, routine: 8, thorough: 200 };

const fieldNames: Readonly<Record<keyof LedgerReceipt, string>> = {
  status: "status",
  blockHash: "block hash",
  blockNumber: "block number",
  transactionIndex: "index",
  gasUsed: "gas used",
  cumulativeGasUsed: "cumulative gas",
  effectiveGasPrice: "gas price",
  l1Fee: "L1 fee",
  operatorFee: "operator fee",
  tokenLogs: "token's logs",
  otherLogs: "logs",
};
const fields = Object.keys(fieldNames) as (keyof LedgerReceipt)[];

/** Returns the fields of a receipt that a list of JSON-RPC field names covers. */
export function receiptFieldsIn(names: readonly string[]): (keyof LedgerReceipt)[] {
  const rpcNames: Partial<Record<keyof LedgerReceipt, RegExp>> = {
    tokenLogs: /^logs$/,
    otherLogs: /^logs$/,
    operatorFee: /^operatorFee/,
  };
  return fields.filter((field) => names.some((name) => rpcNames[field]?.test(name) ?? name === field));
}

interface KeptBlock extends AppliedBlock {
  /** The pods that have returned the receipts of the entire block. */
  readonly readFrom: Set<string>;
}

/** The position of a receipt. */
interface Place {
  readonly kept: KeptBlock;
  readonly index: number;
}
type ServedReceipt = Place & { readonly receipt: LedgerReceipt | null; readonly isLookedUp?: true };

/** Compares a member's receipts with what the transactions imply, and their other fields with those of other members. */
export class ReceiptCheck extends LedgerCheck {
  readonly #blocks: KeptBlock[] = [];
  #keptCount = 0;
  /** The number of receipts that were compared since a pod's last successful visit. */
  readonly #compared = new Map<string, number>();
  /** The time until which a pod has used up its rate of receipts. */
  readonly #spentUntilMs = new Map<string, number>();

  readonly #fields: readonly (keyof LedgerReceipt)[];

  constructor(access: LedgerAccess, mayDiffer: readonly (keyof LedgerReceipt)[]) {
    super("receipts", access);
    this.#fields = fields.filter((field) => !mayDiffer.includes(field));
  }

  /** Keeps the expected receipts of a block, and compares the versions that have already been read. */
  add(applied: AppliedBlock, versions: readonly BlockVersion[], atMs: number): void {
    if (applied.receipts.length === 0) return;
    const kept = { ...applied, readFrom: new Set<string>() };
    this.#blocks.push(kept);
    this.#keptCount += kept.receipts.length;
    while (this.#keptCount > keptReceipts && this.#blocks.length > 1)
      this.#keptCount -= this.#blocks.shift()?.receipts.length ?? 0;
    for (const { member, block, receipts } of versions) {
      if (block.hash !== kept.block.hash) continue;
      const byHash = new Map(block.transactions.map(({ hash }, index) => [hash, receipts[index]]));
      const served = kept.block.transactions.map(({ hash }, index) => ({
        kept,
        index,
        receipt: byHash.get(hash) ?? null,
      }));
      this.#compareAll(member, served, atMs);
      kept.readFrom.add(member.pod);
    }
  }

  protected async compare(visit: LedgerVisit): Promise<number> {
    const { member, height, atMs } = visit;
    const { reader } = this.access;
    const blocks = this.#blocks.filter(({ block }) => block.height <= height);
    const readBlock = async (kept: KeptBlock): Promise<ServedReceipt[]> => {
      const receipts = await reader.receipts(member, kept.block);
      kept.readFrom.add(member.pod);
      return receipts.map((receipt, index) => ({ kept, index, receipt }));
    };
    const lookUp = async (place: Place): Promise<ServedReceipt[]> => [
      { ...place, receipt: await reader.receipt(member, transactionAt(place).hash), isLookedUp: true },
    ];
    const places = blocks.flatMap((kept) => kept.receipts.map((_, index) => ({ kept, index })));
    const stride = Math.ceil(places.length / (visit.isThorough ? lookups.thorough : lookups.routine));
    const older = places.slice(0, -lookups.newest).filter((_, position) => (position + height) % stride === 0);
    const sampled = [...older, ...places.slice(-lookups.newest)];
    const lookedUp = await Promise.allSettled(sampled.map(lookUp));
    const ofBlocks = await Promise.allSettled(this.#unreadBlocks(blocks, visit).map(readBlock));
    await visit.requireSameBlock();
    this.#compareAll(member, resultsOf([...ofBlocks, ...lookedUp]).flat(), atMs);
    await this.#requireIndexed(member, sampled, lookedUp);
    const compared = this.#compared.get(member.pod) ?? 0;
    this.#compared.delete(member.pod);
    return compared;
  }

  /** Throws the error of a failed look-up, unless the member has pruned the oldest blocks and only those lack receipts. */
  async #requireIndexed(member: Endpoint, places: readonly Place[], results: readonly PromiseSettledResult<unknown>[]) {
    const firstFound = results.findIndex(({ status }) => status === "fulfilled");
    const lastMissing = places[firstFound - 1]?.kept;
    if (lastMissing === undefined || lastMissing === places[firstFound]?.kept) return requireAll(results);
    const [ofBlock] = await Promise.allSettled([this.access.reader.receipts(member, lastMissing.block)]);
    requireAll(ofBlock.status === "rejected" ? results.slice(firstFound) : results);
  }

  /** Returns the newest blocks that have not been read from a member, as far as its rate allows. */
  #unreadBlocks(blocks: readonly KeptBlock[], { member: { pod }, atMs }: LedgerVisit): KeptBlock[] {
    let spentUntilMs = this.#spentUntilMs.get(pod) ?? atMs;
    const chosen: KeptBlock[] = [];
    for (const kept of blocks.toReversed().filter(({ readFrom }) => !readFrom.has(pod))) {
      if (spentUntilMs > atMs) break;
      spentUntilMs += (1000 * kept.receipts.length) / receiptsPerSecond;
      chosen.push(kept);
    }
    this.#spentUntilMs.set(pod, spentUntilMs);
    return chosen;
  }

  #compareAll(member: Endpoint, served: readonly ServedReceipt[], atMs: number): void {
    const { pod } = member;
    this.#compared.set(pod, (this.#compared.get(pod) ?? 0) + served.length);
    const [wrong] = served
      .flatMap((one) => differenceIn(one, this.#fields) ?? [])
      .sort((one, other) => one.height - other.height);
    if (wrong === undefined || this.hasDifference(member)) return;
    // Receipts are sampled, so an earlier one may be wrong too.
    const first = { height: wrong.height, isExact: false };
    this.access.observed.differences.push({ ...wrong, property: this.property, pod, atMs, first });
  }
}

const transactionAt = ({ kept, index }: Place) => kept.block.transactions[index] as LedgerTransaction;

function differenceIn(served: ServedReceipt, compared: readonly (keyof LedgerReceipt)[]) {
  const { kept, index, receipt, isLookedUp } = served;
  const expectedOf = (field: keyof LedgerReceipt) => kept.implied[index]?.[field] ?? kept.receipts[index]?.[field];
  const isWrong = (field: keyof LedgerReceipt) =>
    receipt === null || (receipt[field] !== undefined && (expectedOf(field) ?? receipt[field]) !== receipt[field]);
  const field = compared.find(isWrong);
  if (field === undefined) return undefined;
  const { hash, from } = transactionAt(served);
  return {
    height: kept.block.height,
    subject: `the ${fieldNames[field]} in the receipt of ${hash} from ${from}`,
    served: String(receipt?.[field] ?? "no receipt").slice(0, 400),
    expected: String(expectedOf(field)).slice(0, 400),
    witnesses: kept.implied[index]?.[field] === undefined ? [...kept.witnesses] : [],
    ...(isLookedUp && kept.implied[index]?.[field] === undefined && { lookedUpField: field }),
  };
}
