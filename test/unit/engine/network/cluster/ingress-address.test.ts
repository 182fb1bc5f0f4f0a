import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { KubeConfig } from "@kubernetes/client-node";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ingressAddress } from "../../../../../engine/network/cluster/ingress-address.ts";
import { formatRoute, readIngressRoutes } from "../../../../../engine/network/cluster/ingress-routes.ts";
import { waitForControllerAddress } from "../../../../../targets/ingress-url.ts";

/** This server acts both as the API server that lists Ingress objects and as the backend of the Ingress. */
let server: Server;
let port: number;
const config = new KubeConfig();
let items: readonly object[] = [];

beforeAll(async () => {
  server = createServer((request, response) => {
    if (request.url?.startsWith("/apis/networking.k8s.io/v1/") !== true) {
      response.end("the page");
      return;
    }
    if (request.url.includes("/namespaces/ns/"))
      expect(new URL(request.url, "http://api").searchParams.get("fieldSelector")).toBe("metadata.name=web");
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify({ apiVersion: "networking.k8s.io/v1", kind: "IngressList", metadata: {}, items }));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  ({ port } = server.address() as AddressInfo);
  config.loadFromOptions({
    clusters: [{ name: "c", server: `http://127.0.0.1:${port}`, skipTLSVerify: true }],
    users: [{ name: "u" }],
    contexts: [{ name: "x", cluster: "c", user: "u" }],
    currentContext: "x",
  });
});
afterAll(() => server.close());

const ingress = (host: string | undefined, addresses: readonly object[]) => ({
  metadata: { name: "web", namespace: "ns" },
  spec: { rules: [host === undefined ? {} : { host }] },
  status: { loadBalancer: { ingress: addresses } },
});

test.each([
  ["the Ingress does not exist", () => []],
  ["no controller assigned an address to the Ingress", () => [ingress(undefined, [])]],
  ["the address of the Ingress does not respond", () => [ingress(undefined, [{ ip: "127.0.0.1:9" }])]],
  ["the host of the Ingress does not resolve", () => [ingress("nowhere.invalid", [{ ip: `127.0.0.1:${port}` }])]],
  [
    "an Ingress in another namespace has no host either",
    () => [
      ingress(undefined, [{ ip: `127.0.0.1:${port}` }]),
      { ...ingress(undefined, []), metadata: { namespace: "other" } },
    ],
  ],
])("ingressAddress returns undefined if %s", async (_, ingresses) => {
  items = ingresses();
  expect(await ingressAddress(config, "ns", "web")).toBeUndefined();
});

test.each([
  ["the load balancer's IP address", undefined, () => [{ ip: `127.0.0.1:${port}` }]],
  ["the load balancer's hostname", undefined, () => [{ hostname: `localhost:${port}` }]],
])("ingressAddress returns %s if a server responds at that address", async (_, host, addresses) => {
  items = [ingress(host, addresses())];
  expect(await ingressAddress(config, "ns", "web")).toMatch(
    new RegExp(`^http://(127\\.0\\.0\\.1|localhost):${port}/$`),
  );
});

test.each([
  [undefined, "192.0.2.1", ["Ingress web: http://192.0.2.1/"]],
  [
    "a.test",
    "192.0.2.1",
    ["Ingress web: http://a.test/ at 192.0.2.1; without DNS: curl --connect-to ::192.0.2.1: http://a.test/"],
  ],
  ["a.test", undefined, ["Ingress web: http://a.test/; no ingress controller has given it an address yet"]],
  ["a.copy.invalid", "192.0.2.1", []],
])("an Ingress with the host %s and the address %s is shown as %j", async (host, ip, lines) => {
  items = [ingress(host, ip === undefined ? [] : [{ ip }])];
  expect((await readIngressRoutes(config, "other")).map(formatRoute)).toEqual(lines);
  expect(await waitForControllerAddress(config, "other", 0)).toBe(ip);
});
