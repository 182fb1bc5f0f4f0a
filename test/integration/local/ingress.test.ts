import { once } from "node:events";
import { request as plainRequest } from "node:http";
import { request as secureRequest } from "node:https";
import { NetworkingV1Api } from "@kubernetes/client-node";
import { beforeAll, describe, expect, test } from "vitest";
import { buildImages } from "../../../images/build.ts";
import { importImages } from "../../../local/cluster/index.ts";
import { ensureIngress } from "../../../targets/ingress.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { imageTools, resolveTools } from "../../../toolchain/toolchain.ts";
import { cluster as shared } from "../../support/cluster.ts";
import { create, restrictedNamespace, scriptPodSpec, startCluster, type TestCluster, until } from "./support.ts";

interface HttpResult {
  readonly status: number;
  readonly text: string;
  readonly location: string | undefined;
}

const namespace = "ingress-test";
const metadata = (name: string) => ({ name, namespace });

/** A server that responds with its name and the requested path and host, and echoes data after an upgrade. */
const webScript = `
  const server = require("node:http").createServer((request, answer) =>
    answer.end([process.env.HOSTNAME.split("-")[0], request.url, request.headers.host].join(" ")));
  server.on("upgrade", (request, socket) => {
    socket.write("HTTP/1.1 101 Switching Protocols\\r\\nConnection: Upgrade\\r\\nUpgrade: echo\\r\\n\\r\\n");
    socket.pipe(socket);
  });
  server.listen(8080);
`;

describe.skipIf(!shared.available)("Ingress objects on the local cluster", () => {
  let cluster: TestCluster;
  let ingresses: NetworkingV1Api;

  /** Sends a request to the node's address, as a browser would if the URL's host resolved to that address. */
  async function get(url: string): Promise<HttpResult> {
    const { protocol, hostname, pathname } = new URL(url);
    const request = protocol === "https:" ? secureRequest : plainRequest;
    const sent = request({
      host: cluster.nodeAddress,
      path: pathname,
      headers: { host: hostname },
      servername: hostname,
      rejectUnauthorized: false,
      agent: false,
      timeout: 5_000,
    }).end();
    const [response] = await once(sent, "response");
    let text = "";
    for await (const part of response) text += part;
    return { status: response.statusCode, text, location: response.headers.location };
  }

  const waitForResponse = (url: string, expected: Partial<HttpResult>) =>
    until(`${url} answers ${JSON.stringify(expected)}`, async () => {
      const result = await get(url).catch(() => undefined);
      return (
        result !== undefined &&
        Object.entries(expected).every(([key, value]) => result[key as keyof HttpResult] === value)
      );
    });

  async function web(name: string): Promise<void> {
    await create(cluster, {
      apiVersion: "v1",
      kind: "Service",
      metadata: metadata(name),
      spec: { selector: { app: name }, ports: [{ name: "http", port: 80, targetPort: 8080 }] },
    });
    await create(cluster, {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: metadata(name),
      spec: {
        selector: { matchLabels: { app: name } },
        template: {
          metadata: { labels: { app: name } },
          spec: { ...scriptPodSpec(cluster.image, { script: webScript }), restartPolicy: "Always" },
        },
      },
    });
  }

  async function ingress(name: string, spec: object): Promise<void> {
    await create(cluster, { apiVersion: "networking.k8s.io/v1", kind: "Ingress", metadata: metadata(name), spec });
  }

  const path = (prefix: string, service: string) => ({
    path: prefix,
    pathType: "Prefix",
    backend: { service: { name: service, port: { name: "http" } } },
  });

  beforeAll(async () => {
    cluster = await startCluster(OrreryHome.fromEnvironment({ ...process.env, ...shared.environment() }));
    ingresses = cluster.config.makeApiClient(NetworkingV1Api);
    const tools = await resolveTools(cluster.home, [...imageTools, "traefik"]);
    const images = await buildImages(cluster.home, tools, ["ingress"]);
    await importImages(cluster.home, images);
    await ensureIngress(cluster.config, { image: images[0]?.reference ?? "" }, {});
    await restrictedNamespace(cluster, namespace);
    await web("front");
    await web("api");
  });

  test("routes requests to Services by host and path, and sets the node's address in the Ingress status", async () => {
    await ingress("shop", {
      ingressClassName: "caddy",
      rules: [{ host: "shop.test", http: { paths: [path("/", "front"), path("/api", "api")] } }],
    });
    await waitForResponse("http://shop.test/", { status: 200, text: "front / shop.test" });
    await waitForResponse("http://shop.test/api/v1", { status: 200, text: "api /api/v1 shop.test" });
    await waitForResponse("http://shop.test/apish", { status: 200, text: "front /apish shop.test" });
    expect((await get("http://other.test/")).status).toBe(404);
    await until("the status holds the node's address", async () => {
      const { status } = await ingresses.readNamespacedIngress({ name: "shop", namespace });
      return status?.loadBalancer?.ingress?.[0]?.ip === cluster.nodeAddress;
    });
  });

  test("proxies an upgraded connection in both directions", async () => {
    const headers = { host: "shop.test", connection: "Upgrade", upgrade: "echo" };
    const sent = plainRequest({ host: cluster.nodeAddress, headers, agent: false }).end();
    const [, socket] = await once(sent, "upgrade");
    socket.write("there and back");
    const [echoed] = await once(socket, "data");
    expect(String(echoed)).toBe("there and back");
    socket.destroy();
  });

  test("serves a TLS host over HTTPS, and redirects HTTP requests to HTTPS", async () => {
    await ingress("secure", {
      tls: [{ hosts: ["secure.test"] }],
      rules: [{ host: "secure.test", http: { paths: [path("/", "front")] } }],
    });
    await waitForResponse("https://secure.test/x", { status: 200, text: "front /x secure.test" });
    expect(await get("http://secure.test/x")).toMatchObject({ status: 308, location: "https://secure.test/x" });
  });

  test("returns 503 for a missing Service without affecting other hosts", async () => {
    await ingress("broken", { rules: [{ host: "broken.test", http: { paths: [path("/", "nobody")] } }] });
    await waitForResponse("http://broken.test/", { status: 503 });
    expect((await get("http://shop.test/")).status).toBe(200);
  });

  test("ignores an Ingress of another class, and stops serving a deleted Ingress", async () => {
    await ingress("foreign", {
      ingressClassName: "nginx",
      rules: [{ host: "foreign.test", http: { paths: [path("/", "front")] } }],
    });
    await ingresses.deleteNamespacedIngress({ name: "shop", namespace });
    await waitForResponse("http://shop.test/", { status: 404 });
    expect((await get("http://foreign.test/")).status).toBe(404);
    const { status } = await ingresses.readNamespacedIngress({ name: "foreign", namespace });
    expect(status?.loadBalancer?.ingress).toBeUndefined();
  });
});
