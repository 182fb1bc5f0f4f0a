import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../schema/errors.ts";
import type { Link, LinkShape } from "../../../schema/links/links.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import type { Kubernetes } from "../kubernetes.ts";
import type { Labels, NetworkChaosState } from "../kubernetes-objects.ts";

/** Chaos Mesh needs a second or two; when it needs longer than this, it cannot. */
const patienceMs = 30_000;
/** Chaos Mesh ends a fault by itself after so much longer, in case that the conductor is gone. */
const overtimeMs = 60_000;
const pollMs = 200;
const runLabel = "orrery.dev/run-id";
const faultLabel = "orrery.dev/fault";

type Api = Pick<Kubernetes, "createNetworkChaos" | "networkChaos" | "deleteNetworkChaos">;

/** Changes links by resources of Chaos Mesh, in clusters that have it and forbid agents of Orrery's own. */
export class ChaosMesh {
  readonly #spec: Pick<RunSpec, "run" | "pods" | "faults">;
  readonly #kubernetes: Api;

  constructor(spec: Pick<RunSpec, "run" | "pods" | "faults">, kubernetes: Api) {
    this.#spec = spec;
    this.#kubernetes = kubernetes;
  }

  /**
   * Has a fault be on links, and waits until it is on all of them.
   *
   * @throws Error with the reason Chaos Mesh gives when it does not come to that; the links are then as before
   */
  async put(fault: number, links: readonly Link[], shape: LinkShape): Promise<void> {
    const { run, pods, faults } = this.#spec;
    const forMs = faults.find(({ index }) => index === fault)?.forMs ?? 0;
    const labels = { [runLabel]: run, [faultLabel]: String(fault) };
    try {
      const specs = networkChaos(pods.namespace, links, shape, forMs + overtimeMs);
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

  /** Takes a fault off its links again, and waits until it is off all of them. */
  async lift(fault: number): Promise<void> {
    await this.#remove({ [runLabel]: this.#spec.run, [faultLabel]: String(fault) });
  }

  /** Takes all faults off, those of earlier runs too. */
  async clear(): Promise<void> {
    await this.#remove({ [runLabel]: undefined });
  }

  /** Chaos Mesh keeps an object until its links are as before. */
  async #remove(labels: Labels): Promise<void> {
    await this.#kubernetes.deleteNetworkChaos(this.#spec.pods.namespace, labels);
    await this.#until(labels, "has not restored all links", (all) => all.length === 0);
  }

  async #until(labels: Labels, otherwise: string, isDone: (all: readonly NetworkChaosState[]) => boolean) {
    const endMs = performance.now() + patienceMs;
    for (;;) {
      const all = await this.#kubernetes.networkChaos(this.#spec.pods.namespace, labels);
      if (isDone(all)) return;
      if (performance.now() > endMs) {
        const reasons = [...new Set(all.flatMap(({ failure }) => failure ?? []))].join("; ") || "it gives no reason";
        throw new Error(`Chaos Mesh ${otherwise} within ${patienceMs / 1000} s: ${reasons}`);
      }
      await sleep(pollMs);
    }
  }
}

/**
 * Specs of the NetworkChaos objects that give links a shape: one for all senders with the same receivers.
 *
 * @param forMs Chaos Mesh ends it by itself after this time, whatever becomes of the conductor.
 */
export function networkChaos(namespace: string, links: readonly Link[], shape: LinkShape, forMs: number): object[] {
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

/** The kernel's netem does the rest; packets that are to come late are those that it does not send ahead. */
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
