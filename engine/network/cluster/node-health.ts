import type { V1Lease, V1Node } from "@kubernetes/client-node";
import type { NodeIncident } from "../../../schema/results/node-incidents.ts";

export type NodeProblem = Omit<NodeIncident, "pods">;

/** A kubelet renews its lease every 10 s. Kubernetes marks the node NotReady only after 40 to 50 s without a renewal. */
const overdueMs = 13_000;
const silentMs = 25_000;
/** A kubelet with a longer lease renews it less often, so these limits grow with the lease. */
const defaultLeaseSeconds = 40;

const readyConditionOf = ({ status }: V1Node) => status?.conditions?.find(({ type }) => type === "Ready");

/** Returns the problem that Kubernetes reports for a node, or undefined if the node is ready. */
export function notReadyProblem(node: V1Node): NodeProblem | undefined {
  const { status, reason, message = "", lastTransitionTime } = readyConditionOf(node) ?? {};
  if (status === "True") return undefined;
  const why = [reason, message.replace(/\.$/, "")].filter(Boolean).join(": ") || "no reason given";
  return {
    node: node.metadata?.name ?? "",
    what: `became NotReady (${why})`,
    fromAtMs: Number(lastTransitionTime ?? 0),
  };
}

/**
 * Infers from a node's current status whether it failed between two times. This is used for runs that no command was
 * watching.
 */
export function nodeFailureBetween(node: V1Node, fromMs: number, toMs: number): NodeProblem | undefined {
  const changedAtMs = Number(readyConditionOf(node)?.lastTransitionTime ?? 0);
  if (changedAtMs > toMs) return undefined;
  const recovered = { node: node.metadata?.name ?? "", what: "was NotReady and recovered", fromAtMs: changedAtMs };
  return notReadyProblem(node) ?? (changedAtMs > fromMs ? recovered : undefined);
}

/**
 * Detects failed nodes from successive lists of nodes and leases. Missing heartbeats are timed on the local clock,
 * because the nodes' clocks may differ.
 */
export class NodeHealth {
  /**
   * For each node: the last renewal time of its lease, when that renewal was first observed, and the lease duration as
   * a multiple of the default.
   */
  readonly #renewals = new Map<
    string,
    { readonly atMs: number; readonly seenAtMs: number; readonly slowness: number }
  >();
  /** The nodes whose heartbeat was late in the last list, but not yet missing. */
  overdue: readonly string[] = [];

  /**
   * Clears the heartbeat history. A kubelet cannot renew its lease while the API server is down, so that time must not
   * count as missed heartbeats.
   */
  reset(): void {
    this.#renewals.clear();
    this.overdue = [];
  }

  problems(nodes: readonly V1Node[], leases: readonly V1Lease[], nowMs: number): NodeProblem[] {
    for (const { metadata: { name = "" } = {}, spec } of leases) {
      // The client types `renewTime` as a Date but returns a string.
      const atMs = new Date(spec?.renewTime ?? 0).getTime();
      const slowness = Math.max(1, (spec?.leaseDurationSeconds ?? 0) / defaultLeaseSeconds);
      if (this.#renewals.get(name)?.atMs !== atMs) this.#renewals.set(name, { atMs, seenAtMs: nowMs, slowness });
    }
    const quietMs = (node: string) => {
      const { seenAtMs = nowMs, slowness = 1 } = this.#renewals.get(node) ?? {};
      return (nowMs - seenAtMs) / slowness;
    };
    const names = nodes.map(({ metadata }) => metadata?.name ?? "");
    this.overdue = names.filter((node) => quietMs(node) >= overdueMs && quietMs(node) < silentMs);
    return nodes.flatMap((object, index) => {
      const node = names[index] ?? "";
      const what = `stopped responding (its kubelet did not renew the node's lease for ${silentMs / 1000} s or more)`;
      const silent = { node, what, fromAtMs: this.#renewals.get(node)?.atMs ?? 0 };
      return notReadyProblem(object) ?? (quietMs(node) >= silentMs ? silent : []);
    });
  }
}
