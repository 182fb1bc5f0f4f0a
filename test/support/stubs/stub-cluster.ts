import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text as readText } from "node:stream/consumers";
import { KubeConfig } from "@kubernetes/client-node";
import { onTestFinished } from "vitest";
import type { ObjectStore } from "./object-store.ts";

const node = {
  metadata: { name: "one" },
  status: {
    allocatable: { cpu: "64", memory: "256Gi", pods: "110" },
    conditions: [{ type: "Ready", status: "True" }],
  },
};
const defaultStorageClass = {
  metadata: { name: "standard", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
};
const groups = ["apps", "batch", "networking.k8s.io", "policy", "rbac.authorization.k8s.io"].map((name) => ({
  name,
  versions: [{ groupVersion: `${name}/v1`, version: "v1" }],
}));

/** The objects that the stub cluster serves. By default, it has one node with ample capacity. */
export interface StubCluster {
  /** The UID of each namespace, keyed by name. */
  readonly namespaces?: Readonly<Record<string, string>>;
  /** The content of the `stored-data` ConfigMap, which is returned for every namespace. */
  readonly data?: Readonly<Record<string, string>>;
  /** Objects of all namespaces, keyed by resource type, such as `pods` or `events`. */
  readonly items?: Readonly<Record<string, readonly object[]>>;
  /** Serves all requests inside the namespace of an experiment. */
  readonly store?: ObjectStore;
  /** The paths that the user may not access. */
  readonly forbidden?: readonly string[];
  /** Called before each response. */
  readonly onRequest?: (path: string) => void;
}

/** Starts a stub API server for the checks that precede a deployment, and returns its URL. It stops after the test. */
export async function stubCluster({
  namespaces = {},
  data,
  items: extraItems,
  store,
  forbidden = [],
  onRequest,
}: StubCluster = {}): Promise<string> {
  const responses: Readonly<Record<string, object>> = {
    "/version": { gitVersion: "v1.34.4" },
    "/apis": { groups },
    "/api/v1/nodes": { items: extraItems?.nodes ?? [node] },
    "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes": {
      ports: [{ name: "https", port: 8443 }],
    },
    "/apis/storage.k8s.io/v1/storageclasses": { items: extraItems?.storageclasses ?? [defaultStorageClass] },
    "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews": { status: { allowed: true } },
  };
  const server = createServer(async (request, response) => {
    const url = new URL(request.url ?? "", "http://here");
    const { pathname, searchParams } = url;
    onRequest?.(pathname);
    const [, name = ""] = (searchParams.get("fieldSelector") ?? "").split("=");
    const uid = namespaces[name];
    const items =
      pathname === "/api/v1/namespaces" && name !== ""
        ? uid === undefined
          ? []
          : [{ metadata: { name, uid } }]
        : pathname.endsWith("/configmaps") && data !== undefined
          ? [{ metadata: { name: "stored-data" }, data }]
          : (extraItems?.[pathname.split("/").at(-1) ?? ""] ?? []);
    const stored = store?.respond(request.method ?? "GET", url, await readText(request));
    const [status, body] =
      stored ??
      (forbidden.includes(pathname) ? [403, { message: "forbidden" }] : [200, responses[pathname] ?? { items }]);
    response.writeHead(status, { "content-type": "application/json" });
    response.end(JSON.stringify(body));
  });
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  onTestFinished(() => new Promise<void>((done) => server.close(() => done())));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Writes a kubeconfig with one context. */
export async function writeKubeconfig(path: string, context: string, server: string): Promise<string> {
  const text = JSON.stringify({
    apiVersion: "v1",
    kind: "Config",
    clusters: [{ name: "it", cluster: { server, "insecure-skip-tls-verify": true } }],
    users: [{ name: "me", user: {} }],
    contexts: [{ name: context, context: { cluster: "it", user: "me" } }],
  });
  await writeFile(path, text);
  return path;
}

/** Starts a stub API server, and returns a client configuration for it. */
export async function connectToStub(cluster: StubCluster = {}): Promise<KubeConfig> {
  const config = new KubeConfig();
  config.loadFromClusterAndUser(
    { name: "it", server: await stubCluster(cluster), skipTLSVerify: true },
    { name: "me" },
  );
  return config;
}
