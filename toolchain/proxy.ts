import http from "node:http";

/** The address range of local cluster nodes. It is the half of 198.19.0.0/16 that is not used for Services. */
export const localNodesCidr = "198.19.128.0/17";
/** The private address ranges, in which the API servers of other clusters are usually located. */
const privateNetworks = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"];
const neverProxied = ["localhost", "127.0.0.1", "::1", localNodesCidr, ...privateNetworks];

/**
 * Returns environment variables that bypass the user's proxy for this machine and for clusters on private networks. All
 * other traffic still uses the proxy.
 *
 * Pulumi's processes communicate over the loopback interface, and would use a proxy there too. Go reads `NO_PROXY`,
 * most other programs read `no_proxy`, and gRPC prefers `no_grpc_proxy`.
 */
export function noProxyEnv({
  NO_PROXY,
  no_proxy,
  no_grpc_proxy,
  NODE_USE_ENV_PROXY,
}: NodeJS.ProcessEnv): Readonly<Record<string, string>> {
  return {
    NO_PROXY: withLocalHosts(NO_PROXY || no_proxy),
    no_proxy: withLocalHosts(no_proxy || NO_PROXY),
    ...(no_grpc_proxy ? { no_grpc_proxy: withLocalHosts(no_grpc_proxy) } : {}),
    ...(NODE_USE_ENV_PROXY ? { NODE_USE_ENV_PROXY: "0" } : {}), // Node.js does not support CIDR ranges in these lists.
  };
}

/**
 * Appends the local hosts to a no-proxy list. This is done even if the list is `*`, because gRPC does not support that
 * wildcard.
 */
function withLocalHosts(hosts = ""): string {
  const listed = hosts.split(",").map((host) => host.trim());
  return [...new Set([...listed, ...neverProxied])].filter((host) => host !== "").join(",");
}

/**
 * Disables the global proxy that NODE_USE_ENV_PROXY enables, because this process sends its requests to clusters. Also
 * exempts this machine from gRPC's proxy, because the Pulumi program runs in this process and connects to the engine.
 * Downloads configure the proxy explicitly.
 */
export function disableGlobalProxy({ NODE_USE_ENV_PROXY, ...proxies }: NodeJS.ProcessEnv = process.env): void {
  if (NODE_USE_ENV_PROXY === "1") http.setGlobalProxyFromEnv?.({ ...proxies, NO_PROXY: "*", no_proxy: "*" });
  if (proxies.grpc_proxy || proxies.https_proxy || proxies.http_proxy) {
    process.env.no_grpc_proxy = withLocalHosts(proxies.no_grpc_proxy || proxies.no_proxy);
  }
}
