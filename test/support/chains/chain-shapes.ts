import { loadFromMs, randomOf, recoveryToMs, sendTimes } from "./simulated-chain.ts";

/** The settings of a simulated chain. They cover the ways in which chains without defects can differ. */
export interface Shape {
  readonly members: number;
  readonly workers: number;
  readonly slotMs: number;
  /** The response to a request for a height that has no block. If this field is absent, every height has a block. */
  readonly emptyHeights?: "absent" | "previous" | "error";
  readonly hasParents: boolean;
  /**
   * A block becomes final either `depth` blocks later, or at the end of an epoch of `epochMs`. At most one of the two
   * is positive. If both are 0, every block is final immediately.
   */
  readonly depth: number;
  readonly epochMs: number;
  readonly firstHeight: number;
  /** If true, the chain stays at height 0 until the load begins. */
  readonly startsWithLoad: boolean;
  readonly hasEmptyBlocks: boolean;
  readonly prunes: boolean;
  /** The experiment sets `chain.archive`. */
  readonly isArchive?: true;
  /** The delay until a new block can be read: a number of milliseconds, or "block" to wait for the next block. */
  readonly indexLag: "block" | number;
  /** The validators that a block names: its rotating proposer, or also the members whose votes arrived in time. */
  readonly names?: "proposer" | "signers";
}

export const defects = {
  fork: "agreement",
  "healed fork": "agreement",
  "shallow rewind": "retention",
  "deep rewind": "retention",
  halt: "recovery",
  "stuck member": "catch-up",
  "dropped transaction": "inclusion",
  "duplicated transaction": "uniqueness",
  "empty blocks for good": "recovery",
  "locked-out account": "recovery",
  "slow member": "catch-up",
  "silent validator": "participation",
  "hung container": "readiness",
} as const;
export type Defect = keyof typeof defects;

export const plainShape: Shape = {
  members: 3,
  workers: 1,
  slotMs: 500,
  hasParents: false,
  depth: 0,
  epochMs: 0,
  firstHeight: 1,
  startsWithLoad: false,
  hasEmptyBlocks: true,
  prunes: false,
  indexLag: 0,
};

export function randomShape(seed: number): Shape {
  const { random, between, oneOf } = randomOf(seed);
  const emptyHeights = oneOf<Shape["emptyHeights"]>(undefined, undefined, "absent", "absent", "previous", "error");
  const finality = oneOf("head", "depth", "epochs");
  return {
    members: between(2, 4),
    workers: oneOf(1, 1, 1, 2),
    slotMs: oneOf(25, 250, 400, 500, 700),
    ...(emptyHeights && { emptyHeights }),
    hasParents: emptyHeights === "error" || random() < 0.4,
    depth: finality === "depth" ? between(1, 3) : 0,
    epochMs: finality === "epochs" ? oneOf(1_000, 1_500) : 0,
    firstHeight: oneOf(1, 1, 5_000_000),
    startsWithLoad: random() < 0.3,
    hasEmptyBlocks: random() < 0.7,
    prunes: random() < 0.3,
    indexLag: oneOf<Shape["indexLag"]>(0, 0, "block", 600),
    ...(random() < 0.6 && { names: oneOf("proposer", "signers") }),
  };
}

interface SimulatedBlock {
  readonly height: number;
  readonly atMs: number;
  readonly hash: string;
  readonly parent: string;
  readonly transactions: readonly string[];
}
export type Branch = readonly SimulatedBlock[];

/** A member's view of the chain: the part of a branch that existed at a given time. */
export interface View {
  readonly branch: Branch;
  readonly atMs: number;
  /** The time at which finalization stopped. */
  readonly finalAtMs?: number;
}

const beginMs = -5_000;
const horizonMs = recoveryToMs + 40_000;

/** Builds the branches of one chain. */
class Branches {
  readonly #shape: Shape;
  readonly #sentMs: readonly number[];
  readonly #emptySlots: readonly boolean[];

  constructor(shape: Shape, seed: number) {
    const { random } = randomOf(seed + 7);
    this.#shape = shape;
    this.#sentMs = Array.from({ length: shape.workers }, (_, worker) => sendTimes(worker)).flat();
    const slots = (horizonMs - beginMs) / shape.slotMs + 1;
    this.#emptySlots = Array.from({ length: slots }, () => shape.emptyHeights !== undefined && random() < 0.25);
  }

  /**
   * Returns `prefix` followed by the blocks that are produced after `fromMs`. Each transaction appears `copies` times
   * in the first block that is produced after the transaction was sent.
   *
   * @param ownsSlot Selects the time slots in which this branch produces blocks, as for one side of a partition
   */
  grow(
    name: string,
    prefix: Branch,
    fromMs: number,
    copies = (_sentMs: number) => 1,
    ownsSlot = (_slot: number) => true,
  ) {
    const { slotMs, firstHeight, emptyHeights, hasEmptyBlocks, startsWithLoad } = this.#shape;
    const blocks = [...prefix];
    let includedMs = fromMs === beginMs ? beginMs : (prefix.at(-1)?.atMs ?? beginMs);
    const firstSlot = startsWithLoad ? Math.ceil((loadFromMs - beginMs) / slotMs) : 0;
    for (
      let slot = Math.max(firstSlot, Math.floor((fromMs - beginMs) / slotMs) + 1);
      beginMs + slot * slotMs < horizonMs;
      slot += 1
    ) {
      const atMs = beginMs + slot * slotMs;
      const sent = this.#sentMs.filter((sentMs) => sentMs >= includedMs && sentMs < atMs);
      const isIdle = !hasEmptyBlocks && sent.length === 0 && atMs > 0;
      if (isIdle || this.#emptySlots[slot] || !ownsSlot(slot)) continue;
      const last = blocks.at(-1);
      const height = emptyHeights ? firstHeight + slot - firstSlot : (last?.height ?? firstHeight - 1) + 1;
      const transactions = sent.flatMap((sentMs) => Array<string>(copies(sentMs)).fill(`tx-${sentMs}`));
      blocks.push({ height, atMs, hash: `${name}-${height}`, parent: last?.hash ?? "genesis", transactions });
      includedMs = atMs;
    }
    return blocks;
  }
}

/** Returns the number of a branch's blocks that existed at a given time. */
export function countAt(branch: Branch, atMs: number): number {
  let low = 0;
  let high = branch.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((branch[middle]?.atMs ?? 0) <= atMs) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the number of final blocks in a view. */
export function finalCount({ depth, epochMs }: Shape, { branch, atMs, finalAtMs = atMs }: View): number {
  if (epochMs > 0) return countAt(branch, Math.floor(Math.min(atMs, finalAtMs) / epochMs) * epochMs);
  return Math.max(0, countAt(branch, atMs) - depth);
}

/** A simulated chain, possibly with a defect. It provides each member's view of the chain at any time. */
export interface Simulation {
  view(member: number, ms: number): View | undefined;
  isAcknowledged(sentMs: number): boolean;
  /** The validator that takes no part in the blocks from a given time on. */
  readonly silent?: { readonly member: number; readonly fromMs: number };
}

export const accountOf = (sentMs: number): string => `account-${Math.floor(sentMs / 250) % 4}`;

/** Returns the time by which a branch's block is final and has been readable for several polls. */
function visibleAtMs(shape: Shape, branch: Branch, index: number): number {
  let ms = branch[index + Number(shape.indexLag === "block")]?.atMs ?? horizonMs;
  while (ms < horizonMs && finalCount(shape, { branch, atMs: ms }) <= index) ms += 25;
  return ms + 1_200;
}

/**
 * Splits a chain into two branches. A fork is a defect only if its blocks become final, so the split is moved earlier
 * if they would not become final before the simulation ends.
 */
function forkAt(
  shape: Shape,
  branches: Branches,
  main: Branch,
  atMs: number,
  sharesSlots: boolean,
): { side: Branch; rest: Branch; visibleMs: number } {
  const prefix = main.slice(0, countAt(main, atMs));
  const isLate = (slot: number) => beginMs + slot * shape.slotMs > atMs + 4_000;
  const side = branches.grow("side", prefix, atMs, undefined, (slot) => sharesSlots || slot % 2 === 0);
  const rest = branches.grow("rest", prefix, atMs, undefined, (slot) => sharesSlots || slot % 2 === 1 || isLate(slot));
  const visibleMs = visibleAtMs(shape, side, prefix.length);
  const isTooLate = visibleMs >= horizonMs && atMs > 0;
  return isTooLate ? forkAt(shape, branches, main, atMs - 1_000, sharesSlots) : { side, rest, visibleMs };
}

export function simulate(shape: Shape, defect: Defect | undefined, seed: number): Simulation {
  const { between, oneOf } = randomOf(seed + 13);
  const branches = new Branches(shape, seed);
  const atMs = between(3_500, 9_000);
  const victim = between(0, shape.members - 1);
  const sentMs = loadFromMs + 250 * Math.floor((atMs - loadFromMs) / 250);
  const copies = defect === "dropped transaction" ? 0 : defect === "duplicated transaction" ? 2 : 1;
  const main = branches.grow("main", [], beginMs, (timeMs) => (timeMs === sentMs ? copies : 1));
  const delaysMs = Array.from({ length: shape.members }, (_, member) =>
    member === victim ? 0 : oneOf(0, 0, 100, 300),
  );
  const viewOf = (branch: Branch, member: number, ms: number): View => ({ branch, atMs: ms - (delaysMs[member] ?? 0) });
  const correctView = (member: number, ms: number): View => viewOf(main, member, ms);
  const always = () => true;
  const prefix = main.slice(0, countAt(main, atMs));

  if (defect === "fork" || defect === "healed fork") {
    // If the chain may skip heights, the two branches can use alternating slots, so that no height has two blocks.
    const sharesSlots = shape.emptyHeights === undefined || oneOf(true, false);
    const { side, rest, visibleMs } = forkAt(shape, branches, main, atMs, sharesSlots);
    const healsMs = defect === "fork" ? horizonMs : visibleMs + between(0, 1_000);
    return {
      view: (member, ms) => viewOf(member === victim && ms < healsMs ? side : rest, member, ms),
      isAcknowledged: always,
    };
  }
  if (defect === "shallow rewind" || defect === "deep rewind") {
    // The crash discards recent blocks. It happens only after the oldest of those blocks has become final.
    const kept = defect === "deep rewind" ? countAt(main, between(0, 2_000)) : Math.max(0, prefix.length - 2);
    const crashMs = Math.max(defect === "deep rewind" ? atMs : 0, visibleAtMs(shape, main, kept));
    const upMs = crashMs + oneOf(0, 700);
    const after = oneOf(true, false) ? main.slice(0, kept) : branches.grow("new", main.slice(0, kept), upMs);
    return {
      view: (member, ms) =>
        ms < crashMs ? correctView(member, ms) : ms < upMs ? undefined : { branch: after, atMs: ms },
      isAcknowledged: always,
    };
  }
  if (defect === "halt") {
    const haltMs = Math.max(atMs, 5_000);
    const stopsFinality = shape.epochMs > 0 && shape.hasEmptyBlocks && oneOf(true, false);
    const waitsForBlock = oneOf(true, false);
    const halted = main.slice(0, countAt(main, haltMs));
    return {
      view: (member, ms) =>
        stopsFinality ? { ...correctView(member, ms), finalAtMs: haltMs } : viewOf(halted, member, ms),
      isAcknowledged: (timeMs) => !waitsForBlock || timeMs < (halted.at(-1)?.atMs ?? 0),
    };
  }
  if (defect === "stuck member") {
    const isSilent = oneOf(true, false);
    const stuck = (ms: number) =>
      ms < atMs ? correctView(victim, ms) : isSilent ? undefined : { branch: prefix, atMs };
    return { view: (member, ms) => (member === victim ? stuck(ms) : correctView(member, ms)), isAcknowledged: always };
  }
  if (defect === "empty blocks for good" || defect === "locked-out account") {
    const isShutOut = (timeMs: number) =>
      timeMs >= atMs && (defect === "empty blocks for good" || accountOf(timeMs) === accountOf(sentMs));
    const jammed = branches.grow("main", [], beginMs, (timeMs) => Number(!isShutOut(timeMs)));
    return { view: (member, ms) => viewOf(jammed, member, ms), isAcknowledged: always };
  }
  if (defect === "slow member") {
    const slowMs = (ms: number) => (ms < atMs ? ms : atMs + 0.6 * (ms - atMs));
    return { view: (member, ms) => correctView(member, member === victim ? slowMs(ms) : ms), isAcknowledged: always };
  }
  if (defect === "silent validator")
    return { view: correctView, isAcknowledged: always, silent: { member: victim, fromMs: atMs } };
  // A block is final only `depth` blocks later, so a correct member may follow a side branch for that many blocks.
  const side = branches.grow("side", prefix, atMs, (timeMs) => (timeMs === sentMs ? copies : 1));
  const returnsMs = side[prefix.length + shape.depth]?.atMs ?? 0;
  return {
    view: (member, ms) => (member === victim && ms < returnsMs ? viewOf(side, member, ms) : correctView(member, ms)),
    isAcknowledged: always,
  };
}
