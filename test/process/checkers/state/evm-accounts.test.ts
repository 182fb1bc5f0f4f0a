import { describe, expect, test } from "vitest";
import { observationsSchema, type StateObservations } from "../../../../checkers/state/observations.ts";
import {
  changing,
  checkEvm as check,
  hex,
  honest,
  inReceipts,
  plusOne,
  type Scenario,
} from "../../../support/chains/evm-defects.ts";
import { funderAddress, type Interceptor } from "../../../support/chains/evm-network.ts";
import { disconnect, judgeState } from "../../../support/chains/rpc-network.ts";

const allHeld = { balances: "held", receipts: "held", tokens: "held" };
const allUnknown = { balances: "unknown", receipts: "unknown", tokens: "unknown" };

const inCalls = (selector: string) => (result: unknown, params: readonly unknown[]) =>
  Object(params[0]).data.startsWith(selector) ? plusOne(result) : result;
const staleBalance: Interceptor = ({ method, member, params: [account, height] }, forward) =>
  method === "eth_getBalance" && member === 1 ? forward([account, hex(Number(height) - 1)]) : forward();

describe.concurrent("with correct members", () => {
  test.for<Scenario>([{ hardfork: "berlin" }, { members: 1 }])(
    "every property holds with %o",
    async (options, context) => {
      const { states, progress } = await check(context, honest, options);
      expect({ states, progress }).toEqual({ states: allHeld, progress: {} });
    },
  );

  test("every property holds without eth_getBlockReceipts and without effectiveGasPrice in receipts", async (context) => {
    const legacyNode: Interceptor = async ({ method }, forward) => {
      if (method === "eth_getBlockReceipts") throw Object.assign(new Error("method not found"), { code: -32601 });
      const result = await forward();
      return method === "eth_getTransactionReceipt" ? inReceipts({ effectiveGasPrice: undefined })(result) : result;
    };
    expect((await check(context, legacyNode)).states).toEqual(allHeld);
  });

  test("every property is unknown if part of the evidence is removed", async (context) => {
    const { spec, states, observations } = await check(context, honest);
    expect(states).toEqual(allHeld);
    const observed = observationsSchema.parse(observations);
    const { comparisons, blocks, end = { atMs: 0, height: 0 } } = observed;
    const removals: Partial<StateObservations>[] = [
      { comparisons: comparisons.filter(({ pod }) => pod !== "member-2") },
      { comparisons: comparisons.filter(({ atMs }) => atMs < end.atMs) },
      { comparisons: comparisons.map((comparison) => ({ ...comparison, height: end.height - 1 })) },
      { blocks: blocks.filter(({ height }) => height < end.height) },
      { blocks: blocks.map((block) => ({ ...block, sent: 0, tokenTransfers: 0 })) },
      { blocks: [] },
      { end: undefined },
    ];
    for (const removal of removals) expect(judgeState(spec, { ...observed, ...removal }).states).toEqual(allUnknown);
  });
});

describe.concurrent("the violation identifies the member that serves", () => {
  test.for<[string, keyof typeof allHeld, Interceptor, RegExp]>([
    [
      "a balance that lags by one block",
      "balances",
      staleBalance,
      /as the balance of 0x\w{40}, but the transactions imply \d+/,
    ],
    ["a wrong nonce", "balances", changing(/TransactionCount/, plusOne), /as the nonce of/],
    ["a wrong token balance", "tokens", changing(/eth_call/, inCalls("0x70a08231")), /as the token balance of/],
    ["a wrong token supply", "tokens", changing(/eth_call/, inCalls("0x18160ddd")), /as the token supply of/],
    ["a missing contract", "tokens", changing(/eth_call/, () => "0x"), /served no contract as/],
    [
      "a wrong status from eth_getTransactionReceipt",
      "receipts",
      changing(/TransactionReceipt/, inReceipts({ status: "0x0" })),
      /served 0 as the status/,
    ],
    [
      "a wrong gasUsed value",
      "receipts",
      changing(/Receipt/, inReceipts({ gasUsed: "0x1" })),
      /gas used .*but member-0 and member-2 served/,
    ],
    [
      "receipts without logs",
      "receipts",
      changing(/Receipt/, inReceipts({ logs: [] })),
      /served none as the token's logs/,
    ],
    [
      "a block's receipts with one receipt missing",
      "receipts",
      changing(/BlockReceipts/, (all) => Object(all).slice(1)),
      /served no receipt/,
    ],
  ])("%s", async ([, property, defect, text], context) => {
    const { states, violations, progress } = await check(context, defect, { isFromStart: true });
    expect(states).toEqual({ ...allHeld, [property]: "violated" });
    expect(violations).toMatchObject([
      { cause: expect.stringMatching(/^member-1 served wrong/), text: expect.stringMatching(text) },
    ]);
    expect(progress).toEqual({ violation: true });
  });
});

describe.concurrent("a violation", () => {
  test("reports the first height at which the values differ", async (context) => {
    let from: number | undefined;
    const defect: Interceptor = (call, forward, chain) => {
      from ??= Number(call.params[0]) + 1;
      return Number(call.params[1]) >= from ? changing(/Balance/, plusOne)(call, forward, chain) : forward();
    };
    const { violations } = await check(context, defect);
    expect(violations[0]?.text).toMatch(new RegExp(`first differ at height ${from}$`));
  });

  test.for<[string, Interceptor, keyof typeof allHeld]>([
    ["balance", changing(/Balance/, plusOne, [0, 1, 2]), "balances"],
    ["gas", changing(/Receipt/, inReceipts({ gasUsed: "0x1" }), [0, 1, 2]), "balances"],
    ["status", changing(/Receipt/, inReceipts({ status: "0x0" }), [0, 1, 2]), "receipts"],
    ["price", changing(/Receipt/, inReceipts({ effectiveGasPrice: "0xffffffffff" }), [0, 1, 2]), "receipts"],
  ])("is detected if all members serve the same wrong %s", async ([, defect, property], context) => {
    expect((await check(context, defect)).states[property]).toBe("violated");
  });

  test("is not attributed to either member of a two-member network if the only evidence is that their responses differ", async (context) => {
    const { violations } = await check(context, changing(/Balance/, plusOne), { members: 2, isFromStart: true });
    expect(violations).toMatchObject([
      { cause: expect.stringMatching(/^members served different balances and nonces from height \d+/) },
    ]);
  });
});

describe.concurrent("the property is unknown if a member", () => {
  const forked = (result: unknown) =>
    typeof result === "string" ? plusOne(result) : { ...Object(result), hash: "0xf0" };
  test.for<[string, Interceptor, keyof typeof allHeld, string]>([
    [
      "has pruned its state",
      changing(/Balance/, () => Promise.reject(new Error("missing trie node"))),
      "balances",
      "missing trie node",
    ],
    ["returns null for eth_call", changing(/eth_call/, () => null), "tokens", "returned null"],
    ["has no receipts", changing(/Receipt/, () => null), "receipts", "returned null"],
    [
      "lacks some receipts in its index",
      changing(/TransactionReceipt/, (receipt) => (Object(receipt).transactionIndex === "0x1" ? null : receipt)),
      "receipts",
      "returned null",
    ],
    ["is down", changing(/./, () => disconnect, [2]), "balances", "member-2"],
    ["is on another fork", changing(/Balance|BlockByNumber/, forked), "balances", "another block"],
  ])("%s", async ([, defect, name, reason], context) => {
    const { properties, violations } = await check(context, defect, { waitMs: 5_000 });
    expect(violations).toEqual([]);
    expect(properties.find((property) => property.name === name)).toMatchObject({
      state: "unknown",
      text: expect.stringContaining(reason),
    });
  });
});

test.concurrent.for([
  ["has pruned its oldest blocks (held)", /Receipt/, "held"],
  ["has lost the index of its oldest blocks (unknown)", /TransactionReceipt/, "unknown"],
] as const)("the receipts property has the expected state if a member %s", async ([, methods, expected], context) => {
  let prunedUpTo: number | undefined;
  const defect: Interceptor = async ({ method, member }, forward) => {
    const result = await forward();
    if (!method.includes("Receipt") || result === null) return result;
    const [{ blockNumber, from }] = [result].flat() as [{ blockNumber: string; from: string }];
    if (from !== funderAddress) prunedUpTo ??= Number(blockNumber);
    return member === 1 && methods.test(method) && Number(blockNumber) <= (prunedUpTo ?? 0) ? null : result;
  };
  const { states } = await check(context, defect, {
    operations: { transfer: 1 },
    ...(expected === "unknown" && { waitMs: 5_000 }),
  });
  expect(states.receipts).toBe(expected);
});
