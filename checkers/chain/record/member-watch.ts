import { messageOf } from "../../../schema/errors.ts";
import type { Endpoint } from "../../../schema/run/spec.ts";
import { sleepUntil } from "../../../workloads/core/clock.ts";
import { UnreadableResponseError } from "../../../workloads/core/connector.ts";
import { finalReadRetry } from "../poll-timing.ts";
import { GapProofs } from "./gap-proofs.ts";
import { type HistoryContext, KeptHistory, type VanishedBlocks } from "./kept-history.ts";
import { type BlocksContext, MemberBlocks, maxGapLength, noBlock, type WatchedMember } from "./member-blocks.ts";
import type { ChainLog } from "./observation-log.ts";

/** The interval at which the latest block is reread while the head does not change. */
const verifyIntervalUs = 2_000_000;
/** The number of times that a member must deny having its latest final block before that answer is recorded. */
const maxFinalReadDenials = 8;

/** The number of polls whose lowest head stands for the slowest backend of a load balancer. */
const recentPolls = 25;

export interface WatchContext extends BlocksContext, HistoryContext {
  /** The number of confirmations that make a block final, if the reader cannot query the final height. */
  readonly depth: number;
  /** Gaps are verified only if the log has a table for them. */
  readonly log: Pick<ChainLog, "chain_heads" | "chain_blocks"> & Partial<ChainLog>;
  /** Aborts when no more blocks may be read. */
  readonly signal: AbortSignal;
}

type MemberState = "ok" | "silent" | "unreadable" | "no-final";

/** Polls the heights of one member and reads its blocks in the background. */
export class MemberWatch implements WatchedMember {
  readonly endpoint: Endpoint;
  head = -1;
  final = -1;
  state: MemberState | undefined;
  /** The time of the member's last state change, such as when it started responding again. */
  stateSinceUs = 0;
  /** Undefined until {@link readFrom} is called. */
  blocks: MemberBlocks | undefined;
  vanished: VanishedBlocks | undefined;
  /** True if the member no longer returned the oldest sampled block. */
  hasPruned = false;
  readonly #context: WatchContext;
  #gaps: GapProofs | undefined;
  #problem: string | null = null;
  #logged = "";
  /**
   * The highest height that is known to have enough confirmations. With depth-based finality, `final` is only an
   * estimate.
   */
  #provedFinal = -1;
  /** The recently reported head heights. Each has a block, even if the member cannot return it yet. */
  readonly #heads = new Set<number>();
  readonly #recentHeads: number[] = [];
  #verifyAtUs = 0;
  #isPolled = true;
  #reading: Promise<void> | undefined;

  constructor(endpoint: Endpoint, context: WatchContext) {
    this.endpoint = endpoint;
    this.#context = context;
  }

  get readsAsFinal(): number {
    return this.#context.depth === 0 ? this.final : Math.min(this.final, this.#provedFinal);
  }

  get canRead(): boolean {
    const isRefusing = this.state === "unreadable" && this.#isPolled;
    return this.state !== "silent" && !isRefusing && !this.#context.signal.aborted;
  }

  /** Enables block reads for subsequent polls, starting at height `base`. */
  readFrom(base: number): void {
    this.blocks = new MemberBlocks(this, base, this.#context);
    if (this.#context.log.chain_gaps) this.#gaps = new GapProofs(this, this.blocks, this.#context);
  }

  async poll(): Promise<void> {
    const { reader, depth, clock } = this.#context;
    const before = { state: this.state, head: this.head };
    let failure: { readonly error: unknown; readonly state: MemberState } | undefined;
    try {
      const reported = await reader.final?.(this.endpoint).catch((error: unknown) => {
        if (!(error instanceof UnreadableResponseError)) throw error;
        failure = { error, state: "no-final" }; // Some chains return an error until their first block is final.
        return this.final;
      });
      this.head = await reader.head(this.endpoint);
      const counted = depth > 0 && this.blocks !== undefined ? this.final : this.head;
      this.final = Math.max(-1, Math.min(reported ?? counted, this.head - depth));
    } catch (error) {
      failure = { error, state: error instanceof UnreadableResponseError ? "unreadable" : "silent" };
    }
    this.state = failure?.state ?? "ok";
    this.#problem = failure === undefined ? null : messageOf(failure.error).slice(0, 300);
    if (this.blocks && this.head < this.blocks.base && this.blocks.highestFinal >= 0) this.blocks.wasReset = true;
    if (this.state !== before.state) this.stateSinceUs = clock.nowUs();
    if (this.state !== before.state || this.head < before.head) this.#verifyAtUs = 0;
    else if (this.head > before.head) this.#verifyAtUs = clock.nowUs() + verifyIntervalUs;
    if (this.#recentHeads.push(this.head) > recentPolls) this.#recentHeads.shift();
    if (depth > 0) this.#heads.add(this.head);
    if (this.#heads.size > depth + 1) this.#heads.delete(this.#heads.values().next().value ?? 0);
    this.#logHeights();
    this.#reading ??= this.#readBlocks().finally(() => {
      this.#reading = undefined;
    });
  }

  /**
   * Reads the remaining blocks after the last poll, then rereads the latest final block and an evenly spaced sample of
   * earlier blocks.
   */
  async finish(samples: number): Promise<void> {
    await this.#reading;
    const { blocks } = this;
    if (blocks === undefined) return;
    this.#isPolled = false;
    this.#verifyAtUs = 0;
    blocks.logsRepeats = true;
    await this.#rereadLatest(blocks);
    await this.#readBlocks();
    const history = new KeptHistory(this, blocks, this.final, samples, this.#context);
    await this.#readBlocks();
    this.hasPruned = history.hasPruned;
    this.vanished = await history.findVanished(Math.min(...this.#recentHeads));
  }

  /** A denial is retried, because a load balancer may have chosen a backend that does not have the block yet. */
  async #rereadLatest(blocks: MemberBlocks): Promise<void> {
    const { clock, signal } = this.#context;
    const latest = blocks.highestFinal;
    const limitUs = clock.nowUs() + finalReadRetry.limitUs;
    let denials = 0;
    while (this.canRead && latest >= 0 && clock.nowUs() < limitUs) {
      const answer = await blocks.request(latest);
      const isAboveHead = latest > this.head;
      const isDenial = answer === "absent" || (answer === "failed" && isAboveHead);
      if (isDenial) denials += 1;
      const isLast = typeof answer === "object" || denials >= maxFinalReadDenials;
      if (!isDenial || (isLast && !isAboveHead)) blocks.accept(latest, answer, latest <= this.readsAsFinal);
      if (isLast) return;
      await sleepUntil(clock, clock.nowUs() + finalReadRetry.everyUs, signal);
    }
  }

  async #readBlocks(): Promise<void> {
    const { blocks } = this;
    const { clock, depth } = this.#context;
    while (blocks !== undefined && this.canRead) {
      const { head } = this;
      if (clock.nowUs() >= this.#verifyAtUs) {
        this.#verifyAtUs = clock.nowUs() + verifyIntervalUs;
        blocks.verifyHead(head);
      }
      await blocks.readNew(head);
      if (depth > 0 && this.canRead) this.#updateFinalByDepth(blocks, Math.min(head, this.head));
      await blocks.readFinal(head);
      if (this.#gaps === undefined) blocks.gapTops.clear();
      await this.#gaps?.proveAll();
      if (head === this.head && blocks.queue.due(head, clock.nowUs(), 1).length === 0) return;
    }
  }

  /** Sets the final height to the highest height with `depth` blocks on top. Empty heights do not count. */
  #updateFinalByDepth(blocks: MemberBlocks, head: number): void {
    const { depth } = this.#context;
    /** Returns whether a height has a block, or undefined if it could be either empty or not indexed yet. */
    const isBlock = (height: number): boolean | undefined => {
      const hash = blocks.hashAt(height);
      if (height < blocks.base) return true;
      if (hash) return hash !== blocks.hashAt(height - 1); // Some chains return the previous block for an empty height.
      if (hash === noBlock && blocks.hasBlockAbove(height)) return false;
      const isGivenUp = hash === undefined && blocks.queue.get(height) === undefined;
      return this.#heads.has(height) || isGivenUp || undefined;
    };
    const finalHeight = (countsUnread: boolean): number => {
      let height = head + 1;
      for (let counted = 0; counted <= depth && height > Math.max(-1, head - depth - maxGapLength);) {
        height -= 1;
        if (isBlock(height) ?? countsUnread) counted += 1;
      }
      return height;
    };
    this.final = finalHeight(!blocks.hasEmptyHeights && blocks.highestFinal >= 0);
    this.#provedFinal = finalHeight(false);
    this.#logHeights();
  }

  #logHeights(): void {
    const { state = "silent", head, final } = this;
    const current = `${state} ${head} ${final}`;
    if (current === this.#logged) return;
    this.#logged = current;
    const { log, clock } = this.#context;
    const member = this.endpoint.ordinal;
    log.chain_heads.add({ member, time_us: clock.nowUs(), state, head, final, problem: this.#problem });
  }
}
