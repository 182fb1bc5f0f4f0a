import { decideVerdict } from "../../../analysis/verdict.ts";
import { sleepUntil } from "../../../workloads/core/clock.ts";
import { type BlockReader, NoBlockError, UnreadableResponseError } from "../../../workloads/core/connector.ts";
import { judgeService } from "../recovery/simulated-service.ts";
import { VirtualClock } from "../virtual-clock.ts";
import {
  judgeObserved,
  loadFromMs,
  randomOf,
  readRecordings,
  recordLoad,
  recoveryToMs,
  sendTimes,
  specOf,
} from "./simulated-chain.ts";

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
type Branch = readonly SimulatedBlock[];

/** A member's view of the chain: the part of a branch that existed at a given time. */
interface View {
  readonly branch: Branch;
  readonly atMs: number;
  /** The time at which finalization stopped. */
  readonly finalAtMs?: number;
}

const beginMs = -5_000;
const horizonMs = recoveryToMs + 40_000;
const keptMs = 6_000;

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
function countAt(branch: Branch, atMs: number): number {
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
function finalCount({ depth, epochMs }: Shape, { branch, atMs, finalAtMs = atMs }: View): number {
  if (epochMs > 0) return countAt(branch, Math.floor(Math.min(atMs, finalAtMs) / epochMs) * epochMs);
  return Math.max(0, countAt(branch, atMs) - depth);
}

/** A simulated chain, possibly with a defect. It provides each member's view of the chain at any time. */
interface Simulation {
  view(member: number, ms: number): View | undefined;
  isAcknowledged(sentMs: number): boolean;
  /** The validator that takes no part in the blocks from a given time on. */
  readonly silent?: { readonly member: number; readonly fromMs: number };
}

const accountOf = (sentMs: number): string => `account-${Math.floor(sentMs / 250) % 4}`;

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

function simulate(shape: Shape, defect: Defect | undefined, seed: number): Simulation {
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

/** Selects how a request fails, if at all. `height` is absent in a request for the head or the final height. */
export type Disturbance = (member: number, ms: number, height?: number) => "silent" | "refused" | "absent" | undefined;

/** Returns the validators of the block at an index. Every seventh vote is too late for its block. */
function validatorsOf({ members, names }: Shape, index: number, atMs: number, silent: Simulation["silent"]) {
  const all = Array.from({ length: members }, (_, member) => member);
  const active = all.filter((member) => member !== silent?.member || atMs < silent.fromMs);
  const signers = active.filter((member) => (index + 3 * member) % 7 !== 0).map((member) => `v${member}`);
  return { proposer: `v${active[index % active.length]}`, ...(names === "signers" && { signers }) };
}

function readerOf(
  shape: Shape,
  { view, silent }: Simulation,
  clock: VirtualClock,
  disturb: Disturbance | undefined,
): BlockReader {
  const viewFor = (member: number, height?: number): View => {
    const ms = clock.nowUs() / 1000;
    const disturbance = disturb?.(member, ms, height);
    const memberView = view(member, ms);
    if (memberView === undefined || disturbance === "silent") throw new Error("connection refused");
    if (disturbance === "refused") throw new UnreadableResponseError("status 429");
    if (disturbance === "absent") throw new NoBlockError("status 404");
    return memberView;
  };
  const heightOf = (branch: Branch, count: number) => branch[count - 1]?.height ?? 0;
  return {
    head: async ({ ordinal }) => {
      const { branch, atMs } = viewFor(ordinal);
      return heightOf(branch, countAt(branch, atMs));
    },
    ...(shape.epochMs > 0 && {
      final: async ({ ordinal }) => {
        const memberView = viewFor(ordinal);
        return heightOf(memberView.branch, finalCount(shape, memberView));
      },
    }),
    block: async ({ ordinal }, height) => {
      if (shape.slotMs < 100) await sleepUntil(clock, clock.nowUs() + 30_000);
      const { branch, atMs } = viewFor(ordinal, height);
      const { indexLag, emptyHeights } = shape;
      const indexed = indexLag === "block" ? countAt(branch, atMs) - 1 : countAt(branch, atMs - indexLag);
      let index = indexed - 1;
      while (index >= 0 && (branch[index]?.height ?? 0) > height) index -= 1;
      const block = branch[index];
      const isPruned = shape.prunes && ordinal > 0 && index < indexed - shape.depth - keptMs / shape.slotMs;
      const isRepeated = emptyHeights === "previous" && index < indexed - 1;
      if (block === undefined || isPruned || (block.height !== height && !isRepeated))
        throw emptyHeights === "error" ? new UnreadableResponseError("error -32007") : new NoBlockError("status 404");
      return {
        hash: block.hash,
        transactions: block.transactions,
        ...(shape.hasParents && { parent: block.parent }),
        ...(shape.names && { validators: () => validatorsOf(shape, index, block.atMs, silent) }),
      };
    },
  };
}

/** Runs the real recorder against a chain of the given shape, with an optional defect at a random time. */
export async function observeShape(shape: Shape, defect: Defect | undefined, seed: number, disturb?: Disturbance) {
  const clock = new VirtualClock();
  const simulation = simulate(shape, defect, seed);
  const spec = specOf(shape.members, shape.depth);
  if (shape.isArchive) spec.chain.isArchive = true;
  const send = (sentMs: number) => ({
    transaction: `tx-${sentMs}`,
    ok: simulation.isAcknowledged(sentMs),
    sender: accountOf(sentMs),
  });
  const recordings = await recordLoad(
    spec,
    clock,
    readerOf(shape, simulation, clock, disturb),
    shape.workers,
    send,
    withLossObjective,
  );
  return { spec, observations: await readRecordings(spec, recordings) };
}

export const withLossObjective = { faults: [], objectives: [{ metric: "lost_transactions", max: 0 }] };

export async function judgeShape(...args: Parameters<typeof observeShape>) {
  const { spec, observations } = await observeShape(...args);
  return judgeObserved(spec, observations, withLossObjective);
}

/**
 * Returns a random chain on which a defect can occur. A chain that stops after the load gives a slow member the time to
 * catch up, and a silent validator needs blocks that name it.
 */
export function shapeFor(defect: Defect | undefined, seed: number): Shape {
  const shape = randomShape(seed);
  if (defect === "slow member") return { ...shape, hasEmptyBlocks: true };
  return defect === "silent validator" ? { names: "signers", ...shape, hasEmptyBlocks: true } : shape;
}

/**
 * Judges a chain and the containers that run it. Without that defect, a container is unready for up to 40 s. Only
 * some runs have an objective on lost transactions, because the other defects must be found without one.
 */
export async function judgeNetwork(shape: Shape, defect: Defect | undefined, seed: number) {
  const { between, oneOf } = randomOf(seed + 29);
  const { spec, observations } = await observeShape(shape, defect, seed);
  const hasObjective = defect === "dropped transaction" || oneOf(true, false);
  const chain = judgeObserved(spec, observations, hasObjective ? withLossObjective : { faults: [], objectives: [] });
  const from = between(1_000, 29_000);
  const to = defect === "hung container" ? Number.POSITIVE_INFINITY : from + between(0, 40_000);
  const pods = await judgeService({ members: shape.members, perSecond: 2, fault: null, unready: { from, to } });
  return {
    verdict: decideVerdict({ failures: [], objectives: [], properties: [...chain.properties, ...pods.properties] })
      .verdict,
    states: { ...chain.states, ...pods.states },
    texts: { ...chain.texts, ...pods.texts },
  };
}
