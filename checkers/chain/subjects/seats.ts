/** Determines which validators should have taken part in each block, and with what weight. */
import { withoutGroupPods } from "../../../schema/network/groups.ts";
import { limits } from "../../shared/liveness/limits.ts";
import { appearances, proposerIn, type SignedBlock, signedBlocksOf } from "../signed-blocks.ts";
import { type SetHistory, setAt, setHistoryOf } from "../validator-sets.ts";
import type { ChainContext } from "./context.ts";

type Weights = ReadonlyMap<string, number>;

export interface SeatedBlock extends SignedBlock {
  readonly seats: Weights;
}

export interface Seating {
  /** The blocks of the run, and those that were read from before it. */
  readonly blocks: readonly SeatedBlock[];
  /**
   * The validators to judge, and their state at the end. One that was `replaced` may return, as in a rotating committee.
   * One that is `excluded` has lost its seat, but should have one.
   */
  readonly validators: ReadonlyMap<string, "seated" | "outranked" | "replaced" | "excluded">;
  /** The number of members that no block names, and that may not be validators. */
  readonly unseen: number;
}

/** The prefix of the placeholder for a validator that exists, but whose name is unknown. */
export const unnamedPrefix = "unnamed ";

export function seatingOf(context: ChainContext): Seating {
  const { observed, heads } = context;
  // The newest blocks are read first, so the time of a block is that of its height.
  const blocks = signedBlocksOf(observed.chain_validators).map((block) => ({
    ...block,
    atMs: Math.min(context.timeline.nowMs, heads.reachedAtMs(block.height)),
  }));
  const sets = setHistoryOf(observed);
  return sets === undefined ? seatingFromBlocks(blocks, context) : seatingFromSets(blocks, sets, context);
}

function seatingFromSets(read: readonly SignedBlock[], sets: SetHistory, { spec, observed }: ChainContext): Seating {
  const blocks = read
    .filter(({ height }) => height > (observed.startHeight ?? 0) && height <= sets.height)
    .map((block) => {
      // A block can carry the signatures for its own height or for the one below.
      const [before, own = new Map()] = [block.height - 1, block.height].map((height) => setAt(sets, height)?.weights);
      return { ...block, seats: before === own ? own : new Map([...own].filter(([name]) => before?.has(name))) };
    });
  const members = Object.values(observed.identities ?? {});
  const knowsMembers = members.length >= withoutGroupPods(spec.endpoints).length;
  const signers = appearances(blocks, (block) => block.signers);
  const last = sets.changes.at(-1);
  // A candidate that is no member and never signs is judged only while it has a seat.
  const names = sets.changes
    .flatMap(({ weights, unseated }) => [...weights.keys(), ...unseated.keys()])
    .filter((name) => !knowsMembers || members.includes(name) || signers.has(name) || last?.weights.has(name));
  const stateOf = (name: string) =>
    last?.weights.has(name) ? "seated" : last?.unseated.get(name) === "outranked" ? "outranked" : "excluded";
  return { blocks, validators: new Map(names.map((name) => [name, stateOf(name)])), unseen: 0 };
}

function seatingFromBlocks(read: readonly SignedBlock[], context: ChainContext): Seating {
  const { spec, chain, observed } = context;
  const isOfRun = ({ height }: SignedBlock): boolean => height > (observed.startHeight ?? 0);
  const voting = (chain.weights ?? []).flatMap((weight, ordinal) =>
    weight > 0 ? { weight, name: observed.identities?.[ordinal] } : [],
  );
  const namesIn = (block: SignedBlock) => [...proposerIn(block), ...block.signers, ...(block.validators ?? [])];
  const named = new Set(appearances(read.filter(isOfRun), namesIn).keys());
  named.delete("");
  // If no member's validator is in a block, the members and the blocks use different names.
  const isReported = voting.some(({ name }) => named.has(name ?? ""));
  const setSize = read.findLast(({ validators }) => validators?.length)?.validators?.length;
  for (const { name } of voting) if (name !== undefined && isReported && setSize === undefined) named.add(name);
  // A set with more validators than the network has members includes some that are offline by design.
  const size = setSize === undefined ? voting.length : setSize <= voting.length ? setSize : 0;
  const missing = Math.max(0, size - named.size);
  const isSizeKnown = setSize !== undefined || isReported || chain.statesWeights === true;
  for (let count = 1; count <= missing && isSizeKnown; count += 1) named.add(`${unnamedPrefix}${count}`);

  const weights = weightsOf(named, read, voting);
  const lists = new Map<readonly string[], Weights>();
  let seats = weights;
  const blocks = read.map((block) => {
    const { validators = [] } = block;
    // A block that does not name its absent validators is assumed to have the previous set.
    const isComplete = validators.length > 0 && !validators.includes("");
    const seatsOf = (names: readonly string[]) => new Map(names.map((name) => [name, weights.get(name) ?? 1]));
    if (isComplete) lists.set(validators, lists.get(validators) ?? seatsOf(validators));
    const hasNewcomer = validators.length > seats.size || validators.some((name) => name !== "" && !seats.has(name));
    seats = lists.get(validators) ?? (hasNewcomer ? weights : seats);
    return { ...block, seats };
  });
  const mayRemove = spec.faults.some((fault) => "request" in fault);
  const stateOf = (name: string) => {
    if (seats.has(name)) return "seated";
    const formerSize = blocks.findLast((block) => block.seats.has(name))?.validators?.length ?? 0;
    return seats.size >= formerSize ? "replaced" : "excluded";
  };
  const validators = [...named]
    .filter((name) => seats.has(name) || !mayRemove)
    .map((name) => [name, stateOf(name)] as const);
  const hasOtherValidator = (block: SignedBlock) => block.validators?.some((name) => name !== "" && !named.has(name));
  // The rotation of a committee may not have reached every member yet.
  const unseated = voting.length - named.size;
  const mayJoin = unseated > 0 && lists.size > 0 && !mayRemove && (chain.statesWeights || read.some(hasOtherValidator));
  for (let count = 1; mayJoin && count <= unseated; count += 1)
    validators.push([`${unnamedPrefix}${missing + count}`, "replaced"]);
  return { blocks, validators: new Map(validators), unseen: isSizeKnown ? 0 : missing };
}

/** Validators that no member has reported get the remaining weights, the largest for the most frequent proposer. */
function weightsOf(
  names: ReadonlySet<string>,
  blocks: readonly SignedBlock[],
  members: readonly { readonly name: string | undefined; readonly weight: number }[],
): Weights {
  const known = new Map(members.flatMap(({ name = "", weight }) => (names.has(name) ? [[name, weight]] : [])));
  const remaining = members.filter(({ name = "" }) => !known.has(name)).sort((one, other) => other.weight - one.weight);
  const proposals = appearances(blocks, proposerIn);
  const rates = new Map([...proposals].map(([name, indexes]) => [name, rateWhileWorking(indexes, blocks.length)]));
  const rateOf = (name: string): number => rates.get(name) ?? 0;
  const lightest = Math.min(...members.map(({ weight }) => weight), ...(members.length === 0 ? [1] : []));
  const others = [...names].filter((name) => !known.has(name)).sort((one, other) => rateOf(other) - rateOf(one));
  return new Map([...known, ...others.map((name, rank) => [name, remaining[rank]?.weight ?? lightest] as const)]);
}

/** Returns a validator's share of the proposals outside its interruptions, which would make it look lighter than it is. */
function rateWhileWorking(indexes: readonly number[], blocks: number): number {
  const gaps = [...indexes, blocks].map((index, position) => index - (indexes[position - 1] ?? -1));
  const longest = (limits.usualGaps * blocks) / gaps.filter((gap) => gap > 1).length;
  return indexes.length / gaps.reduce((sum, gap) => sum + (gap > longest ? 1 : gap), 0);
}
