import { describe, expect, test } from "vitest";
import { renderSummary } from "../../../../analysis/report/terminal.ts";
import { checkDurability, type ReadBackOptions } from "../../../../checkers/durability/read-back.ts";
import { WriteLog } from "../../../../checkers/durability/write-log.ts";
import type { Comparison } from "../../../../schema/results/read-back.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";
import type { RunOptions } from "../../../support/results/results.ts";
import { durability } from "../../../support/results/run-edits.ts";

const neverUs = Number.POSITIVE_INFINITY;
const acknowledged = (value: string, startUs = 0) => ({ value, startUs, acknowledgedUs: 10, settledUs: 10 });
const failed = (value: string | null) => ({ value, startUs: 20, acknowledgedUs: neverUs, settledUs: neverUs });

function logOf(writes: Record<string, Parameters<WriteLog["add"]>[1][]>): WriteLog {
  const log = new WriteLog();
  for (const [key, all] of Object.entries({ kept: [acknowledged("kept")], ...writes }))
    for (const write of all) log.add(key, write);
  return log;
}

/** @param read Returns a member's value for a key other than `kept`, after a number of the 30 seconds */
async function readBack(
  log: WriteLog,
  read: (key: string, member: number, second: number) => string | null,
  options: Partial<ReadBackOptions> & { members?: number[] } = {},
) {
  let second = 0;
  const reader = {
    members: options.members ?? [0, 1, 2],
    read: async (key: string, member: number | null) =>
      key === "kept" && !options.unconfirmed?.includes(member ?? 0) ? "kept" : read(key, member ?? 0, second),
  };
  const { result } = await checkDurability(log, reader, {
    run: "run",
    random: seededRandom(1),
    timePassed: () => second / 30,
    pause: async () => {
      second += 1;
    },
    ...options,
  });
  return { ...result, seconds: second };
}

describe("members that each have an allowed value differ for good", () => {
  test.each([
    ["after a failed insert", [failed("b")], null, "b"],
    ["after a failed update", [acknowledged("a"), failed("b")], "a", "b"],
    ["after a failed delete", [acknowledged("a"), failed(null)], "a", null],
    ["after concurrent writes", [acknowledged("a"), acknowledged("b", 5)], "a", "b"],
    ["after a failed write to a key of an earlier run", [failed("b")], "older", "b"],
  ])("%s", async (_, writes, own, common) => {
    const result = await readBack(logOf({ key: writes }), (_key, member) => (member === 1 ? own : common));
    expect(result).toMatchObject({ lost: 0, missing: 0, comparison: { differing: 1, unsettled: 0, outliers: [1] } });
    expect(result.comparison?.examples).toEqual([
      {
        key: "key",
        values: [
          { value: common, members: [0, 2] },
          { value: own, members: [1] },
        ],
      },
    ]);
  });

  test("and neither of two members is blamed", async () => {
    const read = (_key: string, member: number) => (member === 0 ? "b" : null);
    const { comparison } = await readBack(logOf({ key: [failed("b")] }), read, { members: [0, 1] });
    expect(comparison).toMatchObject({ differing: 1, outliers: [] });
  });
});

test.each([["b"], [null], ["older"]])(
  "members that agree on %s after a failed write need no second round",
  async (value) => {
    expect(await readBack(logOf({ key: [failed("b")] }), () => value)).toMatchObject({
      seconds: 0,
      keysChecked: 1,
      comparison: { differing: 0, unsettled: 0, unacknowledged: 1 },
    });
  },
);

test("a key that lacks an acknowledged write counts only as missing", async () => {
  const log = logOf({ key: [acknowledged("a"), failed("b")] });
  const result = await readBack(log, (_key, member) => (member === 1 ? null : "b"));
  expect(result).toMatchObject({ missing: 1, comparison: { differing: 0, unsettled: 0 } });
});

describe("a store that is converging", () => {
  const log = () => logOf(Object.fromEntries([...Array(10).keys()].map((index) => [index, [failed("b")]])));
  const repairsEvery = (seconds: number) => (key: string, member: number, second: number) =>
    member === 0 || second >= seconds * (Number(key) + 1) ? "b" : null;

  test("is read until its members agree", async () => {
    expect(await readBack(log(), repairsEvery(2))).toMatchObject({
      seconds: 20,
      comparison: { differing: 0, unsettled: 0 },
    });
  });

  test("has no permanent difference if it is still making progress at the time limit", async () => {
    expect((await readBack(log(), repairsEvery(7))).comparison).toMatchObject({ differing: 0, unsettled: 6 });
  });
});

test("the old answer of a member that has stopped responding proves no permanent difference", async () => {
  const { comparison } = await readBack(logOf({ key: [failed("b")] }), (_key, member, second) => {
    if (member === 1 && second > 0) throw new Error("timeout");
    return member === 1 ? null : "b";
  });
  expect(comparison).toMatchObject({ differing: 0, unsettled: 1 });
});

test("a store that answers absent keys with an error still has its acknowledged writes read", async () => {
  const keys = [...Array(200).keys()];
  const log = logOf(Object.fromEntries(keys.map((index) => [index, [index < 180 ? failed("b") : acknowledged("a")]])));
  const result = await readBack(log, (key) => {
    if (Number(key) < 180) throw new Error("status 500");
    return "a";
  });
  expect(result).toMatchObject({ keysChecked: 21, keysUnread: 0, comparison: { unacknowledged: 0, differing: 0 } });
});

test("a member that does not support the read is not compared", async () => {
  const read = (_key: string, member: number) => (member === 0 ? "welcome" : "b");
  const { comparison } = await readBack(logOf({ key: [failed("b")] }), read, { unconfirmed: [0] });
  expect(comparison).toMatchObject({ differing: 0, unsettled: 0, unacknowledged: 1 });
});

test("the few keys that were written during a fault are all compared, among many other failed writes", async () => {
  const log = logOf({});
  for (let index = 0; index < 5_000; index += 1)
    log.add(`key-${index}`, failed("b"), { isDuringFault: index % 250 === 0 });
  const { comparison } = await readBack(log, () => null);
  expect(comparison?.samples).toEqual([
    { keys: 20, compared: 20 },
    { keys: 4_980, compared: 500 },
  ]);
});

describe("the verdict", () => {
  const all = { keys: 23, compared: 23 };
  const none = { keys: 0, compared: 0 };
  const agreeing = { samples: [all, none], unacknowledged: 7, differing: 0, unsettled: 0, outliers: [], examples: [] };
  const values = [
    { value: "late", members: [1, 2] },
    { value: null, members: [0] },
  ];
  const differing = { differing: 9, outliers: [0], examples: [{ key: "w0-3", values }] };

  async function judge(comparison: Partial<Comparison>, options: Partial<RunOptions> = {}) {
    const edit = durability({ comparison: { ...agreeing, ...comparison } });
    const analysis = await analyseSimulatedRun({
      ...options,
      editWorker: (worker) => (worker.worker === 0 ? edit(worker) : worker),
    });
    const { summary } = analysis;
    return { ...summary, convergence: summary.properties?.find(({ name }) => name === "convergence"), analysis };
  }

  test("fails with the member and the values if the members differ", async () => {
    const { verdict, metrics, convergence, analysis } = await judge(differing);
    expect({ verdict, missing: metrics.missing_writes }).toEqual({ verdict: "fail", missing: 9 });
    expect(convergence?.text).toMatch(/0 differs from the others on 9 keys with a failed or concurrent write/);
    expect(renderSummary(analysis.summary, { color: false, width: 120 })).toMatch(/w0-3 +late +members 1, 2/);
  });

  test("passes if the members are declared to hold different keys, or an objective allows the difference", async () => {
    const waived = await judge(differing, { editExperiment: (written) => ({ ...written, waive: ["convergence"] }) });
    const allowed = await judge(differing, { objectives: [{ metric: "missing_writes", max: 9 }] });
    expect([waived.verdict, allowed.verdict]).toEqual(["pass", "pass"]);
  });

  test("is invalid if the members may still be converging, unless an objective allows the difference", async () => {
    const { verdict, convergence } = await judge({ unsettled: 3 });
    expect({ verdict, state: convergence?.state }).toEqual({ verdict: "invalid", state: "unknown" });
    expect(convergence?.text).toMatch(/still differed on 3 keys/);
    const allowed = await judge({ unsettled: 3 }, { objectives: [{ metric: "missing_writes", max: 3 }] });
    expect(allowed.verdict).toBe("pass");
  });

  test.each([
    [[all, none], /including all 23 with a failed or concurrent write$/],
    [
      [{ keys: 2_000, compared: 1_000 }, none],
      /1,000 of the 2,000 with .*, enough to detect a difference in 0.5 % of them$/,
    ],
    [[{ keys: 23, compared: 0 }, none], /too few to be sure of detecting a difference$/],
  ])("of a pass states what was compared (%j)", async (samples, text) => {
    const { verdict, convergence } = await judge({ samples });
    expect(verdict).toBe("pass");
    expect(convergence?.text).toMatch(text);
  });
});
