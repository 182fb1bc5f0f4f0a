import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { ConductorClient } from "../../../../workloads/core/conductor-client.ts";

test("measures the clock offset even if one request to the conductor fails", async () => {
  let requestCount = 0;
  const server = createServer((request, response) => {
    requestCount += 1;
    const now = Date.now();
    if (requestCount === 3) request.socket.destroy();
    else response.end(JSON.stringify({ receivedAtMs: now, sentAtMs: now }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = new ConductorClient({ url, run: "run", token: "token", worker: 0 });
  try {
    const { roundTripMs } = await client.clockOffset(AbortSignal.timeout(30_000));
    expect(roundTripMs).toBeGreaterThanOrEqual(0);
    expect(requestCount).toBe(13);
  } finally {
    await client.close();
    server.close();
  }
});

test.each([
  ["continues after twelve slow exchanges while there is time", 60_000, true],
  ["ends after twelve slow exchanges if no time is left", 0, false],
])("measuring the clock offset %s", async (_, untilMs, isPrecise) => {
  let requestCount = 0;
  const server = createServer((_request, response) => {
    requestCount += 1;
    // The 15th reply attributes all the time to the conductor, so its round trip is zero on any machine.
    const reply = { receivedAtMs: requestCount === 15 ? -60_000 : 1_010, sentAtMs: 1_000 };
    response.end(JSON.stringify(reply));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = new ConductorClient({ url, run: "run", token: "token", worker: 0 });
  onTestFinished(() => client.close());
  const { roundTripMs } = await client.clockOffset(AbortSignal.timeout(30_000), untilMs);
  expect([roundTripMs === 0, requestCount]).toEqual([isPrecise, isPrecise ? 15 : 12]);
});
