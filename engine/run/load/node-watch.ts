import { setTimeout as delay } from "node:timers/promises";
import { ApiException, CoordinationV1Api, type CoreV1Api, type KubeConfig, type V1Pod } from "@kubernetes/client-node";
import { messageOf } from "../../../schema/errors.ts";
import { incidentText, type NodeIncident, type NodeObservations } from "../../../schema/results/node-incidents.ts";
import { coreApi } from "../../../targets/kube-client.ts";
import { NodeHealth } from "../../network/cluster/node-health.ts";

const pollIntervalMs = 2_000;
/** Lists come from the API server's cache, which is cheap on a large cluster. */
const cached = { resourceVersion: "0" };

export type NodeApi = Pick<CoreV1Api, "listNode" | "listNamespacedPod"> &
  Pick<CoordinationV1Api, "listNamespacedLease">;

export function nodeApi(config: KubeConfig): NodeApi {
  const core = coreApi(config);
  const coordination = config.makeApiClient(CoordinationV1Api);
  return {
    listNode: (request) => core.listNode(request),
    listNamespacedPod: (request) => core.listNamespacedPod(request),
    listNamespacedLease: (request) => coordination.listNamespacedLease(request),
  };
}

/** Returns the names of the pods on a node that have not finished. */
export const podsOn = (node: string, pods: readonly V1Pod[]): string[] =>
  pods
    .filter(
      ({ spec, status }) => spec?.nodeName === node && status?.phase !== "Succeeded" && status?.phase !== "Failed",
    )
    .map(({ metadata }) => metadata?.name ?? "");

/**
 * Watches the nodes that run an experiment's pods. The CLI does this rather than the conductor, because the conductor's
 * own node may fail and the conductor has no permissions outside its namespace.
 */
export class NodeWatch {
  readonly #api: NodeApi;
  readonly #namespace: string;
  readonly #warn: (text: string) => void;
  readonly #now: () => number;
  readonly #health = new NodeHealth();
  readonly #warned = new Set<string>();
  /** The incidents since the load started, by node. */
  readonly #incidents = new Map<string, NodeIncident>();
  #onIncident: ((text: string) => void) | undefined;
  #problem: string | undefined;
  #mayReadLeases = true;

  constructor(api: NodeApi, namespace: string, warn: (text: string) => void, now = () => performance.now()) {
    this.#api = api;
    this.#namespace = namespace;
    this.#warn = warn;
    this.#now = now;
  }

  get incidents(): NodeIncident[] {
    return [...this.#incidents.values()];
  }

  get observations(): NodeObservations {
    return { incidents: this.incidents, problem: this.#problem };
  }

  /** Starts recording incidents. Before this call, incidents only cause a warning. */
  record(onIncident: (text: string) => void): void {
    this.#onIncident = onIncident;
  }

  async run(stop: AbortSignal): Promise<void> {
    while (!stop.aborted) {
      const startedMs = performance.now();
      await this.poll();
      await delay(pollIntervalMs + Math.min(pollIntervalMs, 5 * (performance.now() - startedMs)), undefined, {
        signal: stop,
      }).catch(
        () => undefined, // an abort ends the loop
      );
    }
  }

  /** Waits until each of the experiment's nodes with a late heartbeat has either sent one or is considered failed. */
  async settle(stop: AbortSignal): Promise<void> {
    const occupied = await Promise.all(
      this.#health.overdue.map(async (node) => ((await this.#podsOn(node).catch(() => [])).length > 0 ? [node] : [])),
    );
    while (occupied.flat().some((node) => this.#health.overdue.includes(node))) {
      await delay(pollIntervalMs / 2, undefined, { signal: stop });
      await this.poll();
    }
  }

  async poll(): Promise<void> {
    try {
      const [{ items: nodes }, leases] = await Promise.all([this.#api.listNode(cached), this.#leases()]);
      for (const problem of this.#health.problems(nodes, leases, this.#now())) {
        const known = this.#incidents.get(problem.node);
        const pods = known?.pods ?? (await this.#podsOn(problem.node));
        if (pods.length === 0) continue;
        const incident = { ...problem, fromAtMs: known?.fromAtMs ?? problem.fromAtMs, pods };
        this.#warnOnce(incidentText(incident));
        if (this.#onIncident === undefined) continue;
        this.#incidents.set(problem.node, incident);
        if (known === undefined) this.#onIncident(incidentText(incident));
      }
    } catch (error) {
      this.#health.reset();
      const [problem] = messageOf(error).split("\n", 1);
      if (this.#onIncident !== undefined) this.#problem ??= problem;
      this.#warnOnce(`the nodes cannot be watched at the moment: ${problem}`, "unreachable");
    }
  }

  async #leases() {
    try {
      const request = { namespace: "kube-node-lease", ...cached };
      return this.#mayReadLeases ? (await this.#api.listNamespacedLease(request)).items : [];
    } catch (error) {
      if (!(error instanceof ApiException && error.code === 403)) throw error;
      this.#mayReadLeases = false;
      this.#warn(
        "this user may not list the leases in kube-node-lease, so a node failure is detected only once the node is NotReady",
      );
      return [];
    }
  }

  async #podsOn(node: string): Promise<string[]> {
    const request = { namespace: this.#namespace, fieldSelector: `spec.nodeName=${node}`, ...cached };
    return podsOn(node, (await this.#api.listNamespacedPod(request)).items);
  }

  #warnOnce(text: string, key = text): void {
    if (!this.#warned.has(key)) this.#warn(text);
    this.#warned.add(key);
  }
}
