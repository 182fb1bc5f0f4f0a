import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../schema/errors.ts";
import type { Link, LinkShape } from "../../../schema/links/links.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import type { Kubernetes } from "../kubernetes.ts";
import type { LabelSelector, NetworkChaosState } from "../kubernetes-objects.ts";

/** The timeout for a change. Chaos Mesh normally needs a second or two, so a longer wait means that it has failed. */
const changeTimeoutMs = 30_000;
/** Chaos Mesh ends a fault this long after its planned end, in case the conductor has died. */
const expiryMarginMs = 60_000;
const pollMs = 200;
const runLabel = "orrery.dev/run-id";
const faultLabel = "orrery.dev/fault";

type Api = Pick<Kubernetes, "createNetworkChaos" | "networkChaos" | "deleteNetworkChaos">;

/**
 * Injects link faults through Chaos Mesh resources, for clusters that have Chaos Mesh and do not allow Orrery's fault
 * agents.
 */
export class ChaosMesh {
  readonly #spec: Pick<RunSpec, "run" | "pods" | "faults">;
  readonly #kubernetes: Api;

  constructor(spec: Pick<RunSpec, "run" | "pods" | "faults">, kubernetes: Api) {
    this.#spec = spec;
    this.#kubernetes = kubernetes;
  }

  /**
   * Applies a fault to links and waits until it is active on all of them.
   *
   * @throws Error with the reason from Chaos Mesh if the injection fails. The links are restored first.
   */
  async put(fault: number, links: readonly Link[], shape: LinkShape): Promise<void> {
    const { run, pods, faults } = this.#spec;
    const forMs = faults.find(({ index }) => index === fault)?.forMs ?? 0;
    const labels = { [runLabel]: run, [faultLabel]: String(fault) };
    try {
      const specs = networkChaosSpecs(pods.namespace, links, shape, forMs + expiryMarginMs);
      for (const [index, spec] of specs.entries()) {
        const metadata = { name: `${run}-${fault}-${index}`, labels };
        await this.#kubernetes.createNetworkChaos(pods.namespace, { metadata, spec });
      }
      await this.#until(labels, "has not changed all links", (all) => {
        if (all.length < specs.length)
          throw new Error("NetworkChaos was deleted before Chaos Mesh had changed all links");
        return all.every(({ isInjected }) => isInjected);
      });
    } catch (error) {
      const left = await this.#remove(labels).then(() => "", messageOf);
      const isOld = messageOf(error).includes('unknown field "spec.rate"');
      const reason = isOld ? "bandwidth limits need Chaos Mesh 2.7 or later" : messageOf(error);
      throw new Error([reason, left].filter(Boolean).join("; "));
    }
  }

  /** Removes a fault and waits until all of its links are restored. */
  async lift(fault: number): Promise<void> {
    await this.#remove({ [runLabel]: this.#spec.run, [faultLabel]: String(fault) });
  }

  /** Removes all faults, including those of earlier runs. */
  async clear(): Promise<void> {
    await this.#remove({ [runLabel]: undefined });
  }

  /**
   * Deletes the matching resources and waits until they are gone. Chaos Mesh keeps a resource until its links are
   * restored.
   */
  async #remove(labels: LabelSelector): Promise<void> {
    await this.#kubernetes.deleteNetworkChaos(this.#spec.pods.namespace, labels);
    await this.#until(labels, "has not restored all links", (all) => all.length === 0);
  }

  async #until(labels: LabelSelector, otherwise: string, isDone: (all: readonly NetworkChaosState[]) => boolean) {
    const endMs = performance.now() + changeTimeoutMs;
    for (;;) {
      const all = await this.#kubernetes.networkChaos(this.#spec.pods.namespace, labels);
      if (isDone(all)) return;
      if (performance.now() > endMs) {
        const reasons = [...new Set(all.flatMap(({ failure }) => failure ?? []))].join("; ") || "it gives no reason";
        throw new Error(`Chaos Mesh ${otherwise} within ${changeTimeoutMs / 1000} s: ${reasons}`);
      }
      await sleep(pollMs);
    }
  }
}

/**
 * Returns the NetworkChaos specs that apply a shape to links. Senders with the same receivers share one spec.
 *
 * @param forMs The time after which Chaos Mesh ends the fault, even if the conductor has died
 */
export function networkChaosSpecs(
  namespace: string,
  links: readonly Link[],
  shape: LinkShape,
  forMs: number,
): object[] {
  const receivers = [...Map.groupBy(links, ({ from }) => from)].map(
    ([from, own]) => [from, own.map(({ to }) => to).sort()] as const,
  );
  const groups = Map.groupBy(receivers, ([, to]) => to.join(" "));
  const pods = (names: readonly string[]) => ({ mode: "all", selector: { pods: { [namespace]: names } } });
  return [...groups.values()].map((group) => ({
    ...pods(group.map(([from]) => from)),
    target: pods(group[0]?.[1] ?? []),
    direction: "to",
    duration: `${Math.ceil(forMs / 1000)}s`,
    ...actionOf(shape),
  }));
}

const ms = (value: number): string => `${value}ms`;
const percent = (share: number): string => String(Math.round(share * 1e6) / 1e4);

/**
 * Converts a link shape to a NetworkChaos action. netem reorders by sending a share of packets immediately and delaying
 * the rest, so its `reorder` value is the complement of the shape's.
 */
function actionOf({ cut, delayMs, jitterMs, loss, duplicate, reorder, reorderMs, bitsPerSecond }: LinkShape): object {
  if (cut) return { action: "partition" };
  const correlation = "0";
  const ahead = { reorder: { reorder: percent(1 - reorder), correlation, gap: 1 } };
  const delay = { latency: ms(delayMs + reorderMs), jitter: ms(jitterMs), correlation, ...(reorder > 0 ? ahead : {}) };
  return {
    action: "netem",
    ...(delayMs + reorderMs > 0 ? { delay } : {}),
    ...(loss > 0 ? { loss: { loss: percent(loss), correlation } } : {}),
    ...(duplicate > 0 ? { duplicate: { duplicate: percent(duplicate), correlation } } : {}),
    ...(bitsPerSecond === null ? {} : { rate: { rate: `${Math.round(bitsPerSecond)}bit` } }),
  };
}
