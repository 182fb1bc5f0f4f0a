import { clusterStatus } from "./aws.ts";

/**
 * The state of an EKS cluster. `usable`: its API server works. `absent`: it does not exist. `empty`: it is being
 * created or deleted, so it runs no experiment. `broken`: it may hold experiments, but cannot be used.
 */
export type ClusterState =
  | { readonly kind: "usable"; readonly text: string; readonly version: string }
  | { readonly kind: "absent" | "empty" | "broken"; readonly text: string; readonly fix: string };

/** Looks up a cluster. `text` completes the sentence "The cluster …". */
export async function clusterState(name: string, region: string, signal?: AbortSignal): Promise<ClusterState> {
  const found = await clusterStatus(name, region, signal);
  const create = "Review its cost, then create it: npx orrery eks up";
  if (found === undefined) return { kind: "absent", text: "does not exist", fix: create };
  const { status, version } = found;
  const text = `is ${status}, with Kubernetes ${version}`;
  switch (status) {
    case "ACTIVE":
    case "UPDATING": // EKS keeps the API server available during an update.
      return { kind: "usable", text, version };
    case "CREATING":
    case "PENDING":
      return { kind: "empty", text, fix: "Wait until it is ACTIVE." };
    case "DELETING":
      return { kind: "empty", text, fix: `Wait until it is deleted. ${create}` };
    default:
      return {
        kind: "broken",
        text,
        fix: `Read its health: aws eks describe-cluster --name ${name} --region ${region}`,
      };
  }
}
