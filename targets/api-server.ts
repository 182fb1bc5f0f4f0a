import { ApiException, DiscoveryV1Api, type V1EndpointSlice } from "@kubernetes/client-node";
import type { ClusterTarget, TargetConnection } from "../components/cluster-target.ts";
import { isAllowed, kubeConfigOf, withClusterErrors } from "./kube-client.ts";

/**
 * Returns the API server's endpoint port behind its Service. Some network plugins match NetworkPolicies against that
 * port.
 *
 * @returns an empty object if this user cannot read the endpoints
 */
export async function apiServerPort(connection: TargetConnection): Promise<Pick<ClusterTarget, "apiServerPort">> {
  const port = (await endpoints(connection))?.ports?.[0]?.port;
  return port === undefined ? {} : { apiServerPort: port };
}

/** Returns the API server's endpoint addresses behind its Service, or an empty list if this user cannot read them. */
export async function apiServerAddresses(connection: TargetConnection): Promise<readonly string[]> {
  return (await endpoints(connection))?.endpoints?.flatMap(({ addresses }) => addresses) ?? [];
}

/** Asks the API server whether this user may read the logs of pods. */
export async function logAccess(connection: TargetConnection): Promise<Pick<ClusterTarget, "forbidsLogs">> {
  const config = kubeConfigOf(connection);
  const review = () => isAllowed(config, { verb: "get", resource: "pods", subresource: "log" });
  return (await withClusterErrors(config, review)) ? {} : { forbidsLogs: true };
}

async function endpoints(connection: TargetConnection): Promise<V1EndpointSlice | undefined> {
  const config = kubeConfigOf(connection);
  const api = config.makeApiClient(DiscoveryV1Api);
  return await withClusterErrors(config, async () => {
    return await api.readNamespacedEndpointSlice({ name: "kubernetes", namespace: "default" });
  }).catch((error: Error) => {
    if (!(error.cause instanceof ApiException)) throw error;
    return undefined;
  });
}
