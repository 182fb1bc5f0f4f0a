import type { Endpoint } from "../../schema/run/spec.ts";
import type { ChainTable } from "./read-observations.ts";
import { shortHash } from "./terms.ts";

/** A block with the validators that it names. */
export interface SignedBlock {
  readonly height: number;
  /** The time at which the block was first read, in Unix milliseconds. */
  readonly atMs: number;
  readonly proposer: string | undefined;
  readonly signers: readonly string[];
  /** The validator set, if the block has it. An empty string stands for a validator that the block does not name. */
  readonly validators: readonly string[] | undefined;
  /** The validators that the block has evidence against. */
  readonly accused: readonly string[];
}

type Identities = Readonly<Record<string, string>>;

/** Returns one block for each height, in order. The last row counts, because it has the most signers or the latest branch. */
export function signedBlocksOf(
  { rows, data, texts }: ChainTable<"chain_validators">,
  isWanted: (height: number, hash: string | undefined) => boolean = () => true,
): SignedBlock[] {
  const lists = (column: "signers" | "validators" | "evidence") =>
    (texts[column] ?? []).map((text) => (text === "" ? [] : text.split(",")));
  const signers = lists("signers");
  const validators = lists("validators");
  const accused = lists("evidence");
  const byHeight = new Map<number, SignedBlock>();
  for (let row = 0; row < rows; row += 1) {
    const height = data.height[row] ?? 0;
    if (!isWanted(height, texts.hash[data.hash[row] ?? -1])) continue;
    byHeight.set(height, {
      height,
      atMs: (data.time_us[row] ?? 0) / 1000,
      proposer: texts.proposer[data.proposer[row] ?? -1],
      signers: signers[data.signers[row] ?? -1] ?? [],
      validators: validators[data.validators[row] ?? -1],
      accused: accused[data.evidence[row] ?? -1] ?? [],
    });
  }
  return [...byHeight.values()].sort((one, other) => one.height - other.height);
}

/** Returns the indexes of the blocks in which each validator appears. */
export function appearances(blocks: readonly SignedBlock[], namesIn: (block: SignedBlock) => readonly string[]) {
  const found = new Map<string, number[]>();
  for (const [index, block] of blocks.entries()) {
    for (const name of namesIn(block)) {
      if (!found.has(name)) found.set(name, []);
      found.get(name)?.push(index);
    }
  }
  return found;
}

export const proposerIn = ({ proposer }: SignedBlock): string[] => (proposer === undefined ? [] : [proposer]);

/** Returns the pod that is a validator, or the validator's shortened name if no member reported it. */
export const nameOfValidator = (
  validator: string,
  endpoints: readonly Endpoint[],
  identities: Identities = {},
): string => endpoints.find(({ ordinal }) => identities[ordinal] === validator)?.pod ?? shortHash(validator);

/** Returns the validators that have a twin or that the experiment removes. They may be silent or sign twice. */
export function exemptValidators(endpoints: readonly Endpoint[], identities: Identities = {}) {
  const pairs = endpoints.filter(({ ordinal, twin, removed }) => (twin === undefined ? removed : ordinal < twin));
  const names = pairs.flatMap(({ ordinal, twin }) => identities[ordinal] ?? identities[twin ?? -1] ?? []);
  return { names, unnamed: pairs.length - names.length };
}
