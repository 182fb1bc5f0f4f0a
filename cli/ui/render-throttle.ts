import { type Html, nothing } from "../../analysis/report/html/markup.ts";

/** Drawing is to take no more than this share of the time: the page must not disturb the run that it shows. */
const share = 0.01;
/** The first drawing takes many times as long as the next. */
const longestRestMs = 10_000;

/** A part of the page that takes long to draw: drawn anew when what it shows has changed, but not at every look. */
export class Drawing {
  #html = nothing;
  #shown = "";
  #restsUntilMs = 0;

  /** @param content All that the drawing depends on */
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
