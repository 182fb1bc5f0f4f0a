import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { describe, expect, onTestFinished, test } from "vitest";
import type { Endpoint } from "../../../../schema/run/spec.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";
import { connect, role } from "../../../../workloads/custom/connector.ts";
import { custom, endpointAt, specOf, withChain } from "../../../support/chains/custom-chain.ts";

const patiently = { timeout: 10_000 };

/** Starts a member that supports only POST. It stops listening when it receives a request for `/last`. */
async function startMember(ordinal: number) {
  const requests: string[] = [];
  const server = createServer(({ method, url }, response) => {
    requests.push(`${method} ${url}`);
    if (url === "/last") server.close();
    response.writeHead(method === "POST" ? 200 : 501, { connection: "close" }).end("1");
  });
  const listen = (port: number) => once(server.listen(port, "127.0.0.1"), "listening");
  const stop = () => server.close().closeAllConnections();
  await listen(0);
  onTestFinished(stop);
  const { port } = server.address() as AddressInfo;
  return { endpoint: endpointAt(`http://127.0.0.1:${port}`, ordinal), requests, stop, restart: () => listen(port) };
}

async function senderTo(members: readonly { readonly endpoint: Endpoint }[], network: object) {
  const endpoints = members.map(({ endpoint }) => endpoint);
  const connector = await connect(specOf(network, {}, endpoints), { worker: 0 });
  onTestFinished(() => connector.close());
  const context = { sequence: 1, random: seededRandom(1, 1), headers: {}, remainingMs: () => 5_000 };
  return async (changes = {}) => await connector.operations.send?.({ ...context, ...changes });
}

describe("a connector that connects during each call", () => {
  const calling = (body: string) =>
    custom({
      operations: { send: { call: "send" } },
      connector: `export const connect = ({ host, port }) => {
        const post = async (path) => (await fetch("http://" + host + ":" + port + path, { method: "POST" })).text();
        return { send: async ({ value }) => { ${body} } };
      };`,
    });

  /** Sends six calls, and returns the sorted ordinals of the members that served them. */
  async function servers(send: Awaited<ReturnType<typeof senderTo>>): Promise<string> {
    const outcomes = await Promise.all(Array.from({ length: 6 }, () => send()));
    const ordinals = outcomes.map((outcome) => (outcome?.ok ? outcome.endpoint : "failed"));
    return ordinals.sort().join(" ");
  }

  test("calls the other members evenly while one refuses connections, unless a call targets that member", async () => {
    const members = await Promise.all([startMember(0), startMember(1), startMember(2)]);
    const send = await senderTo(members, calling(`await post("/send");`));
    members[1].stop();
    await expect.poll(() => servers(send), patiently).toBe("0 0 0 2 2 2");
    expect(await send({ endpoint: 1 })).toMatchObject({ ok: false, endpoint: 1 });
    await members[1].restart();
    await expect.poll(() => servers(send), patiently).toBe("0 0 1 1 2 2");
  });

  test("does not repeat a call whose second request was refused", async () => {
    const members = await Promise.all([0, 1].map(startMember));
    const send = await senderTo(members, calling(`await post("/last"); await post("/receipt");`));
    expect(await send()).toMatchObject({ ok: false, attempts: 1 });
    expect(members.flatMap(({ requests }) => requests)).toEqual(["POST /last"]);
  });
});

describe("a chain without `ready` receives only requests that the experiment describes", () => {
  const network = withChain({ head: { post: "/head", height: "body" } }, { operations: { send: { post: "/send" } } });

  test("when a fault watches whether a member runs", async () => {
    const { endpoint, requests } = await startMember(0);
    expect(await role(endpoint, [], specOf(network).parameters)).toMatchObject({ role: "member" });
    expect(requests).toEqual(["POST /head"]);
  });

  test("when the load waits for a member to restart", async () => {
    const member = await startMember(0);
    const send = await senderTo([member], network);
    member.stop();
    expect(await send({ endpoint: 0 })).toMatchObject({ ok: false });
    await member.restart();
    await expect.poll(() => member.requests[0], patiently).toBe("POST /head");
    expect(await send()).toMatchObject({ ok: true });
  });
});

describe("a member that refuses `GET /` is used again after its restart", () => {
  const send = { post: "/send" };
  test.each([
    ["at once, if the experiment has no read", { send }, ["GET /"]],
    [
      "once it answers a read",
      { send, read: { post: "/read/{key}", reads: "body" } },
      ["GET /", "POST /read/w0-unwritten"],
    ],
  ])("%s", async (_, operations, probes) => {
    const member = await startMember(0);
    const sendOnce = await senderTo([member], custom({ operations, chain: undefined }));
    member.stop();
    expect(await sendOnce({ endpoint: 0 })).toMatchObject({ ok: false });
    await member.restart();
    expect(await sendOnce()).toMatchObject({ ok: true });
    expect(member.requests).toEqual([...probes, "POST /send"]);
  });
});
