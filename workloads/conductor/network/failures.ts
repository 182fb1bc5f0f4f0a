import { formatNameList } from "../../../schema/errors.ts";

/**
 * How long a failure may last before it counts as a problem. A pod's links cannot be changed while the pod is being
 * replaced.
 */
export const failureGraceMs = 3_000;

/** The current errors that prevent agents from changing the links of pods. */
export class LinkFailures {
  readonly #byPod = new Map<string, { readonly what: string; readonly sinceMs: number }>();

  get isEmpty(): boolean {
    return this.#byPod.size === 0;
  }

  add(pod: string, what: string, nowMs: number): void {
    this.#byPod.set(pod, { what, sinceMs: this.#byPod.get(pod)?.sinceMs ?? nowMs });
  }

  /** Replaces the set of failures. A pod that was already failing keeps its start time. */
  replace(failed: ReadonlyMap<string, string>, nowMs: number): void {
    for (const pod of this.#byPod.keys()) if (!failed.has(pod)) this.#byPod.delete(pod);
    for (const [pod, what] of failed) this.add(pod, what, nowMs);
  }

  /**
   * Returns the relevant failures. Pods with the same error are grouped, because a hundred pods may share one missing
   * agent.
   *
   * @param matters Decides whether to include a pod, given whether its failure has outlasted the grace period
   */
  summarize(
    nowMs: number,
    matters: (pod: string, isPersistent: boolean) => boolean,
  ): { readonly pods: string; readonly what: string }[] {
    const found = [...this.#byPod].filter(([pod, { sinceMs }]) => matters(pod, nowMs - sinceMs > failureGraceMs));
    return [...Map.groupBy(found, ([, { what }]) => what)].map(([what, same]) => ({
      pods: formatNameList(same.map(([pod]) => pod)),
      what,
    }));
  }
}
