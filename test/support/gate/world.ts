/** The simulated cluster and its servers, which all sequences of a process share. */

import { once } from "node:events";
import { mkdtempSync, realpathSync, writeFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { storageClassName } from "../../../local/cluster/config.ts";
import { StubApiServer } from "./api-server.ts";
import { SimulatedCluster } from "./cluster.ts";

export const folder = realpathSync(mkdtempSync(join(tmpdir(), "orrery-gate-")));
export const networkName = "store";
export const namespace = `orrery-${networkName}`;
export const cluster = new SimulatedCluster();
export const apiServer = new StubApiServer(cluster);

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer({ keepAliveTimeout: 0 }, listener).listen(0, "127.0.0.1");
  await once(server, "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

export const addresses = {
  apiServer: await serve(apiServer.listener),
  registry: await serve(cluster.registry.listener),
  kubeconfig: join(folder, "kubeconfig"),
};
export const connection = { name: "local", kubeconfig: addresses.kubeconfig, context: "simulated" };

/** Gives the next update its own token. */
export function renewKubeconfig(): void {
  apiServer.token = crypto.randomUUID();
  const name = connection.context;
  const kubeconfig = {
    apiVersion: "v1",
    kind: "Config",
    "current-context": name,
    clusters: [{ name, cluster: { server: `http://${addresses.apiServer}`, "insecure-skip-tls-verify": true } }],
    users: [{ name, user: { token: apiServer.token } }],
    contexts: [{ name, context: { cluster: name, user: name } }],
  };
  writeFileSync(addresses.kubeconfig, JSON.stringify(kubeconfig));
}

const capacity = { cpu: "16", memory: "64Gi", pods: "110" };

/** The objects of a new cluster. */
export const initialObjects = [
  { apiVersion: "v1", kind: "Namespace", metadata: { name: "default" } },
  {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: storageClassName },
    provisioner: "simulated",
  },
  {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name: "node" },
    status: { capacity, allocatable: capacity, conditions: [{ type: "Ready", status: "True" }] },
  },
];

/** Returns a copy of the members' StatefulSet, if it exists. */
export const members = () => structuredClone(cluster.list("StatefulSet", namespace).find(isMembers));
const isMembers = ({ metadata }: { metadata: { labels: Record<string, string> } }) =>
  metadata.labels["app.kubernetes.io/component"] === "network";
