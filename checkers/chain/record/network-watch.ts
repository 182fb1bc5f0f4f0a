import { comparedPods, podsWithChain } from "../../../schema/network/groups.ts";
import { honestMembers, isExempt } from "../../../schema/network/validators.ts";
import { sleepUntil } from "../../../workloads/core/clock.ts";
import type { DriverWorker } from "../../../workloads/core/recorder.ts";
import { pollIntervalMs } from "../poll-timing.ts";
import { BlockIndex } from "./block-index.ts";
import { noBlock } from "./member-blocks.ts";
import { MemberWatch, type WatchContext } from "./member-watch.ts";
import type { ChainLog } from "./observation-log.ts";
import type { ValidatorWatch } from "./validator-watch.ts";

/** The number of blocks from before the run that are also compared. */
const earlierBlocks = 20;
/**
 * A chain that jumps from height 0 to beyond `largeFrom` is assumed to have a large initial height. Reading then starts
 * `margin` blocks below its head.
 */
const initialHeight = { largeFrom: 1_000, margin: 100 };
/**
 * The number of members that each worker other than the first watches. These workers only look for their own
 * transactions.
 */
const membersPerWorker = 3;

/**
 * Polls the members that one worker watches. Each member is polled independently, and the polls are evenly staggered.
 */
export class NetworkWatch {
  /** The honest members. The first worker also watches the pods of the groups that follow the chain. */
  readonly members: readonly MemberWatch[];
  /** Those pods and those that are not judged, such as twins, sorted by ordinal. */
  readonly watched: readonly MemberWatch[];
  readonly intervalUs: number;
  /** The highest final height when monitoring started, or null until a member has reported a height. */
  startHeight: number | null = null;
  /** The highest final height that any member has reported. */
  peak = -1;
  readonly #context: WatchContext;
  readonly #validators: ValidatorWatch | undefined;
  readonly #polling: Promise<unknown>;
  #isEnded = false;

  constructor(
    { spec, index, over }: Pick<DriverWorker, "spec" | "index" | "over">,
    context: WatchContext & { readonly log: ChainLog },
    isLog: boolean,
    validators: ValidatorWatch | undefined,
  ) {
    const { chain_gaps, chain_twin_heads, chain_twin_blocks, ...tables } = context.log;
    const honest = honestMembers(spec.endpoints);
    const isOwn = (_: unknown, place: number) => (place + index * membersPerWorker) % honest.length < membersPerWorker;
    this.members = (index === 0 ? comparedPods(spec.endpoints) : honest.filter(isOwn)).map(
      (endpoint) => new MemberWatch(endpoint, isLog ? { ...context, log: tables } : context),
    );
    const twinLog = { chain_heads: chain_twin_heads, chain_blocks: chain_twin_blocks };
    const twinContext = { ...context, log: twinLog, index: new BlockIndex() };
    const twins = spec.endpoints
      .filter((endpoint) => index === 0 && isExempt(endpoint))
      .map((endpoint) => new MemberWatch(endpoint, twinContext));
    this.watched = [...this.members, ...twins].sort((one, other) => one.endpoint.ordinal - other.endpoint.ordinal);
    this.intervalUs = pollIntervalMs(podsWithChain(spec.endpoints).length) * 1000;
    this.#context = context;
    this.#validators = validators;
    this.#polling = Promise.all(this.watched.map((member, memberIndex) => this.#pollLoop(member, memberIndex, over)));
  }

  /** Returns the greatest current head or final height of the honest members. */
  highest(height: "head" | "final"): number {
    return Math.max(...this.members.map((member) => member[height]));
  }

  /** Returns true if members currently have different final blocks at some height. */
  get isForked(): boolean {
    return [...this.#context.index.conflicts].some(
      (height) =>
        new Set(this.members.flatMap(({ head, blocks }) => (height > head ? [] : blocks?.finalAt(height) || []))).size >
        1,
    );
  }

  /** Returns the greatest non-final height at which no member has returned a block or confirmed that there is none. */
  highestUnread(): number | undefined {
    const isRead = (height: number) =>
      this.members.some(({ blocks }) => {
        const hash = blocks?.hashAt(height);
        return hash === noBlock ? blocks?.hasBlockAbove(height) : hash !== undefined;
      });
    const final = this.highest("final");
    for (let height = this.highest("head"); height > final; height -= 1) if (!isRead(height)) return height;
    return undefined;
  }

  async end(): Promise<void> {
    this.#isEnded = true;
    await this.#polling;
  }

  async #pollLoop(member: MemberWatch, memberIndex: number, over: AbortSignal): Promise<void> {
    const { clock } = this.#context;
    let atUs = clock.nowUs() + (memberIndex * this.intervalUs) / this.watched.length;
    while (!this.#isEnded && !over.aborted) {
      await sleepUntil(clock, atUs);
      atUs = clock.nowUs() + this.intervalUs;
      await member.poll();
      void this.#validators?.checkIdentity(member.endpoint, member.state === "ok", clock.nowUs());
      if (member.state === "ok") await this.#validators?.identify(member.endpoint);
      if (member.state === "ok" && !isExempt(member.endpoint))
        void this.#validators?.sets?.follow(member.endpoint, member.final);
      if (member.blocks === undefined) this.#startReading();
      else if (!isExempt(member.endpoint)) this.peak = Math.max(this.peak, member.final);
    }
  }

  /** Chooses the lowest height to read, once every member has been polled and the chain has a block. */
  #startReading(): void {
    const head = this.highest("head");
    if (head < 0 || this.members.some(({ state }) => state === undefined)) return;
    this.startHeight ??= Math.max(0, this.highest("final"));
    if (head === 0) return;
    const lowest = head - this.#context.depth - initialHeight.margin;
    const hasLargeFirstHeight = this.startHeight === 0 && lowest > initialHeight.largeFrom;
    const base = hasLargeFirstHeight ? lowest : Math.max(1, this.startHeight - earlierBlocks);
    for (const member of this.watched) member.readFrom(base);
  }
}
