import { describe, expect, test } from "vitest";
import { changing, checkEvm, hex, honest, inReceipts } from "../../../support/chains/evm-defects.ts";
import type { Interceptor } from "../../../support/chains/evm-network.ts";

const answers = { properties: ["answers"] };
const tags = { properties: ["balances", "tags"] };

/** Returns an interceptor that answers null for the receipts at some of the heights that have any, counted from 0. */
function lackingReceipts(isLacking: (position: number) => boolean): Interceptor {
  const heights: number[] = [];
  return async ({ method, member }, forward) => {
    const result = await forward();
    const [{ blockNumber = undefined } = {}] = [result ?? []].flat() as { blockNumber?: string }[];
    if (!method.includes("Receipt") || blockNumber === undefined) return result;
    if (!heights.includes(Number(blockNumber))) heights.push(Number(blockNumber));
    return member === 1 && isLacking(heights.filter((height) => height < Number(blockNumber)).length) ? null : result;
  };
}

describe.concurrent("whole answers", () => {
  test.for<[string, Interceptor, object?]>([
    ["are the same", honest],
    ["lack a field at one member", changing(/Receipt/, inReceipts({ logsBloom: undefined }))],
    ["differ in a field that the preset lists", changing(/BlockBy/, (block) => ({ ...Object(block), size: "0x1" }))],
    [
      "differ in a field that the experiment lists",
      changing(/Receipt/, inReceipts({ type: "0x7" })),
      { mayDiffer: ["type"] },
    ],
    ["differ in notation", changing(/Receipt/, inReceipts({ status: "0x01" }))],
    [
      "come from a member without eth_getBlockReceipts",
      changing(/BlockReceipts/, () => Promise.reject(Object.assign(new Error("not found"), { code: -32601 }))),
    ],
  ])("hold if they %s", async ([, defect, section = {}], context) => {
    const { states, properties } = await checkEvm(context, defect, { ...answers, section });
    expect(states, properties[0]?.text).toEqual({ answers: "held" });
  });

  test("name the member, the field and the transaction if a field that Orrery does not know differs", async (context) => {
    const defect: Interceptor = async (call, ...rest) =>
      await changing(/Receipt/, inReceipts({ l2Root: call.member === 1 ? "b" : "a" }), [0, 1, 2])(call, ...rest);
    const { violations, chain } = await checkEvm(context, defect, answers);
    expect(violations).toMatchObject([
      { cause: expect.stringMatching(/^member-1 served wrong answers (from height|about transaction) /) },
    ]);
    expect(violations[0]?.text).toMatch(
      /member-1 served b as \[0\]\.l2Root of eth_getBlockReceipts.*member-0 and member-2 served a/,
    );
    const { method, params } = JSON.parse(violations[0]?.text.split("executes again: ")[1] ?? "");
    await expect(chain.call(method, ...params)).resolves.toMatch(/^0x/);
  });

  test("are violated if a member lacks receipts but serves older ones", async (context) => {
    const { violations } = await checkEvm(
      context,
      lackingReceipts((position) => position > 0),
      answers,
    );
    expect(violations).toMatchObject([
      { text: expect.stringMatching(/member-1 served null as .*Receipt.*serves older data/) },
    ]);
  });

  test("hold if a member has pruned its oldest receipts, unless it is an archive node", async (context) => {
    const pruned = () => lackingReceipts((position) => position === 0);
    const results = await Promise.all(
      [false, true].map((archive) => checkEvm(context, pruned(), { ...answers, section: { archive } })),
    );
    expect(results.map(({ states }) => states.answers)).toEqual(["held", "violated"]);
  });

  test("are unknown if a member serves no receipts at all", async (context) => {
    const { properties } = await checkEvm(
      context,
      lackingReceipts(() => true),
      { ...answers, waitMs: 15_000 },
    );
    expect(properties).toMatchObject([{ state: "unknown", text: expect.stringContaining("returned null") }]);
  });
});

describe.concurrent("answers are violated if", () => {
  const everywhere = [0, 1, 2];
  const withoutLogsFor =
    (field: string) =>
    (logs: unknown, [filter]: readonly unknown[]) =>
      field in Object(filter) ? [] : logs;
  const zeroIndexes = (logs: unknown) => (logs as object[]).map((log) => ({ ...log, logIndex: "0x0" }));
  const tokens = { ...answers, operations: { token_transfer: 1 } };

  test.for<[string, Interceptor, RegExp]>([
    [
      "one member finds no logs by topic",
      changing(/getLogs/, withoutLogsFor("topics")),
      /of member-1, .*"topics".* is \[\]/,
    ],
    [
      "one member finds no logs for a pattern of topics with a wildcard",
      changing(/getLogs/, (logs, [filter]) => (Object(filter).topics?.includes(null) ? [] : logs)),
      /of member-1, .*"topics":.*null.* is \[\]/,
    ],
    [
      "no member finds logs by address",
      changing(/getLogs/, withoutLogsFor("address"), everywhere),
      /"address".* is \[\]/,
    ],
    [
      "all members repeat a logIndex",
      changing(/getLogs/, zeroIndexes, everywhere),
      /only 1 different values of logIndex/,
    ],
    [
      "all members serve an empty bloom",
      changing(/Receipt/, inReceipts({ logsBloom: `0x${"0".repeat(512)}` }), everywhere),
      /logsBloom .* lacks/,
    ],
  ])("%s", async ([, defect, text], context) => {
    expect((await checkEvm(context, defect, tokens)).violations).toMatchObject([{ text: expect.stringMatching(text) }]);
  });
});

describe.concurrent("state at block tags", () => {
  /** Answers the requests for a tag from the height that `heightOf` chooses. */
  function answering(tag: string, heightOf: (head: number) => number): Interceptor {
    let head = 0;
    return async ({ method, params, member }, forward) => {
      if (member !== 1 || params[1] !== tag) {
        const result = await forward();
        if (method === "eth_blockNumber") head = Number(result);
        return result;
      }
      return await forward([params[0], hex(heightOf(head))]);
    };
  }

  test.for<[string, Interceptor]>([
    ["is current", honest],
    ["is one block behind", answering("latest", (head) => head - 1)],
    [
      "exists only for latest",
      changing(/./, (result, params) => (params.includes("safe") || params.includes("finalized") ? null : result)),
    ],
  ])("holds if it %s", async ([, defect], context) => {
    const { states, properties } = await checkEvm(context, defect, tags);
    expect(states.tags, JSON.stringify(properties)).toBe("held");
  });

  test("is violated if the pending nonce is below the mined one", async (context) => {
    const { violations } = await checkEvm(
      context,
      answering("pending", () => 1),
      tags,
    );
    expect(violations).toMatchObject([{ text: expect.stringContaining("at the tag pending, but it was already") }]);
  });

  test("is violated if latest is frozen at an early height", async (context) => {
    const { violations } = await checkEvm(
      context,
      answering("latest", () => 1),
      tags,
    );
    expect(violations).toMatchObject([
      {
        cause: "member-1 served wrong values at block tags",
        text: expect.stringContaining("at the tag latest, but none of its heights"),
      },
    ]);
  });
});
