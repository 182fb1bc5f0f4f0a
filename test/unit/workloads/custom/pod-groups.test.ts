import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, type TestContext, test } from "vitest";
import type { Endpoint } from "../../../../schema/run/spec.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";
import { blocks, connect, role, trials } from "../../../../workloads/custom/connector.ts";
import { experimentWith, specOf } from "../../../support/pod-groups.ts";

/** Starts a server that answers every request with its own name and the requested path. */
async function serve({ onTestFinished }: TestContext, name: string): Promise<number> {
  const server = createServer(({ url }, response) =>
    response.end(JSON.stringify({ text: `${name} ${url}`, height: url?.length, leads: true })),
  );
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

/** Starts stubs for two members and two full nodes. The full nodes use a different port and different API paths. */
async function networkWith(context: TestContext) {
  const planned = specOf(
    experimentWith(
      {},
      {
        replicas: 2,
        ports: { rpc: await serve(context, "member") },
        groups: {
          full: {
            replicas: 2,
            ports: { admin: await serve(context, "admin"), rpc: await serve(context, "full") },
            chain: { block: { get: "/v2/{height}", hash: "json.text" }, final: { get: "/f", height: "json.height" } },
          },
        },
        role: { get: "/role", leader: "json.leads" },
        chain: {
          head: { get: "/head", height: "json.height" },
          block: { get: "/v1/{height}", hash: "json.text" },
          final: { get: "/final", height: "json.height" },
        },
        operations: {
          send: { to: "full", get: "/send", ok: "json.text == 'full /send'" },
          compact: { to: "full", port: "admin", get: "/", ok: "json.text == 'admin /'" },
          get: { get: "/kv/{key}", reads: "json.text" },
          cached: { to: "full", get: "/cache/{key}", reads: "json.text", mayBeStale: true },
        },
      },
    ),
  );
  const spec = {
    ...planned,
    endpoints: planned.endpoints.map((endpoint) => ({ ...endpoint, url: "http://127.0.0.1" })),
  };
  const [member, , full] = spec.endpoints as [Endpoint, Endpoint, Endpoint];
  return { spec, member, full };
}

test("sends each operation only to its target pod group, and reads a key from a pod with the read request of the pod's group", async (context) => {
  const { spec } = await networkWith(context);
  const connector = await connect(spec, { worker: 0 });
  context.onTestFinished(() => connector.close());
  const receiversOf = async (name: string) => {
    const receivers = new Set<number | undefined>();
    for (let sequence = 0; sequence < 8; sequence += 1) {
      const sent = { sequence, random: seededRandom(1, sequence), headers: {}, remainingMs: () => 5_000 };
      const outcome = await connector.operations[name]?.(sent);
      expect(outcome).toMatchObject({ ok: true });
      receivers.add(outcome?.endpoint);
    }
    return receivers;
  };
  expect(await receiversOf("send")).toEqual(new Set([2, 3]));
  expect(await receiversOf("compact")).toEqual(new Set([2, 3]));
  expect(await receiversOf("get")).toEqual(new Set([0, 1]));
  expect(await connector.readBackAt?.("k", 1)).toBe("member /kv/k");
  expect(await connector.readBackAt?.("k", 3)).toBe("full /cache/k");
});

test("reads blocks from a pod group with the requests configured for that group, or else with those of the members", async (context) => {
  const { spec, member, full } = await networkWith(context);
  const reader = blocks(spec.parameters);
  expect(await reader?.block(member, 7)).toMatchObject({ hash: "member /v1/7" });
  expect(await reader?.block(full, 7)).toMatchObject({ hash: "full /v2/7" });
  expect(await reader?.head(full)).toBe("/head".length);
  expect(await reader?.final?.(member)).toBe("/final".length);
  expect(await reader?.final?.(full)).toBe("/f".length);
});

test("never reports a pod of a group as the leader, even if it claims to be", async (context) => {
  const { spec, member, full } = await networkWith(context);
  expect(await role(full, [], spec.parameters)).toEqual({ pod: "member-full-0", ordinal: 2, role: "full" });
  expect(await role(member, [], spec.parameters)).toMatchObject({ role: "leader", leader: "member-0" });
});

test("`orrery doctor` sends an operation's trial request to the port of its target group", () => {
  const spec = specOf(experimentWith({}, { operations: { send: { to: "sentry", get: "/" }, get: { get: "/" } } }));
  expect(trials(spec.parameters).map(({ name, group, port }) => [name, group, port])).toEqual([
    ["send", "sentry", 81],
    ["get", undefined, 80],
  ]);
});
