import { type Html, nothing } from "../../analysis/report/html/markup.ts";

/** The maximum fraction of time to spend on rendering, so that the page does not disturb the run that it shows. */
const share = 0.01;
/**
 * The maximum delay between renderings. It is needed because the first rendering is many times slower than later ones.
 */
const longestRestMs = 10_000;

/**
 * Caches a page part that is slow to render. The part is rendered again when its content changes, but at a throttled
 * rate.
 */
export class Drawing {
  #html = nothing;
  #shown = "";
  #restsUntilMs = 0;

  /** @param content All the data that the rendering depends on */
  show(content: unknown, draw: () => Html): Html {
    const beganMs = performance.now();
    const wanted = JSON.stringify(content);
    if (wanted === this.#shown || beganMs < this.#restsUntilMs) return this.#html;
    this.#html = draw();
    this.#shown = wanted;
    const endedMs = performance.now();
    this.#restsUntilMs = endedMs + Math.min(longestRestMs, (endedMs - beganMs) / share);
    return this.#html;
  }
}
