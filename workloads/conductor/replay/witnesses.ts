import type { Endpoint, RunSpec } from "../../../schema/run/spec.ts";
import type { Block } from "../../core/connector.ts";
import type { PresetBlockReader } from "../../core/whole-answers.ts";

interface BlockAccess {
  readonly reader: PresetBlockReader;
  readonly settings: { readonly depth: number };
}

/** Reads the history from the pods that took part in the run. */
export interface ChainAccess extends BlockAccess {
  readonly settings: NonNullable<RunSpec["replay"]>;
  /** The pods must keep every block with its transactions. */
  readonly isArchive?: boolean | undefined;
}

/** A chain can have heights without a block, so this many are tried before a block counts as missing. */
const probedHeights = 32;

/** Returns undefined for a read that fails. The callers count such data as missing evidence. */
export const ifAnswered = <Value>(read: Promise<Value>): Promise<Value | undefined> => read.catch(() => undefined);

export async function finalHeightOf({ reader, settings }: BlockAccess, pod: Endpoint): Promise<number | undefined> {
  return await ifAnswered(reader.final?.(pod) ?? reader.head(pod).then((head) => head - settings.depth));
}

/** Returns the pods that respond with their final heights, the highest first. */
export async function rankWitnesses(access: BlockAccess, pods: readonly Endpoint[]) {
  const heights = await Promise.all(pods.map((pod) => finalHeightOf(access, pod)));
  return pods
    .flatMap((endpoint, index) => (heights[index] === undefined ? [] : { endpoint, final: heights[index] }))
    .sort((one, other) => other.final - one.final);
}

/** Returns a pod's first block at or shortly above a height. */
export async function nextBlockOf({ reader }: BlockAccess, pod: Endpoint, fromHeight: number) {
  for (let height = fromHeight; height < fromHeight + probedHeights; height += 1) {
    const block = await ifAnswered(reader.block(pod, height));
    if (block !== undefined) return { ...block, height };
  }
  return undefined;
}

/** Returns true if a pod can serve the block that follows a height. */
export async function hasSuccessor(access: BlockAccess, pod: Endpoint, height: number): Promise<boolean> {
  const next = await nextBlockOf(access, pod, height + 1);
  if (next === undefined || next.height === height + 1) return next !== undefined;
  return next.parent !== undefined && next.parent === (await ifAnswered(access.reader.block(pod, height)))?.hash;
}

/** Finds the lowest block by bisection, because a chain can start at any height. */
export async function findFirstBlock(access: BlockAccess, node: Endpoint, top: number) {
  let first = await nextBlockOf(access, node, 1);
  let low = first === undefined ? 2 : top + 1;
  let high = top;
  while (low <= high) {
    const middle = Math.floor((low + high) / 2);
    const found = await nextBlockOf(access, node, middle);
    if (found === undefined) low = middle + 1;
    else high = middle - 1;
    first = found ?? first;
  }
  return first;
}

/** Returns true if a pod's lowest block is the first of the chain. */
export const isGenesisOrNext = async (access: BlockAccess, pod: Endpoint, { parent }: Block): Promise<boolean> =>
  /^(0x)?0*$/.test(parent ?? "unknown") || (await hasSuccessor(access, pod, 0));
