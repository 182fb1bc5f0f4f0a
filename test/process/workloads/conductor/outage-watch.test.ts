import { createSocket } from "node:dgram";
import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import type { ClusterOutage } from "../../../../schema/results/cluster-outages.ts";
import { Kubernetes } from "../../../../workloads/conductor/kubernetes.ts";
import { OutageWatch, resolveName } from "../../../../workloads/conductor/outage-watch.ts";

/** The response codes of DNS. A success without records is the answer of an IPv6 cluster. */
const dnsCodes = { success: 0, serverFailure: 2 };
type Reply = number | "none";

/** Watches a DNS server and an API server that send the given replies in turn, and then repeat the last one. */
async function startWatch(dnsReplies: Reply[], apiReplies: Reply[]) {
  const next = (replies: Reply[]): Reply => (replies.length > 1 ? replies.shift() : replies[0]) ?? "none";
  const dns = createSocket("udp4").bind(0, "127.0.0.1");
  dns.on("message", (query, { port, address }) => {
    const reply = next(dnsReplies);
    if (reply === "none") return;
    query.writeUInt16BE(0x8180 + reply, 2);
    dns.send(query, port, address);
  });
  const api = createServer((_, response) => {
    const reply = next(apiReplies);
    if (reply !== "none") response.writeHead(reply).end("etcd is down");
  }).listen(0, "127.0.0.1");
  await Promise.all([once(dns, "listening"), once(api, "listening")]);
  const url = `http://127.0.0.1:${(api.address() as AddressInfo).port}`;
  const kubernetes = new Kubernetes({ url, tokenFile: "/dev/null" });
  onTestFinished(async () => {
    await kubernetes.close();
    dns.close();
    api.close();
  });
  const probeDns = (signal: AbortSignal) => {
    const resolver = new Resolver({ tries: 1 });
    resolver.setServers([`127.0.0.1:${dns.address().port}`]);
    return resolveName(resolver, "conductor.test", signal);
  };
  const outages: ClusterOutage[] = [];
  const watch = new OutageWatch(outages, {
    probes: { dns: probeDns, "api-server": (signal) => kubernetes.probe("test", signal) },
    now: Date.now,
    save: async () => undefined,
  });
  const replied = () => expect.poll(() => dnsReplies.length + apiReplies.length, { timeout: 30_000 }).toBe(2);
  return { watch, replied };
}

const { success, serverFailure } = dnsCodes;

test("services that stop responding have an outage each, although the run ends during it", async () => {
  const { watch, replied } = await startWatch([success, "none"], [404, "none"]);
  await replied();
  expect(await watch.end()).toMatchObject([
    { service: "dns", problem: "no response within 1 s" },
    { service: "api-server", problem: "no response within 2 s" },
  ]);
});

test("server errors are an outage, and two that follow each other closely are one", async () => {
  const twice = [success, serverFailure, serverFailure];
  const { watch, replied } = await startWatch([...twice, ...twice, success], [404, 500, 500, 404]);
  await replied();
  expect(await watch.end()).toMatchObject([
    { service: "dns", problem: expect.stringContaining("ESERVFAIL") },
    { service: "api-server", problem: expect.stringContaining("500 for a probe: etcd is down") },
  ]);
});

test("a single failure is no outage, and neither is a probe that has never worked", async () => {
  const { watch, replied } = await startWatch([success, serverFailure, success, serverFailure, success], [500]);
  await replied();
  expect(await watch.end()).toEqual([]);
});
