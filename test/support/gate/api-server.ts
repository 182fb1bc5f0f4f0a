/** Serves the simulated cluster to Orrery's own Kubernetes clients. */

import type { IncomingMessage, RequestListener } from "node:http";
import { text } from "node:stream/consumers";
import { ApiError, type SimulatedCluster } from "./cluster.ts";
import { applyJsonPatch, type Json, merged } from "./managed-object.ts";

const kindsByApi: Readonly<Record<string, string>> = {
  v1: "Namespace Node Pod Event Service ServiceAccount ConfigMap Secret PersistentVolume PersistentVolumeClaim ResourceQuota LimitRange",
  "apps/v1": "StatefulSet Deployment DaemonSet ReplicaSet ControllerRevision",
  "batch/v1": "Job",
  "policy/v1": "PodDisruptionBudget",
  "coordination.k8s.io/v1": "Lease",
  "discovery.k8s.io/v1": "EndpointSlice",
  "networking.k8s.io/v1": "NetworkPolicy Ingress IngressClass",
  "storage.k8s.io/v1": "StorageClass CSINode CSIDriver",
  "rbac.authorization.k8s.io/v1": "Role RoleBinding ClusterRole ClusterRoleBinding",
  "authorization.k8s.io/v1": "SelfSubjectAccessReview",
};
const pluralOf = (kind: string) => `${kind.toLowerCase().replace(/y$/, "ie").replace(/s$/, "se")}s`;
const route = /^\/(?:api\/(v1)|apis\/([^/]+\/[^/]+))(?:\/namespaces\/([^/]+)(?=\/))?(?:\/([^/]+))?(?:\/([^/]+))?$/;

export class StubApiServer {
  /** Requests with another token come from the program of a killed update. They get no response, so that it stops. */
  token = "";
  /** The requests that this stub cannot answer. They would make the test meaningless, so it fails. */
  readonly unsupported: string[] = [];
  readonly #cluster: SimulatedCluster;

  constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster;
  }

  readonly listener: RequestListener = async (request, response) => {
    if (request.headers.authorization !== `Bearer ${this.token}`) return;
    const send = (code: number, body: Json) =>
      response.writeHead(code, { "content-type": "application/json" }).end(JSON.stringify(body));
    try {
      send(200, this.#answer(request, JSON.parse((await text(request)) || "null")));
    } catch (error) {
      if (!(error instanceof ApiError)) this.unsupported.push(`${request.method} ${request.url}: ${error}`);
      const { code = 400, message } = Object(error);
      send(Number(code) || 400, { kind: "Status", code, message });
    }
  };

  #answer({ method, url = "", headers }: IncomingMessage, body: Json): Json {
    const cluster = this.#cluster;
    const { pathname, searchParams: query } = new URL(url, "http://127.0.0.1");
    if (pathname.startsWith("/version")) return { major: "1", minor: "34", gitVersion: "v1.34.0" };
    const [, core, group, namespace, plural, name] = route.exec(pathname) ?? [];
    const apiVersion = core ?? group ?? "";
    const kinds = kindsByApi[apiVersion]?.split(" ");
    if (kinds !== undefined && plural === undefined)
      return { resources: kinds.map((kind) => ({ kind, name: pluralOf(kind), namespaced: kind !== "Namespace" })) };
    const kind = kinds?.find((one) => pluralOf(one) === plural);
    if (kind === undefined) throw new Error("unknown path");
    if (kind === "SelfSubjectAccessReview") return { ...body, status: { allowed: true } };

    const manager = query.get("fieldManager") ?? "node-fetch";
    const address = { apiVersion, kind, metadata: { name: name ?? body?.metadata?.name, namespace } };
    if (name === undefined && method !== "POST") {
      const items = cluster.list(kind, namespace).filter((item) => isSelected(item, query));
      if (method === "DELETE") for (const item of items) cluster.delete(item);
      return { apiVersion, kind: `${kind}List`, metadata: {}, items };
    }
    const live = cluster.get(address);
    const type = headers["content-type"] ?? "";
    if (method === "POST" && live !== undefined) throw new ApiError(409, `${kind} already exists`);
    const put = (object: Json) => (query.has("dryRun") ? object : cluster.put(manager, object));
    if (method === "POST") return put(merged(body, JSON.parse(JSON.stringify(address)), false));
    if (type.includes("apply-patch"))
      return query.has("dryRun") ? body : cluster.apply(manager, body, query.get("force") === "true");
    if (live === undefined) throw new ApiError(404, `${plural} "${name}" not found`);
    if (method === "DELETE") cluster.delete(live);
    if (method === "GET" || method === "DELETE") return live;
    if (method === "PUT") return put(body);
    if (!Array.isArray(body)) return put(merged(live, body, type.includes("strategic")));
    applyJsonPatch(live, body);
    return put(live);
  }
}

function isSelected(item: Json, query: URLSearchParams): boolean {
  const matches = (parameter: string, find: (key: string) => unknown) =>
    (query.get(parameter)?.match(/(?:[^,(]|\([^)]*\))+/g) ?? []).every((term) => {
      const [, not, key = "", operator, values = ""] =
        /^(!?)([^!= ]+) ?(!=|==?|in|notin)? ?\(?([^)]*)/.exec(term) ?? [];
      const value = find(key);
      const isMatch = operator === undefined ? value !== undefined : values.split(/, ?/).includes(String(value));
      return isMatch !== (not === "!" || operator === "!=" || operator === "notin");
    });
  return (
    matches("labelSelector", (label) => item.metadata.labels?.[label]) &&
    matches("fieldSelector", (path) => path.split(".").reduce((node, step) => node?.[step], item))
  );
}
