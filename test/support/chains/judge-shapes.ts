/** Runs the real recorder and judge against the chains of chain-shapes.ts. */
import { decideVerdict } from "../../../analysis/verdict.ts";
import { sleepUntil } from "../../../workloads/core/clock.ts";
import { type BlockReader, NoBlockError, UnreadableResponseError } from "../../../workloads/core/connector.ts";
import { judgeService } from "../recovery/simulated-service.ts";
import { VirtualClock } from "../virtual-clock.ts";
import {
  accountOf,
  type Branch,
  countAt,
  type Defect,
  finalCount,
  randomShape,
  type Shape,
  type Simulation,
  simulate,
  type View,
} from "./chain-shapes.ts";
import { judgeObserved, randomOf, readRecordings, recordLoad, specOf } from "./simulated-chain.ts";

/** A member that prunes keeps the blocks of this time. */
const keptMs = 6_000;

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
