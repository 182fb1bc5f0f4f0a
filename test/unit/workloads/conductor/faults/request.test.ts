import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { planRun } from "../../../../../components/workload/run-spec.ts";
import { parseExperiment } from "../../../../../schema/load.ts";
import {
  type Endpoint,
  type FaultEvidence,
  faultEvidenceSchema,
  runSpecSchema,
} from "../../../../../schema/run/spec.ts";
import { createAgentFaultInjector } from "../../../../../workloads/conductor/faults/agent-faults.ts";
import { sendRequest } from "../../../../../workloads/conductor/faults/request.ts";

type Respond = (response: ServerResponse, ordinal: number) => void;
const respondWith =
  (body: unknown, status = 200): Respond =>
  (response) =>
    response.writeHead(status).end(JSON.stringify(body));
const accepted = respondWith({ jsonrpc: "2.0", id: 1, result: { code: 0 } });
const vote = "post: /, json: {jsonrpc: '2.0', id: 1, method: vote, params: [10000000000000000001]}";

/** Starts three stub members, of which the last is the leader, and plans an experiment with one request action. */
async function setUp(request: string, respond: Respond, network = (_port: number) => "{system: kv}") {
  const received: { ordinal: number; path: string | undefined; body: string }[] = [];
  const listen = async (ordinal: number) => {
    const server = createServer(async (message, response) => {
      received.push({ ordinal, path: message.url, body: await text(message) });
      respond(response, ordinal);
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    onTestFinished(() => void server.close().closeAllConnections());
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    return { group: "member", ordinal, pod: `member-${ordinal}`, url };
  };
  const endpoints = await Promise.all([0, 1, 2].map(listen));
  const { experiment } = parseExperiment(
    `schema: orrery/v1
name: x
network: ${network(Number(new URL(endpoints[1]?.url ?? "").port))}
workload: {operations: {get: 1}, arrival: {rate: 10/s}, phases: {measure: 30s}}
actions: [{at: 5s, request: {${request}}}]`,
    "x.yaml",
  );
  const planned = planRun(experiment, "run", { namespace: "x", endpoints, podSelector: {}, conductorUrl: "http://c" });
  const spec = runSpecSchema.parse(JSON.parse(JSON.stringify(planned)));
  const [action] = spec.faults;
  if (action === undefined || !("request" in action)) throw new Error("no request was planned");
  const saved: { evidence: FaultEvidence; received: number }[] = [];
  const context = {
    spec,
    kubernetes: {} as never,
    hit: new Set<string>(),
    byAgent: createAgentFaultInjector({}, ""),
    now: Date.now,
    over: new AbortController().signal,
    role: async ({ pod, ordinal }: Endpoint) => ({ pod, ordinal, role: ordinal === 2 ? "leader" : "follower" }),
    save: async (evidence: FaultEvidence) =>
      void saved.push({ evidence: faultEvidenceSchema.parse(evidence), received: received.length }),
  };
  const send = async (earlier?: FaultEvidence) => {
    await sendRequest(action, { plannedAtMs: 0, latestAtMs: Date.now() + 60_000 }, context, earlier);
    return saved.at(-1)?.evidence ?? expect.fail("nothing was saved");
  };
  return { send, received, saved, context };
}

test("fails without sending a request if a custom network defines no ports", async () => {
  const { send, received, context } = await setUp(`target: {ordinals: [0]}, ${vote}`, accepted);
  context.spec.system = "custom";
  await expect(send()).rejects.toThrow("ports");
  expect(received).toEqual([]);
});

test("sends the request once to each target member, and records the responses as evidence", async () => {
  const { send, received, context } = await setUp(
    `target: {ordinals: [0, 2]}, ${vote}, ok: json.result.code == 0`,
    accepted,
  );
  const evidence = await send();
  const body = '{"jsonrpc":"2.0","id":1,"method":"vote","params":[10000000000000000001]}';
  expect(received.toSorted((a, b) => a.ordinal - b.ordinal)).toEqual(
    [0, 2].map((ordinal) => ({ ordinal, path: "/", body })),
  );
  const text = 'responded with status 200, {"jsonrpc":"2.0","id":1,"result":{"code":0}}';
  expect(evidence).toMatchObject({
    kind: "request",
    applied: true,
    members: [],
    answers: ["member-0", "member-2"].map((pod) => ({ pod, ok: true, text })),
  });
  expect(evidence.reason).toBeUndefined();
  expect(context.hit.size).toBe(0);
});

test.each([
  ["{role: leader}", [2]],
  ["{share: 1}", [0, 1, 2]],
])("sends the request to the members that the target %s selects", async (target, ordinals) => {
  const { send, received } = await setUp(`target: ${target}, ${vote}`, accepted);
  expect((await send()).applied).toBe(true);
  expect(received.map(({ ordinal }) => ordinal).sort()).toEqual(ordinals);
});

const rpcError = respondWith({ jsonrpc: "2.0", id: 1, error: { code: -32000, message: "not a validator" } });

test.each<[string, string, Respond, string]>([
  [
    "a false `ok` condition",
    ", ok: json.result.code == 1",
    accepted,
    '(json.result.code == 1 is false): status 200, {"jsonrpc"',
  ],
  ["an RPC error", "", rpcError, "not a validator"],
  ["an RPC error despite a true `ok` condition", ", ok: status == 200", rpcError, "not a validator"],
  ["a response that is not JSON-RPC", "", respondWith("welcome"), "0 of 1 JSON-RPC responses"],
  ["an error status", "", respondWith("busy", 503), 'status 503, "busy"'],
  ["a closed connection", "", (response) => response.destroy(), "did not respond: "],
])(
  "after %s, does not count the action as applied and does not resend the request",
  async (_, fields, respond, reason) => {
    const { send, received } = await setUp(`target: {ordinals: [1]}, ${vote}${fields}`, respond);
    const evidence = await send();
    expect(evidence).toMatchObject({ applied: false, reason: expect.stringContaining(reason) });
    expect(received).toHaveLength(1);
  },
);

test("does not count the action as applied if one of several members fails", async () => {
  const respond: Respond = (response, ordinal) => (ordinal === 1 ? rpcError : accepted)(response, ordinal);
  const evidence = await (await setUp(`target: {share: 1}, ${vote}`, respond)).send();
  expect(evidence).toMatchObject({ applied: false, reason: expect.stringMatching(/^member-1 responded with a fail/) });
  expect(evidence.answers?.map(({ ok }) => ok)).toEqual([true, false, true]);
});

test("does not count the action as applied if the request times out", async () => {
  const { send } = await setUp(`target: {ordinals: [1]}, ${vote}, timeout: 20ms`, () => undefined);
  expect(await send()).toMatchObject({ applied: false, reason: "member-1 did not respond within 20 ms" });
});

test("a conductor that restarts before the response does not send the request again", async () => {
  const { send, received, saved } = await setUp(`target: {ordinals: [1]}, ${vote}`, accepted);
  await send();
  const [before] = saved.splice(0);
  expect(before).toMatchObject({ received: 0, evidence: { applied: false, actedAtMs: expect.any(Number) } });
  expect(before?.evidence.reason).toContain("not sent again");
  await expect(send(before?.evidence)).rejects.toThrow("nothing was saved");
  expect(received).toHaveLength(1);
});

test("redacts header values and truncates long responses in the evidence", async () => {
  const { send } = await setUp(
    "target: {ordinals: [0]}, get: /, headers: {X-Admin: opensesame}",
    respondWith({ error: "opensesame is wrong", padding: "a".repeat(100_000) }, 403),
  );
  const stored = JSON.stringify(await send());
  expect(stored).toContain("[redacted] is wrong");
  expect(stored).not.toContain("opensesame");
  expect(stored.length).toBeLessThan(2_000);
});

const custom = (fields: string) =>
  `{system: custom, image: "example.org/a:1", operations: {get: {get: "/{key}", reads: body}}, ${fields}}`;

test("sends the request to the named port of a custom network", async () => {
  const network = (port: number) => custom(`ports: {http: 8080, admin: ${port}}`);
  const { send, received } = await setUp("target: {ordinals: [0]}, post: /vote, port: admin", accepted, network);
  expect((await send()).applied).toBe(true);
  expect(received).toEqual([{ ordinal: 1, path: "/vote", body: "" }]); // Stub member 1 listens on the admin port.
});

test("calls a function of a custom network's connector", async () => {
  const connector = "export const connect = ({ ordinal }) => ({ vote: () => ({ voter: ordinal }) });";
  const network = (port: number) => custom(`ports: {rpc: ${port}}, connector: "${connector}"`);
  const { send } = await setUp("target: {ordinals: [1, 2]}, call: vote, ok: json.voter == 1", accepted, network);
  expect((await send()).answers).toMatchObject([
    { ok: true, text: expect.stringContaining('{"voter":1}') },
    { ok: false },
  ]);
});
