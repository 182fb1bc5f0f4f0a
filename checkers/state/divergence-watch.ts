import { hasAffectedLinks } from "../../schema/links/link-set.ts";
import type { Endpoint, FaultEvidence } from "../../schema/run/spec.ts";
import type { BlockReader } from "../../workloads/core/connector.ts";
import { normalizeHex } from "../../workloads/core/hex.ts";
import { formatValue } from "../../workloads/core/json-difference.ts";
import type { Replay, WholeAnswerReader } from "../../workloads/core/whole-answers.ts";
import { faultTimesOf } from "../shared/liveness/timeline.ts";
import { resultsOf } from "./ledger-check.ts";
import { type Difference, rankAnswers, replayText } from "./observations.ts";

/** Members are examined once they have not shared a new block for this long, although some of them have one. */
const divergedForMs = 8_000;
/** A restarted member gets this long to fetch its next block. */
const rejoinMs = 15_000;
/** The limits for the search below the lowest head, and for the transactions of one block. */
const maxDepth = 128;
const maxReplays = 500;

type Execution = NonNullable<WholeAnswerReader["execution"]>;

interface PolledMember {
  readonly member: Endpoint;
  /** -1 while the member does not respond. */
  readonly head: number;
}

/**
 * Finds the transaction that splits a chain. Members that execute a transaction differently reject each other's block,
 * so they have no common receipt for it. They still share the state before that block, and can execute it again there.
 */
export class DivergenceWatch {
  readonly #blocks: BlockReader;
  readonly #execution: Execution;
  readonly #members: readonly PolledMember[];
  /** The last block that all members have, while some of them have another one after it. */
  #split: { readonly height: number; readonly sinceMs: number; differences?: Difference[] } | undefined;

  constructor(blocks: BlockReader, execution: Execution, members: readonly PolledMember[]) {
    this.#blocks = blocks;
    this.#execution = execution;
    this.#members = members;
  }

  /** The members that execute a transaction differently. It is empty once they share a later block, as after a partition. */
  get differences(): readonly Difference[] {
    return this.#split?.differences ?? [];
  }

  /**
   * Returns true if the split is permanent, so that the run may end. A fault can also keep members apart, so the split
   * must outlast all faults.
   *
   * @param reconnectMs The time that members may need to find each other after a link fault
   */
  isPermanent(nowMs: number, faults: readonly FaultEvidence[], reconnectMs: number): boolean {
    const waitedMs = (some: readonly FaultEvidence[]): number => nowMs - faultTimesOf(some).faultsToMs;
    return (
      this.differences.length > 0 &&
      this.#members.every(({ head }) => head >= 0) &&
      waitedMs(faults) >= rejoinMs &&
      waitedMs(faults.filter(hasAffectedLinks)) >= reconnectMs
    );
  }

  async update(atMs: number): Promise<void> {
    const members = this.#members.filter(({ head }) => head >= 0).map(({ member, head }) => ({ member, head }));
    const height = members.length < 2 ? undefined : await this.#commonHeight(members);
    if (height === undefined) return;
    if (members.every(({ head }) => head === height)) {
      // The members on the other side may only be down.
      if (members.length === this.#members.length) this.#split = undefined;
      return;
    }
    const isExplained = this.differences.length > 0 && members.length < this.#members.length;
    if (height !== this.#split?.height && !isExplained) this.#split = { height, sinceMs: atMs };
    const split = this.#split;
    if (split === undefined || split.differences !== undefined || atMs - split.sinceMs < divergedForMs) return;
    split.differences = await this.#findTransaction(members, height + 1, split.sinceMs);
  }

  /** Returns undefined if a member does not return a block. */
  async #commonHeight(members: readonly PolledMember[]): Promise<number | undefined> {
    const isShared = async (height: number): Promise<boolean | undefined> => {
      const hashes = resultsOf(await Promise.allSettled(members.map(({ member }) => this.#hashAt(member, height))));
      return hashes.length < members.length ? undefined : new Set(hashes).size === 1;
    };
    const lowest = Math.min(...members.map(({ head }) => head));
    const known = this.#split?.height ?? lowest;
    if (known < lowest && (await isShared(known + 1)) === false && (await isShared(known))) return known;
    for (let height = lowest; height >= Math.max(0, lowest - maxDepth); height -= 1) {
      const shared = await isShared(height);
      if (shared !== false) return shared && height;
    }
    return undefined;
  }

  async #hashAt(member: Endpoint, height: number): Promise<string> {
    return normalizeHex((await this.#blocks.block(member, height)).hash);
  }

  /** Executes the transactions of each version of a block at all members, until their outcomes differ. */
  async #findTransaction(members: readonly PolledMember[], height: number, atMs: number): Promise<Difference[]> {
    const versions = members
      .filter(({ head }) => head >= height)
      .map(({ member }) => this.#execution.replaysOf(member, height));
    const replays = new Map(
      resultsOf(await Promise.allSettled(versions))
        .flat()
        .map((replay) => [replay.hash, replay]),
    );
    for (const replay of [...replays.values()].slice(0, maxReplays)) {
      const outcomes = await this.#execute(members, replay);
      const [majority = [], ...others] = rankAnswers(outcomes, ({ outcome }) => outcome);
      // An error can also be a temporary one, so the outcomes must repeat.
      if (others.length === 0 || JSON.stringify(await this.#execute(members, replay)) !== JSON.stringify(outcomes))
        continue;
      return others.flat().map(({ pod, outcome }) => ({
        property: "answers",
        pod,
        height,
        atMs,
        subject: "the result of executing a transaction",
        served: formatValue(outcome),
        expected: formatValue(majority[0]?.outcome),
        witnesses: majority.map((one) => one.pod),
        first: { height, isExact: true },
        transaction: { hash: replay.hash, ...replayText(replay) },
        // The majority may run the faulty version.
        isDisputed: true,
      }));
    }
    return [];
  }

  async #execute(members: readonly PolledMember[], replay: Replay) {
    const execute = async ({ member }: PolledMember) => ({
      pod: member.pod,
      outcome: await this.#execution.execute(member, replay),
    });
    return resultsOf(await Promise.allSettled(members.map(execute)));
  }
}
