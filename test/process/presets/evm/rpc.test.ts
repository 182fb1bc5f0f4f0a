import { once } from "node:events";
import { createServer, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import { NodeRpc } from "../../../../presets/evm/rpc.ts";

/** A stub node that responds to every batch immediately, unless the batch calls the method `held`. */
let server: Server;
let held: ServerResponse | undefined;
let rpc: NodeRpc;
let methods: string[];

beforeEach(async () => {
  held = undefined;
  methods = [];
  server = createServer(async (request, response) => {
    const [call] = JSON.parse(Buffer.concat(await request.toArray()).toString());
    methods.push(call.method);
    if (call.method === "held") held = response;
    else response.end(JSON.stringify([{ id: call.id, result: "soon" }]));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  rpc = new NodeRpc({ group: "node", ordinal: 0, pod: "quorum-0", url });
});

afterEach(async () => {
  await rpc.close();
  server.closeAllConnections();
  server.close();
});

const minuteMs = 60_000;

/** Sends the `held` call and waits until the server has it, so that later calls go into separate batches. */
async function hold(limitMs: number, patienceMs: number): Promise<{ readonly answer: Promise<unknown> }> {
  const answer = rpc.call("held", [], limitMs, patienceMs);
  answer.catch(() => undefined); // The test checks the result later.
  while (held === undefined) await sleep(5);
  return { answer };
}

test("keeps waiting for a slow call past the inactivity timeout as long as the node responds to other calls", async () => {
  const limitMs = 3_000; // The other calls finish within this limit even on a busy machine.
  const { answer } = await hold(limitMs, minuteMs);
  for (const endMs = performance.now() + 1.5 * limitMs; performance.now() < endMs; await sleep(50)) {
    expect(await rpc.call("other", [], minuteMs)).toBe("soon");
  }
  held?.end(JSON.stringify([{ id: 1, result: "late" }]));
  expect(await answer).toBe("late");
});

test("fails a call at the inactivity timeout if the node responds to no calls, even if the total timeout is longer", async () => {
  await expect(rpc.call("held", [], 100, minuteMs)).rejects.toMatchObject({ timedOut: true, sent: true });
});

test("times out when the total timeout expires", async () => {
  const { answer } = await hold(minuteMs, 500);
  await expect(answer).rejects.toMatchObject({ timedOut: true });
});

test("a node that has dropped a connection is probed with a JSON-RPC call", async () => {
  await hold(minuteMs, minuteMs);
  server.closeAllConnections();
  await expect.poll(() => methods, { timeout: 10_000 }).toContain("eth_chainId");
});
