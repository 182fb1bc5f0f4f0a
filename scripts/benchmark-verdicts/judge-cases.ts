import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { messageOf } from "../../schema/errors.ts";
import type { Case, JudgedCase, Outcome } from "../../test/support/verdicts/cases.ts";
import { repeatCommand } from "../../test/support/verdicts/scenario-files.ts";

/** Most objects of a simulation are short-lived, so a larger young generation saves garbage collections. */
const startThread = (): Worker =>
  new Worker(new URL("thread.ts", import.meta.url), { resourceLimits: { maxYoungGenerationSizeMb: 192 } });

/**
 * Judges cases on several threads, and returns them in their original order. A case that throws is reported and left
 * out, so that it does not cost the results of a long benchmark.
 */
export async function judgeCases(
  cases: readonly Case[],
  jobs: number,
  onJudged: (judged: JudgedCase) => Promise<void>,
): Promise<JudgedCase[]> {
  const results = new Map<Case, JudgedCase>();
  const remaining = cases.values();
  const work = async (): Promise<void> => {
    let thread = startThread();
    for (const one of remaining) {
      thread.postMessage(one.scenario);
      const [outcome]: Outcome[] = await once(thread, "message").catch((error: unknown) => {
        console.error(`error: ${messageOf(error)}\nRepeat it with: ${repeatCommand(one.id)}`);
        thread = startThread();
        return [];
      });
      if (outcome === undefined) continue;
      const judged = { ...one, ...outcome };
      results.set(one, judged);
      await onJudged(judged);
    }
    await thread.terminate();
  };
  await Promise.all(cases.slice(0, jobs).map(work));
  return cases.flatMap((one) => results.get(one) ?? []);
}
