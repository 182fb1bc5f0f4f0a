import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { type Handler, network, write } from "../../../support/stubs/stub-custom-network.ts";

/** Returns a handler that acts like a blockchain: it responds to a write after a delay and rejects duplicates. */
function chain(delayMs: () => number): Handler {
  const cache = new Set<string>();
  return async (body, response) => {
    if (cache.has(body)) return response.end('{"jsonrpc":"2.0","id":1,"error":{"message":"already in cache"}}');
    cache.add(body);
    await sleep(delayMs());
    return response.end('{"jsonrpc":"2.0","id":1,"result":{}}');
  };
}

/** Sends enough writes for the connector to learn that they are normally fast. */
async function warmUp(send: () => Promise<unknown>): Promise<void> {
  for (let count = 0; count < 12; count += 1) await send().then(() => sleep(110));
}

describe.concurrent("slow requests", () => {
  test("does not resend a slow write unless earlier writes have shown that the operation is normally fast", async (context) => {
    const { send, received } = await network(
      context,
      write,
      chain(() => 1_400),
    );
    expect(await send()).toMatchObject({ ok: true, attempts: 1, write: { lingering: false } });
    expect(received).toHaveLength(1);
  });

  test("an unusually slow write succeeds even though its resent copies are rejected as duplicates", async (context) => {
    let delayMs = 0;
    const { send } = await network(
      context,
      write,
      chain(() => delayMs),
    );
    await warmUp(send);
    delayMs = 2_000;
    expect(await send()).toMatchObject({ ok: true, attempts: 3, write: { lingering: true } });
  });

  test.for([
    ["", { ok: true, attempts: 2, write: { lingering: true } }],
    ["resendAfter: never", { ok: false, code: "timeout", attempts: 1 }],
  ] as const)(
    "resends a normally fast write if a member hangs, unless resendAfter is `never` (setting: %j)",
    async ([field, outcome], context) => {
      let hangs = 0;
      const { send } = await network(context, `${write}, ${field}`, (_, response) => hangs-- > 0 || response.end());
      await warmUp(send);
      hangs = 1;
      expect(await send(3_000)).toMatchObject(outcome);
    },
  );

  test("with resendAfter set to a duration, sends the request once to each member and reports a timeout if none responds", async (context) => {
    const { send, received } = await network(context, "post: /tx, resendAfter: 50ms", () => undefined);
    expect(await send(900)).toMatchObject({ ok: false, code: "timeout", attempts: 3 });
    expect(received).toHaveLength(3);
  });
});
