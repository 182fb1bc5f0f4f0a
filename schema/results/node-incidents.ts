import { z } from "zod";
import { formatNameList } from "../errors.ts";

/** The failure of a node that hosts pods of an experiment. Times are Unix milliseconds, as recorded by Kubernetes. */
export const nodeIncidentSchema = z.strictObject({
  node: z.string(),
  /** Completes a sentence that starts with the node, and contains Kubernetes' reason if there is one. */
  what: z.string(),
  fromAtMs: z.number(),
  /** The experiment's pods on the node. */
  pods: z.array(z.string()),
});
export type NodeIncident = z.output<typeof nodeIncidentSchema>;

/**
 * Formats an incident, for example as `node worker-2, which runs kv-0, kv-2, became NotReady (NodeStatusUnknown:
 * Kubelet stopped posting node status)`.
 */
export const incidentText = ({ node, what, pods }: NodeIncident): string =>
  `node ${node}, which runs ${formatNameList(pods)}, ${what}`;

/** The result of watching the nodes during a run. */
export interface NodeObservations {
  readonly incidents: readonly NodeIncident[];
  /** The first error that interrupted the watch during the load. */
  readonly problem?: string | undefined;
}
