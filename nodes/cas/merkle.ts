import type { CID } from "multiformats/cid";
import type { Block } from "../shared/car.ts";
import { encodeCborBlock } from "./blocks.ts";

/** The inclusion proof of a leaf: its IPLD path from the root, and the blocks along that path, starting at the root. */
export interface Witness {
  readonly path: string;
  readonly blocks: readonly Block[];
}

export interface MerkleTree {
  /** The root is always a dag-cbor block, because the chain stores only its SHA-256 digest and not its codec. */
  readonly root: CID;
  /** One witness per leaf, in the order of the leaves. */
  readonly witnesses: readonly Witness[];
}

/**
 * Builds a binary Merkle tree whose nodes are dag-cbor lists of two links. A tree with a single leaf has a root with
 * one link.
 *
 * @throws RangeError if there are no leaves
 */
export async function merkleTree(leaves: readonly CID[]): Promise<MerkleTree> {
  if (leaves.length === 0) throw new RangeError("a tree has at least one leaf");
  const middle = Math.ceil(leaves.length / 2);
  const halves = [leaves.slice(0, middle), leaves.slice(middle)].filter(({ length }) => length > 0);
  const below = await Promise.all(halves.map(subtree));
  const block = await encodeCborBlock(below.map(({ root }) => root));
  const witnesses = below.flatMap((half, side) =>
    half.witnesses.map(({ path, blocks }) => ({
      path: path === "" ? String(side) : `${side}/${path}`,
      blocks: [block, ...blocks],
    })),
  );
  return { root: block.cid, witnesses };
}

async function subtree(leaves: readonly CID[]): Promise<MerkleTree> {
  const [only] = leaves;
  return leaves.length === 1 && only !== undefined
    ? { root: only, witnesses: [{ path: "", blocks: [] }] }
    : await merkleTree(leaves);
}
