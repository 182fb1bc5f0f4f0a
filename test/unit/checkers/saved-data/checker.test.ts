import { describe, expect, test } from "vitest";
import { SampledKeys } from "../../../../checkers/durability/sampled-keys.ts";
import type { SavedRun } from "../../../../checkers/saved-data/findings.ts";
import { judge } from "../../../../checkers/saved-data/judge.ts";
import { record } from "../../../../checkers/saved-data/record.ts";
import { awaitResumption } from "../../../../checkers/saved-data/resumption.ts";
import type { Endpoint } from "../../../../schema/run/spec.ts";
import { emptySample } from "../../../../schema/saved/sample.ts";
import { sampleNetwork } from "../../../../workloads/conductor/save/sample-network.ts";
import { NoBlockError } from "../../../../workloads/core/connector.ts";
import type { PresetBlockReader } from "../../../../workloads/core/whole-answers.ts";
import { specOf } from "../../../support/chains/custom-chain.ts";
import { endpointsOf } from "../../../support/results/link-results.ts";
import { VirtualClock } from "../../../support/virtual-clock.ts";

const spec = {
  ...specOf({
    system: "custom",
    image: "node:1",
    ports: { rpc: 80 },
    chain: { preset: "cometbft" },
    operations: { send: { post: "/" } },
  }),
  endpoints: endpointsOf(3),
};
const stop = new AbortController().signal;
const origin = { savedAt: "2027-01-01T00:00:00Z", generation: 1 };

interface Query {
  readonly data: "head" | "block" | "body" | "state" | "receipt" | "key";
  /** The height, or the number of the key. */
  readonly at: number;
  readonly pod: number;
  readonly seconds: number;
}

/** Returns how a pod deviates for a query, or false. */
type Behavior = (query: Query) => "absent" | "changed" | "hangs" | "extended" | false;
const sound: Behavior = () => false;

/** Simulates a chain that is also a store. */
function simulate(behavior: Behavior, head = 2_000) {
  const clock = new VirtualClock();
  const deviation = (data: Query["data"], pod: number, at: number) =>
    behavior({ data, at, pod, seconds: clock.nowUs() / 1e6 });
  const read = (data: Query["data"], pod: number, at: number): string | null => {
    const found = deviation(data, pod, at);
    if (found === "hangs") throw new Error("no response");
    return found === "absent" ? null : `${data} ${at}${found === "changed" ? " changed" : ""}`;
  };
  const require = (data: Query["data"], { ordinal }: Endpoint, at: number): string => {
    const value = read(data, ordinal, at);
    if (value === null) throw new NoBlockError("not available");
    return value;
  };
  const blocks: PresetBlockReader = {
    head: async (pod) => (require("head", pod, 0).endsWith("changed") ? 5 : head),
    block: async (pod, at) => ({
      hash: require("block", pod, at),
      transactions: [read("body", pod.ordinal, at) ?? []].flat(),
    }),
    state: async (pod, at) => require("state", pod, at),
    wholeAnswers: {
      mayDiffer: [],
      requestsFor: (height) => [{ method: "receipt", params: height }],
      read: async ({ ordinal }, { params }) => {
        const result = read("receipt", ordinal, Number(params));
        return result && { result, ...(deviation("receipt", ordinal, Number(params)) === "extended" && { fee: 1 }) };
      },
    },
  };
  const connector = {
    operations: {},
    readBackAt: async (key: string, pod: number) => read("key", pod, Number(key)),
    sampledKeys: (length: number) => Array.from({ length }, (_, slot) => String(slot)),
    close: async () => undefined,
  };
  return { spec, stop, clock, connector, system: { blocks: () => blocks, connect: async () => connector } };
}

async function outcomeOf(
  after: Behavior,
  { before = sound, head, ...settings }: { before?: Behavior; head?: number } & Partial<SavedRun> = {},
): Promise<string> {
  const plan = {
    ...origin,
    ...settings,
    sample: await sampleNetwork({ spec, depth: 0 }, simulate(before).system, stop),
  };
  const worker = simulate(after, head);
  const recorder = record(worker, plan);
  await worker.clock.runUntil(Promise.resolve(recorder.afterLoad?.()));
  const {
    violations,
    unknown,
    notChecked,
    held,
    blindSpots = [],
  } = judge(plan, (await recorder.finish()).observations);
  if (violations !== undefined) return `violated: ${violations[0]?.text}`;
  if (unknown !== undefined) return `unknown: ${unknown[0]?.text}`;
  return notChecked ? "not checked" : [`held: ${held?.["saved-data"]}`, ...blindSpots].join(" | ");
}

const prunes =
  (below: number): Behavior =>
  ({ data, at }) =>
    data !== "head" && data !== "key" && at < below && "absent";

describe("the saved data", () => {
  test.each<[string, Behavior, RegExp]>([
    ["nothing changes", sound, /^held: 32 blocks, 32 transaction lists, 32 states, 32 answers and 200 writes[^|]*$/],
    ["answers get a new field", ({ data }) => data === "receipt" && "extended", /^held[^|]*$/],
    [
      "an index is rebuilt in 10 s",
      ({ data, seconds }) => data === "receipt" && seconds < 10 && "absent",
      /^held[^|]*$/,
    ],
    ["old states are pruned", ({ data }) => data === "state" && "absent", /^held.*\| 32 states/],
    ["one pod drops all blocks", (query) => query.pod === 2 && prunes(3_000)(query), /^violated.*lost 32 blocks/],
    [
      "one pod fails on the saved keys alone",
      ({ data, pod, at }) => data === "key" && pod === 1 && at >= 0 && "hangs",
      /^unknown: 200 writes/,
    ],
    ["one pod is down", ({ pod }) => pod === 2 && "hangs", /^held.*could not be read/],
    ["only the leader serves reads", ({ data, pod }) => data === "key" && pod > 0 && "hangs", /^held.*200 writes/],
    ["all pods drop old blocks", prunes(1_000), /^violated.*lost 16 blocks.*heights 1 to 968.*archive to false/],
    [
      "all pods drop old bodies",
      ({ data, at }) => data === "body" && at < 1_000 && "absent",
      /^violated.*lost 16 transaction lists/,
    ],
    [
      "all pods drop old receipts",
      ({ data, at }) => data === "receipt" && at < 1_000 && "absent",
      /^violated.*lost 16 answers/,
    ],
    [
      "one pod has a gap",
      (query) => query.pod === 1 && query.at > 500 && prunes(700)(query),
      /^violated.*lost 3 blocks/,
    ],
    [
      "one pod alters an old state",
      ({ data, pod, at }) => data === "state" && pod === 1 && at === 1 && "changed",
      /^violated.*changed 1 state/,
    ],
    [
      "the last final block changes",
      ({ data, at }) => data === "block" && at === 2_000 && "changed",
      /^violated.*1 block at height 2000/,
    ],
    [
      "one pod drops a key",
      ({ data, pod, at }) => data === "key" && pod === 0 && at === 7 && "absent",
      /^violated.*lost 1 write/,
    ],
    ["the chain starts anew", ({ data }) => data === "head" && "changed", /^violated.*lost 31 blocks/],
    [
      "one pod is far behind",
      ({ data, pod }) => data === "head" && pod === 0 && "changed",
      /^unknown.*ends at height 5/,
    ],
    [
      "one pod hangs on old blocks",
      ({ data, pod, at }) => data === "block" && pod === 0 && at < 99 && "hangs",
      /^unknown.*no response/,
    ],
    ["no pod responds", () => "hangs", /^unknown/],
  ])("when %s", async (_, behavior, expected) => {
    expect(await outcomeOf(behavior)).toMatch(expected);
  });

  test("may be pruned by a chain that pruned before, or that says so", async () => {
    expect(await outcomeOf(prunes(1_000), { before: prunes(500) })).toMatch(/^held.*counts as pruned/);
    expect(await outcomeOf(prunes(1_000), { isArchive: false })).toMatch(/^held.*counts as pruned/);
  });

  test.each<[string, Behavior]>([
    ["all pods", prunes(2_001)],
    ["one pod", (query) => query.pod === 1 && prunes(2_001)(query)],
    ["the receipts", (query) => query.data === "receipt" && "absent"],
    ["everything but the first block", (query) => query.at > 1 && prunes(2_001)(query)],
  ])("counts as entirely pruned only if the chain has outgrown it: %s", async (_, after) => {
    for (const settings of [{ isArchive: false }, { before: prunes(500) }]) {
      expect(await outcomeOf(after, { ...settings, head: 2_100 })).toMatch(/^unknown.*too little/);
      expect(await outcomeOf(after, { ...settings, head: 4_000 })).toMatch(/^held.*counts as pruned/);
    }
  });

  test("may be missing entirely at pruning pods that the run has wiped", async () => {
    const wipedPods = spec.endpoints.slice(1).map(({ pod }) => pod);
    const synced: Behavior = (query) => query.pod > 0 && prunes(2_001)(query);
    expect(await outcomeOf(synced, { isArchive: false, wipedPods })).toMatch(/^held.*counts as pruned/);
    expect(await outcomeOf(prunes(2_001), { isArchive: false, wipedPods })).toMatch(/^unknown/);
  });

  test("is not checked if a short retention has removed all of it", async () => {
    const before: Behavior = (query) => (query.data === "key" ? "absent" : prunes(1_900)(query));
    expect(await outcomeOf(prunes(2_050), { before, head: 2_150 })).toBe("not checked");
  });

  test("may be missing at a pod that has synced from a snapshot, which does not excuse the others", async () => {
    const synced: Behavior = (query) => query.pod === 0 && prunes(1_500)(query);
    expect(await outcomeOf(synced, { wipesPods: true })).toMatch(/^held.*counts as pruned/);
    expect(await outcomeOf(prunes(1_000), { wipesPods: true, before: synced })).toMatch(/^violated.*heights 1 to/);
  });

  test("may be missing at the pod that the run has wiped, but not at another one", async () => {
    const wipedPods = spec.endpoints.slice(0, 1).map(({ pod }) => pod);
    const missingAt = (pod: number) => outcomeOf((query) => query.pod === pod && prunes(2_001)(query), { wipedPods });
    expect(await missingAt(0)).toMatch(/^held.*counts as pruned/);
    expect(await missingAt(1)).toMatch(/^violated.*lost 32 blocks/);
  });

  test("must be complete at every pod of an archive", async () => {
    const lacksState: Behavior = ({ data, pod, at }) => data === "state" && pod === 2 && at === 1 && "absent";
    expect(await outcomeOf(lacksState, { isArchive: true })).toMatch(/^violated.*lost 1 state/);
  });

  test("omits what the pods of a captured network disagreed about, so that a repair passes", async () => {
    const before: Behavior = ({ data, pod, at }) => data === "block" && pod === 0 && at === 2_000 && "changed";
    expect(await outcomeOf(sound, { before })).toMatch(/^held: 31 blocks/);
  });

  test("has keys that the load does not write", () => {
    const [saved, later] = [undefined, { ...origin, sample: emptySample }].map((plan) =>
      new SampledKeys({ ...spec, saved: plan }, String).firstKeys(5_000),
    );
    expect(later?.filter((key) => saved?.includes(key))).toEqual([]);
  });
});

describe("a chain that counts slots by the clock", () => {
  const resume = (behavior: Behavior) => {
    const worker = simulate(behavior);
    const system = { ...worker.system, role: async () => undefined };
    return worker.clock.runUntil(
      awaitResumption({ ...worker, system }, { ...origin, sample: emptySample, resumeLimitMs: 60_000 }),
    );
  };

  test("gets its load once it has continued", async () => {
    await expect(resume(({ seconds }) => seconds < 50 && "changed")).resolves.toBeUndefined();
  });

  test("gets no verdict if its pods only catch up with each other", async () => {
    await expect(resume(({ seconds, pod }) => pod === 0 && seconds < 10 && "changed")).rejects.toThrow(
      "no evidence of a bug",
    );
  });
});
