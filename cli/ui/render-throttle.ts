import { emptyHtml, type Html } from "../../analysis/report/html/markup.ts";

/** The maximum fraction of time to spend on rendering, so that the page does not disturb the run that it shows. */
const maxRenderShare = 0.01;
/**
 * The maximum delay between renderings. It is needed because the first rendering is many times slower than later ones.
 */
const maxDelayMs = 10_000;

/**
 * Caches a page part that is slow to render. The part is rendered again when its content changes, but at a throttled
 * rate.
 */
export class RenderThrottle {
  #html = emptyHtml;
  #shown = "";
  #nextRenderAtMs = 0;

  /** @param content All the data that the rendering depends on */
  show(content: unknown, draw: () => Html): Html {
    const startedMs = performance.now();
    const wanted = JSON.stringify(content);
    if (wanted === this.#shown || startedMs < this.#nextRenderAtMs) return this.#html;
    this.#html = draw();
    this.#shown = wanted;
    const endedMs = performance.now();
    this.#nextRenderAtMs = endedMs + Math.min(maxDelayMs, (endedMs - startedMs) / maxRenderShare);
    return this.#html;
  }
}
