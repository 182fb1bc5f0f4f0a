import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { onTestFinished } from "vitest";

const node = {
  metadata: { name: "one" },
  status: {
    allocatable: { cpu: "64", memory: "256Gi", pods: "110" },
    conditions: [{ type: "Ready", status: "True" }],
  },
};
const standard = {
  metadata: { name: "standard", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
};
const groups = ["apps", "batch", "networking.k8s.io", "policy", "rbac.authorization.k8s.io"].map((name) => ({
  name,
  versions: [{ groupVersion: `${name}/v1`, version: "v1" }],
}));

/** Objects of a stub beside a node with room for everything. */
export interface StubCluster {
  /** Uids of namespaces by their names. */
  readonly namespaces?: Readonly<Record<string, string>>;
  /** The ConfigMap of each namespace that describes its data. */
  readonly data?: Readonly<Record<string, string>>;
  /** Objects of all namespaces by their kind: `pods`, `events`. */
  readonly items?: Readonly<Record<string, readonly object[]>>;
  /** Called before each answer. */
  readonly onRequest?: (path: string) => void;
}

/** An API server that answers what a deployment asks before anything is changed. Ends with the test. */
export async function stubCluster({
  namespaces = {},
  data,
  items: more,
  onRequest,
}: StubCluster = {}): Promise<string> {
  const answers: Readonly<Record<string, object>> = {
    "/version": { gitVersion: "v1.34.4" },
    "/apis": { groups },
    "/api/v1/nodes": { items: more?.nodes ?? [node] },
    "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes": {
      ports: [{ name: "https", port: 8443 }],
    },
    "/apis/storage.k8s.io/v1/storageclasses": { items: more?.storageclasses ?? [standard] },
    "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews": { status: { allowed: true } },
  };
  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://here");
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
          : (more?.[pathname.split("/").at(-1) ?? ""] ?? []);
    response.writeHead(200, { "content-type": "application/json" });
    response.end(JSON.stringify(answers[pathname] ?? { items }));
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
