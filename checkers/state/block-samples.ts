import { SampledBlock } from "./sampled-block.ts";

/** The amount of answers that each member is asked for. Below it, every final block is compared. */
const bytesPerSecond = 500_000;
const maxPerRound = 20;
/** The amount of answers that is kept for members that are behind, and for reading them again after the load. */
const kept = { bytes: 16_000_000, blocks: 400 };

/** Chooses the final heights whose answers are compared, and limits their cost and memory. */
export class BlockSamples {
  /** The samples in ascending order. */
  list: SampledBlock[] = [];
  #last: { readonly height: number; readonly atMs: number } | undefined;

  /** @param isRequired Adds the final height even if the previous samples have used up the rate */
  advanceTo(final: number, atMs: number, isRequired: boolean): void {
    const { height: previous = final - 1, atMs: previousMs = 0 } = this.#last ?? {};
    if (final <= Math.max(0, previous)) return;
    const blockBytes = Math.max(1, ...this.list.slice(-maxPerRound).map(({ bytes }) => bytes));
    const affordable = Math.floor((bytesPerSecond * (atMs - previousMs)) / 1000 / blockBytes);
    const count = Math.min(maxPerRound, final - previous, Math.max(Number(isRequired), affordable));
    if (count <= 0) return;
    for (let index = 1; index <= count; index += 1)
      this.list.push(new SampledBlock(previous + Math.ceil((index * (final - previous)) / count)));
    this.#last = { height: final, atMs };
    this.#thinOut();
  }

  /** Drops every other sample of the older half, so that the rest still span the run. */
  #thinOut(): void {
    const bytes = this.list.reduce((sum, sample) => sum + sample.bytes, 0);
    if (bytes <= kept.bytes && this.list.length <= kept.blocks) return;
    this.list = this.list.filter((_, index) => index % 2 === 0 || index > this.list.length / 2);
  }
}
