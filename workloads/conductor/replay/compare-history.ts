import type { ReplayComparison } from "../../../schema/results/replay.ts";
import type { Endpoint } from "../../../schema/run/spec.ts";
import type { Block } from "../../core/connector.ts";
import { normalizeHex } from "../../core/hex.ts";
import { firstDifference, formatPath, formatValue, matchesAnyField, valueAt } from "../../core/json-difference.ts";
import { describeRequest, hasContent, readAnswers } from "../../core/read-answers.ts";
import type { PresetBlockReader } from "../../core/whole-answers.ts";
import {
  type ChainAccess,
  finalHeightOf,
  findFirstBlock,
  ifAnswered,
  isGenesisOrNext,
  rankWitnesses,
} from "./witnesses.ts";

/** A longer history is sampled evenly. The hash of a block covers the earlier ones. */
const maxHeights = 500;
/** These are always compared, because many nodes keep only the state of their latest blocks. */
const latestHeights = 16;
const maxWitnesses = 4;

/** The values that a pod serves for one height, by the name that a report gives them. */
type Values = ReadonlyMap<string, { readonly value: unknown; readonly method?: string }>;

/** A kind of data that both pods must agree on. */
interface Subject {
  readonly subject: string;
  readonly read: (pod: Endpoint, height: number, block: Block) => Promise<Values>;
}

function subjectsOf(reader: PresetBlockReader): Subject[] {
  const { wholeAnswers } = reader;
  const readBlock: Subject["read"] = async (pod, height) =>
    new Map([["the block", { value: normalizeHex((await reader.block(pod, height)).hash) }]]);
  const readState: Subject["read"] = async (pod, height) => {
    const parts = [await reader.state?.(pod, height)].flat();
    const nameOf = (index: number) => (parts.length === 1 ? "the state" : `part ${index + 1} of the state`);
    return new Map(parts.flatMap((value, index) => (value ? [[nameOf(index), { value }]] : [])));
  };
  const readWholeAnswers: Subject["read"] = async (pod, height, block) => {
    const { answers = [] } = wholeAnswers ? await readAnswers(wholeAnswers, pod, height, block) : {};
    return new Map(
      answers.flatMap(([request, answer]) =>
        hasContent(answer)
          ? [[describeRequest(request), { value: JSON.parse(answer.json), method: request.method }]]
          : [],
      ),
    );
  };
  return [
    { subject: "blocks", read: readBlock },
    ...(reader.state ? [{ subject: "state", read: readState }] : []),
    ...(wholeAnswers ? [{ subject: "whole answers", read: readWholeAnswers }] : []),
  ];
}

/** Compares the final blocks and the state of a node with those of other pods. Returns undefined if it has no block. */
export async function compareHistory(
  access: ChainAccess,
  node: Endpoint,
  others: readonly Endpoint[],
  over: AbortSignal,
): Promise<ReplayComparison | undefined> {
  const { reader } = access;
  const ranked = (await rankWitnesses(access, others)).slice(0, maxWitnesses);
  const witnesses = ranked.map(({ endpoint }) => endpoint);
  const top = Math.min(ranked[0]?.final ?? 0, (await finalHeightOf(access, node)) ?? 0);
  const first = await findFirstBlock(access, node, top);
  if (first === undefined) return undefined;

  const tallies = subjectsOf(reader).map((subject) => ({ ...subject, heights: 0, highest: 0 }));
  let difference: ReplayComparison["difference"];
  let missingHeight: number | undefined;
  // The order is descending, because pods prune their old state while they are read.
  for (const height of sampleHeights(first.height, top)) {
    if (over.aborted && difference !== undefined) break;
    if (over.aborted) throw new Error(`the time limit ended the comparison at height ${height}`);
    const block = await ifAnswered(reader.block(node, height));
    if (block === undefined) {
      const blocks = await Promise.all(witnesses.map((witness) => ifAnswered(reader.block(witness, height))));
      if (blocks.some((one) => one !== undefined)) missingHeight = height;
      continue;
    }
    for (const tally of tallies) {
      const result = await compareValues(reader, (pod) => tally.read(pod, height, block), node, witnesses);
      if (result === undefined) continue;
      tally.heights += 1;
      tally.highest = Math.max(tally.highest, height);
      if (result !== "equal" && difference?.height !== height) difference = { height, ...result };
    }
    if (difference?.height !== height)
      difference = (await compareTransactions(access, node, { ...block, height }, witnesses)) ?? difference;
  }
  return {
    firstHeight: first.height,
    startsAtGenesis: await isGenesisOrNext(access, node, first),
    compared: tallies.map(({ subject, heights, highest }) => ({ subject, heights, highest })),
    ...(missingHeight !== undefined && { missingHeight }),
    ...(difference && { difference }),
  };
}

/**
 * Compares the transactions of a block with the first witness that lists any. A pod that is no archive may keep only
 * headers. Another group may name transactions differently or not list them, so only their numbers are compared with it.
 */
async function compareTransactions(
  { reader, isArchive }: ChainAccess,
  node: Endpoint,
  { height, transactions }: Block & { readonly height: number },
  witnesses: readonly Endpoint[],
): Promise<ReplayComparison["difference"]> {
  const own = new Set(transactions.map(normalizeHex));
  const peers = witnesses.filter(({ group }) => group === node.group);
  if (own.size === 0 && !(isArchive && peers.length > 0)) return undefined;
  for (const witness of peers.length > 0 ? peers : witnesses) {
    const expected = new Set((await ifAnswered(reader.block(witness, height)))?.transactions.map(normalizeHex));
    if (expected.size === 0) continue;
    const place = { height, witness: witness.pod };
    if (own.size !== expected.size)
      return { ...place, subject: "the number of transactions", replayed: `${own.size}`, expected: `${expected.size}` };
    const missing = [...expected].find((id) => !own.has(id));
    if (missing === undefined || peers.length === 0) return undefined;
    return { ...place, subject: `transaction ${formatValue(missing)}`, replayed: "missing", expected: "present" };
  }
  return undefined;
}

/** Returns heights in descending order. */
function sampleHeights(first: number, top: number): number[] {
  const length = Math.min(maxHeights, top - first + 1);
  const spread = Array.from({ length }, (_, index) => first + Math.floor((index * (top - first + 1)) / length));
  const latest = Array.from({ length: Math.min(length, latestHeights) }, (_, index) => top - index);
  return [...new Set([...spread, ...latest])].sort((one, other) => other - one);
}

/**
 * Compares the node with the first witness that has the values. Returns undefined if there is none, or if the node lacks
 * one of them.
 */
async function compareValues(
  { wholeAnswers }: PresetBlockReader,
  read: (pod: Endpoint) => Promise<Values>,
  node: Endpoint,
  witnesses: readonly Endpoint[],
) {
  const mayDiffer = matchesAnyField(wholeAnswers?.mayDiffer ?? []);
  const own = await ifAnswered(read(node));
  if (own === undefined) return undefined;
  for (const witness of witnesses) {
    const expected = await ifAnswered(read(witness));
    if (!expected?.size) continue;
    for (const [name, { value, method = "" }] of expected) {
      const replayed = own.get(name)?.value;
      const path = firstDifference(value, replayed, (at) => mayDiffer([method, ...at]));
      if (path === undefined) continue;
      return {
        subject: path.length === 0 ? name : `${formatPath(path)} of ${name}`,
        replayed: formatValue(valueAt(replayed, path)),
        expected: formatValue(valueAt(value, path)),
        witness: witness.pod,
      };
    }
    return [...expected.keys()].every((name) => own.has(name)) ? "equal" : undefined;
  }
  return undefined;
}
