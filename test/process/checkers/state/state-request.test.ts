import { describe, expect, type TestContext, test, vi } from "vitest";
import { checkServer } from "../../../../workloads/custom/conformance.ts";
import { checkState, disconnect, loopbackSpec, rpcMember } from "../../../support/chains/rpc-network.ts";

interface Query {
  readonly member: number;
  readonly height: number;
  readonly head: number;
}

const resultsAt = (height: number, result: object = {}) => ({
  app_hash: `state ${height}`,
  txs_results: [{ code: 0, data: null, gas_wanted: "1", gas_used: "1", log: "", ...result }],
});

/** Starts stub members that serve CometBFT's RPC API. The test controls the height of the latest block. */
async function start(
  { onTestFinished }: TestContext,
  results: (query: Query) => unknown,
  { count = 3, chain = {} } = {},
) {
  const network = { head: 5, isDown: false, refused: 0, queried: new Set<string>() };
  const members = await Promise.all(
    Array.from({ length: count }, (_, member) =>
      rpcMember(member, ({ method, params }) => {
        const height = Number(Object(params).height);
        if (network.isDown && ++network.refused > 0) return disconnect;
        if (method === "status")
          return {
            sync_info: { latest_block_height: String(network.head) },
            validator_info: { address: `V${member}` },
          };
        if (method === "grow") return ++network.head;
        if (method === "block") {
          const header = {
            height: String(height),
            last_block_id: { hash: `block ${height - 1}` },
            proposer_address: "V0",
          };
          const commit = {
            last_commit: { signatures: [{ block_id_flag: 2, validator_address: "V0" }] },
            evidence: { evidence: [] },
          };
          return { block_id: { hash: `block ${height}` }, block: { header, data: { txs: ["tx"] }, ...commit } };
        }
        network.queried.add(`${member} ${height}`);
        return results({ member, height, head: network.head });
      }),
    ),
  );
  for (const { close } of members) onTestFinished(close);
  const operations = { grow: { post: "/", json: { id: 1, method: "grow" }, transaction: "'tx'" } };
  const endpoints = members.map(({ endpoint }) => endpoint);
  const spec = loopbackSpec(
    { chain: { preset: "cometbft", ...chain }, operations },
    { operations: { grow: 1 } },
    endpoints,
  );
  // These stubs answer every request with the results of a block, so their whole answers are not compared.
  spec.state = { properties: spec.state?.properties.filter((name) => name !== "answers") ?? [], waived: [] };
  const load = async () => {
    await vi.waitUntil(() => network.queried.size >= count, 30_000);
    network.head = 20;
  };
  return { network, spec, load, check: (waitMs?: number) => checkState(spec, {}, load, waitMs) };
}

const stateRequest = (value: string) => ({
  state: { post: "/", json: { id: 1, method: "query", params: { height: "{height}" } }, value },
});

describe.concurrent("the state property", () => {
  test.for<[string, (query: Query) => unknown]>([
    ["logs differ", ({ member, height }) => resultsAt(height, { log: `member ${member}` })],
    ["blocks are empty", ({ height }) => ({ ...resultsAt(height), txs_results: null })],
    [
      "the CometBFT version returns no application hash",
      ({ height }) => ({ ...resultsAt(height, { data: height }), app_hash: undefined }),
    ],
    [
      "the members run 0.37 without an application hash, 0.38.9 with null, and a later version with the hash",
      ({ member, height }) => ({
        ...resultsAt(height, { data: height }),
        app_hash: [undefined, null, `state ${height}`][member],
      }),
    ],
  ])("holds for CometBFT if %s", async ([, results], context) => {
    const { states, judgement } = await (await start(context, results)).check();
    expect([states, judgement.warnings]).toEqual([{ state: "held" }, []]);
  });

  test.for<[string, (height: number) => unknown]>([
    ["application hash", (height) => ({ ...resultsAt(height), app_hash: "other" })],
    ["transaction result", (height) => resultsAt(height, { gas_used: "2" })],
  ])(
    "identifies the CometBFT member with a different %s, and the first height that differs",
    async ([, wrongResults], context) => {
      const { check } = await start(context, ({ member, height }) =>
        member === 0 && height >= 12 ? wrongResults(height) : resultsAt(height),
      );
      const { violations, progress } = await check();
      expect(violations).toMatchObject([
        { kind: "different-state", cause: expect.stringMatching(/^member-0 served wrong state from height \d+/) },
      ]);
      expect(violations[0]?.text).toMatch(/member-1 and member-2 served .*first differ at height 12$/);
      expect(progress).toEqual({ violation: true });
    },
  );

  test("is violated if all members return a different state for the same height after a restart", async (context) => {
    let restarts = 0;
    const { network, spec, load } = await start(context, ({ height }) => resultsAt(height, { data: restarts }));
    const { states } = await checkState(spec, {}, async () => {
      await load();
      await vi.waitUntil(() => network.queried.size === 6, 30_000);
      network.isDown = true;
      await vi.waitUntil(() => network.refused >= 9, 30_000);
      restarts += 1;
      Object.assign(network, { isDown: false, head: 40 });
    });
    expect(states).toEqual({ state: "violated" });
  });

  test.for<[string, (query: Query) => unknown]>([
    ["one member has pruned the state", ({ member }) => (member === 1 ? Promise.reject(new Error("pruned")) : "value")],
    ["all members return the same error", () => Promise.reject(new Error("pruned"))],
    ["all members return null", () => null],
    ["members return only the state from before the load", ({ height }) => (height > 5 ? null : "value")],
  ])("is unknown if %s", async ([, results], context) => {
    const { check } = await start(context, results, { chain: stateRequest("body") });
    expect((await check(3_000)).states).toEqual({ state: "unknown" });
  });

  test("ignores the order of JSON keys, and warns about a value that never changes", async (context) => {
    const results = ({ member }: Query) => (member === 0 ? { a: 1, b: 2 } : { b: 2, a: 1 });
    const { states, judgement } = await (await start(context, results, { chain: stateRequest("json.result") })).check();
    expect(states).toEqual({ state: "held" });
    expect(judgement.warnings?.[0]?.text).toContain('{"a":1,"b":2} at every sampled height');
  });

  test("is violated by a difference at the end of a long value", async (context) => {
    const { check } = await start(context, ({ member }) => "x".repeat(1000) + (member === 2), {
      chain: stateRequest("json.result"),
    });
    expect((await check()).violations).toMatchObject([
      { cause: expect.stringMatching(/^member-2 served wrong state from height \d+/) },
    ]);
  });

  test.for([
    [true, 0, { state: "held", history: "held" }],
    [true, 10, { state: "held", history: "violated" }],
    [false, 10, { state: "held" }],
  ] as const)(
    "with archive: %s and a member that prunes below height %i, is %o",
    async ([archive, oldest, states], context) => {
      const results = ({ member, height, head }: Query) =>
        member === 1 && head > 5 && height < oldest ? Promise.reject(new Error("pruned")) : resultsAt(height);
      const { check } = await start(context, results, { chain: { archive } });
      expect((await check()).states).toEqual(states);
    },
  );

  test("is not checked with one member", async (context) => {
    const { check } = await start(context, ({ height }) => resultsAt(height), { count: 1 });
    expect((await check()).states).toEqual({ state: "not-checked" });
  });

  test.for([
    ["height", []],
    ["head", [{ rule: expect.stringContaining("chain.state") }]],
  ] as const)(
    "has a conformance check that fails unless a node returns the state at the requested height (node uses: %s)",
    async ([heightField, expectedFindings], context) => {
      const { spec } = await start(context, (query) => resultsAt(query[heightField]));
      const findings = await checkServer(spec.endpoints[0]?.url ?? "", undefined, spec.parameters);
      expect(findings.filter(({ problem }) => problem !== undefined)).toMatchObject(expectedFindings);
    },
  );
});
