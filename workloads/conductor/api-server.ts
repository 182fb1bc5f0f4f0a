import { readFile } from "node:fs/promises";

export interface KubernetesAccess {
  readonly url: string;
  /** Read before each request, since the token in it is replaced while the pod lives. */
  readonly tokenFile: string;
  /** Absent for a server without TLS. */
  readonly ca?: string;
}

const accountFolder = "/var/run/secrets/kubernetes.io/serviceaccount";

/** The API server as seen by a pod with a service account. */
export async function inCluster(environment: NodeJS.ProcessEnv): Promise<KubernetesAccess> {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = environment;
  if (host === undefined || port === undefined) {
    throw new Error("KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT are not set; the conductor must run in a pod");
  }
  const address = host.includes(":") ? `[${host}]` : host;
  const ca = await readFile(`${accountFolder}/ca.crt`, "utf8");
  return { url: `https://${address}:${port}`, tokenFile: `${accountFolder}/token`, ca };
}
