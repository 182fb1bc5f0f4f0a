/**
 * A read-only substitute for the API server, from which Helm's `lookup` reads the objects of the deployed release. A
 * chart then keeps its generated values as it does in `helm upgrade`, even in a preview without a cluster.
 */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { type ChartObject, deployedKinds } from "../../schema/charts/objects.ts";
import { tools } from "../versions.ts";

const kinds = Object.entries(deployedKinds).map(([kind, { apiVersion, resource }]) => ({ kind, apiVersion, resource }));

function respond(path: string, objects: readonly ChartObject[]): object | undefined {
  const [major, minor] = tools.kubernetes.version.split(".");
  if (path === "/version") return { major, minor, gitVersion: `v${tools.kubernetes.version}` };
  if (path === "/api") return { kind: "APIVersions", versions: ["v1"] };
  if (path === "/apis") {
    const groups = [...new Set(kinds.map(({ apiVersion }) => apiVersion))].flatMap((groupVersion) => {
      const [name, version] = groupVersion.split("/");
      const preferredVersion = { groupVersion, version };
      return version === undefined ? [] : { name, versions: [preferredVersion], preferredVersion };
    });
    return { kind: "APIGroupList", groups };
  }
  const [, groupVersion, namespace, resource, name] =
    /^\/apis?\/((?:[^/]+\/)?v\d\w*)(?:\/namespaces\/([^/]+))?(?:\/([^/]+))?(?:\/([^/]+))?$/.exec(path) ?? [];
  const served = kinds.filter(({ apiVersion }) => apiVersion === groupVersion);
  if (resource === undefined) {
    const resources = served.map((one) => ({
      name: one.resource,
      kind: one.kind,
      namespaced: true,
      verbs: ["get", "list"],
    }));
    return groupVersion === undefined ? undefined : { kind: "APIResourceList", groupVersion, resources };
  }
  const { kind } = served.find((one) => one.resource === resource) ?? {};
  const items = objects.filter(
    (one) => one.kind === kind && one.metadata.namespace === (namespace ?? one.metadata.namespace),
  );
  if (name === undefined) return { apiVersion: groupVersion, kind: `${kind}List`, items };
  return items.find(({ metadata }) => metadata.name === name);
}

/** Serves objects on loopback while `use` runs. Only a client with the kubeconfig knows the path under which they are. */
export async function withLookupServer<Result>(
  objects: readonly ChartObject[],
  use: (kubeconfig: string) => Promise<Result>,
): Promise<Result> {
  const prefix = `/${randomUUID()}`;
  const server = createServer((request, response) => {
    const { pathname } = new URL(request.url ?? "", "http://localhost");
    const found = pathname.startsWith(prefix) ? respond(pathname.slice(prefix.length), objects) : undefined;
    response.writeHead(found === undefined ? 404 : 200, { "content-type": "application/json" });
    response.end(
      JSON.stringify(found ?? { apiVersion: "v1", kind: "Status", status: "Failure", reason: "NotFound", code: 404 }),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const cluster = { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}${prefix}` };
  const name = "deployed-release";
  const contexts = [{ name, context: { cluster: name } }];
  try {
    return await use(
      JSON.stringify({ kind: "Config", clusters: [{ name, cluster }], contexts, "current-context": name }),
    );
  } finally {
    server.close().closeAllConnections();
  }
}
