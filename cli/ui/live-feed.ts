import { join } from "node:path";
import { experimentNames, uncollectedRuns } from "../../analysis/results/run-folders.ts";
import { readSummary } from "../../analysis/stored-summary.ts";
import { journalPath } from "../../engine/run/journal/journal.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { JournalReader, journalLiveness } from "./follow-journal.ts";
import type { Links } from "./links.ts";
import { createRenderState, type LivePageParts, noActiveRunParts, renderLiveParts } from "./live-page.ts";
import type { RunName } from "./run-names.ts";

interface FollowedRun {
  readonly journal: JournalReader;
  readonly memory: ReturnType<typeof createRenderState>;
  summary?: Summary | undefined;
}

/** Returns the newest run whose command is still alive. */
export async function findActiveRun(results: string): Promise<RunName | undefined> {
  const all = (await experimentNames(results)).map(async (experiment) =>
    (await uncollectedRuns(results, experiment)).map((run) => ({ experiment, run })),
  );
  const newestFirst = (await Promise.all(all)).flat().sort((a, b) => (a.run < b.run ? 1 : -1));
  for (const one of newestFirst) {
    if ((await journalLiveness(journalPath(results, one.experiment, one.run))) === "alive") return one;
  }
  return undefined;
}

/** Renders the live page of runs in progress, sharing each rendering among all viewers. */
export class LiveFeed {
  readonly #results: string;
  readonly #links: Links;
  readonly #followed = new Map<string, FollowedRun>();
  readonly #drawn = new Map<string, { readonly atMs: number; readonly parts: Promise<LivePageParts> }>();

  constructor(results: string, links: Links) {
    this.#results = results;
    this.#links = links;
  }

  /** Returns the current parts of the page. They are rendered again if they are older than `everyMs`. */
  async parts(name: RunName | undefined, everyMs: number): Promise<LivePageParts> {
    if (name === undefined) return noActiveRunParts;
    const key = `${name.experiment}/${name.run}`;
    const known = this.#drawn.get(key);
    if (known !== undefined && performance.now() - known.atMs < everyMs) return await known.parts;
    const parts = this.#draw(name, key);
    this.#drawn.set(key, { atMs: performance.now(), parts });
    return await parts;
  }

  /** Closes the journals and clears the cache. Called when the last viewer disconnects. */
  async release(): Promise<void> {
    const all = [...this.#followed.values()];
    this.#followed.clear();
    this.#drawn.clear();
    await Promise.all(all.map(({ journal }) => journal.close()));
  }

  async #draw({ experiment, run }: RunName, key: string): Promise<LivePageParts> {
    const file = journalPath(this.#results, experiment, run);
    const one: FollowedRun = this.#followed.get(key) ?? {
      journal: new JournalReader(file),
      memory: createRenderState(),
    };
    this.#followed.set(key, one);
    const state = await journalLiveness(file);
    await one.journal.read();
    if (state === "gone") one.summary ??= await readSummary(join(this.#results, experiment, run));
    const { journal, memory, summary } = one;
    const report = this.#links.report(experiment, run);
    return renderLiveParts({ experiment, run, journal, summary, report, memory, isSilent: state === "silent" });
  }
}
