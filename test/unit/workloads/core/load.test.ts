import { promiseHooks } from "node:v8";
import fc from "fast-check";
import { describe, expect, onTestFinished, test } from "vitest";
import { decodeHistogram, percentilesMs } from "../../../../analysis/metrics/histogram.ts";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import type { OperationContext, Outcome } from "../../../../workloads/core/connector.ts";
import { EventLog } from "../../../../workloads/core/event-log.ts";
import { type Completed, Load, type LoadPlan, maxInFlightOf } from "../../../../workloads/core/load.ts";
import { OperationStats } from "../../../../workloads/core/operation-stats.ts";
import { intendedTimes, usersOf } from "../../../../workloads/core/send-times.ts";
import { VirtualClock } from "../../../support/virtual-clock.ts";

const open = (ratePerSecond: number, process: "uniform" | "poisson" = "uniform") =>
  ({ kind: "open", ratePerSecond, process }) as const;

const timesOf = (rate: number, worker: number, workers: number, durationUs: number, process?: "poisson", seed = 7) => [
  ...intendedTimes(open(rate, process), { seed, worker, workers }, durationUs),
];

describe("open schedule", () => {
  test("a worker's send times do not drift, even in a long run", () => {
    expect(timesOf(400, 1, 2, 20_000)).toEqual([2500, 7500, 12_500, 17_500]);
    const thirds = timesOf(3, 0, 1, 3_600e6);
    expect(thirds).toHaveLength(10_800);
    expect(thirds[10_799]).toBe(Math.floor(10_799e6 / 3));
  });

  test("the schedules of all workers combine to exactly the schedule of the total rate", () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 5000 }), fc.integer({ min: 1, max: 7 }), (rate, workers) => {
        const singleWorker = timesOf(rate, 0, 1, 2e6);
        const shared = Array.from({ length: workers }, (_, worker) => timesOf(rate, worker, workers, 2e6)).flat();
        expect(shared.sort((a, b) => a - b)).toEqual(singleWorker);
      }),
      { numRuns: 50 },
    );
  });

  test("Poisson gaps have the mean and deviation of an exponential distribution and repeat for the same seed", () => {
    const times = timesOf(1000, 0, 2, 100e6, "poisson");
    const gaps = times.slice(1).map((time, index) => time - (times[index] ?? 0));
    const mean = gaps.reduce((sum, gap) => sum + gap, 0) / gaps.length;
    const deviation = Math.sqrt(gaps.reduce((sum, gap) => sum + (gap - mean) ** 2, 0) / gaps.length);
    expect(mean).toBeGreaterThan(2000 * 0.98);
    expect(mean).toBeLessThan(2000 * 1.02);
    expect(deviation / mean).toBeGreaterThan(0.98);
    expect(deviation / mean).toBeLessThan(1.02);
    expect(timesOf(1000, 0, 2, 1e6, "poisson")).toEqual(timesOf(1000, 0, 2, 1e6, "poisson"));
    expect(timesOf(1000, 0, 2, 1e6, "poisson")).not.toEqual(timesOf(1000, 1, 2, 1e6, "poisson"));
    expect(timesOf(1000, 0, 2, 1e6, "poisson")).not.toEqual(timesOf(1000, 0, 2, 1e6, "poisson", 8));
  });

  test("divides users among workers and derives the in-flight limit from the rate and the timeout", () => {
    expect([0, 1, 2].map((worker) => usersOf(8, worker, 3))).toEqual([3, 3, 2]);
    expect(maxInFlightOf(open(1000), 0, 2, 5000)).toBe(5000);
    expect(maxInFlightOf(open(1_000_000), 0, 1, 60_000)).toBe(20_000);
    expect(maxInFlightOf({ kind: "closed", users: 8, thinkTimeMs: 0 }, 2, 3, 5000)).toBe(2);
  });
});

type Spec = LoadPlan["spec"];

/** Runs a load with one operation on a virtual clock. Returns the completed operations and the observer's counts. */
async function run(
  changes: Partial<Spec>,
  seconds: number,
  respond: (clock: VirtualClock, context: OperationContext) => Promise<Outcome>,
) {
  const clock = new VirtualClock(1000e6);
  const spec: Spec = {
    seed: 7,
    workers: 1,
    operations: { ping: 1 },
    arrival: open(100),
    timeoutMs: 30_000,
    ...changes,
  };
  const completions: Completed[] = [];
  const counts = { offered: 0, sent: 0, dropped: 0 };
  const load = new Load(
    { spec, worker: 0, startUs: clock.nowUs(), endUs: clock.nowUs() + seconds * 1e6 },
    { operations: { ping: (context) => respond(clock, context) } },
    clock,
    {
      offered: () => {
        counts.offered += 1;
      },
      sent: () => {
        counts.sent += 1;
      },
      dropped: () => {
        counts.dropped += 1;
      },
      completed: (done) => completions.push(done),
    },
  );
  await clock.runUntil(load.run());
  return { completions, counts, load };
}

const ok: Outcome = { ok: true, endpoint: 0, attempts: 1 };
const respondAfter = (clock: VirtualClock, us: number, outcome: Outcome = ok): Promise<Outcome> =>
  new Promise((resolve) => void clock.schedule(clock.nowUs() + us, () => resolve(outcome)));

const p99 = (values: readonly number[]): number =>
  [...values].sort((a, b) => a - b)[Math.ceil(values.length * 0.99) - 1] ?? 0;

describe("load", () => {
  test("sends operations on schedule without waiting for earlier responses", async () => {
    const { completions, counts } = await run({}, 1, (clock) => respondAfter(clock, 5e6));
    expect(counts).toEqual({ offered: 100, sent: 100, dropped: 0 });
    expect(completions.map(({ intendedUs }) => intendedUs)).toEqual(
      Array.from({ length: 100 }, (_, n) => 1000e6 + n * 10_000),
    );
    expect(
      completions.every(({ intendedUs, sentUs, completedUs }) => sentUs === intendedUs && completedUs === sentUs + 5e6),
    ).toBe(true);
  });

  // The network stalls for the first second of every ten and otherwise responds within 1 ms. The arrivals in that
  // second, 10 % of the total, wait between 0 and 1 s, evenly distributed. The true p99 is thus 0.9 s at any rate.
  const stalling = (clock: VirtualClock): Promise<Outcome> => {
    const intoUs = clock.nowUs() % 10e6;
    return respondAfter(clock, intoUs < 1e6 ? 1e6 - intoUs : 1000);
  };

  test("an open load measures a p99 of 0.9 s if the network stalls for 1 s in every 10 s", async () => {
    const { completions } = await run({}, 100, stalling);
    const latency = p99(completions.map(({ intendedUs, completedUs }) => completedUs - intendedUs));
    expect(Math.abs(latency - 0.9e6) / 0.9e6).toBeLessThan(0.05);
  });

  test("a stall in the driver shows in the latency from the intended send time, but not in the time from the actual send", async () => {
    // The driver itself stalls for one second in every ten: it sends nothing, and then sends the backlog at once.
    const clock = new VirtualClock(1000e6);
    const stalledClock = {
      nowUs: () => clock.nowUs(),
      schedule: (atUs: number, callback: () => void) =>
        clock.schedule(atUs % 10e6 < 1e6 ? atUs - (atUs % 10e6) + 1e6 : atUs, callback),
    };
    const spec: Spec = { seed: 7, workers: 1, operations: { ping: 1 }, arrival: open(100), timeoutMs: 30_000 };
    const completions: Completed[] = [];
    const load = new Load(
      { spec, worker: 0, startUs: 1001e6, endUs: 1101e6 },
      { operations: { ping: () => respondAfter(clock, 1000) } },
      stalledClock,
      {
        offered: () => undefined,
        sent: () => undefined,
        dropped: () => undefined,
        completed: (done) => completions.push(done),
      },
    );
    await clock.runUntil(load.run());
    const latency = p99(completions.map(({ intendedUs, completedUs }) => completedUs - intendedUs));
    const service = p99(completions.map(({ sentUs, completedUs }) => completedUs - sentUs));
    expect(Math.abs(latency - 0.9e6) / 0.9e6).toBeLessThan(0.05);
    expect(service).toBe(1000); // This is 900 times lower than the true latency.
  });

  test("an open load reports the true p99 during periodic stalls, while a closed load underreports it", async () => {
    const reported = async (changes: Partial<Spec>) => {
      const clock = new VirtualClock(1000e6);
      const spec: Spec = {
        seed: 7,
        workers: 1,
        operations: { ping: 1 },
        arrival: open(100),
        timeoutMs: 30_000,
        ...changes,
      };
      const events = new EventLog(0);
      const recorder = new OperationStats(["ping"], 1000e6, 1000e6, events);
      const plan = { spec, worker: 0, startUs: 1000e6, endUs: 1100e6 };
      await clock.runUntil(new Load(plan, { operations: { ping: () => stalling(clock) } }, clock, recorder).run());
      const { ping } = recorder.finish(clock.nowUs());
      if (ping === undefined) {
        throw new Error("nothing was recorded");
      }
      return { latency: percentilesMs(decodeHistogram(ping.latency)), sent: ping.sent };
    };
    const trueP99Ms = 900;
    const uniform = await reported({});
    expect(uniform.sent).toBe(10_000);
    expect(Math.abs((uniform.latency?.p99 ?? 0) - trueP99Ms) / trueP99Ms).toBeLessThan(0.05);
    const poisson = await reported({ arrival: open(400, "poisson") });
    expect(Math.abs((poisson.latency?.p99 ?? 0) - trueP99Ms) / trueP99Ms).toBeLessThan(0.05);
    // One user sends 100 operations per second. Each stall delays only one of them, and the other 99 are never sent.
    const closed = await reported({ arrival: { kind: "closed", users: 1, thinkTimeMs: 9 } });
    expect(closed.sent).toBeGreaterThan(9_000);
    expect(closed.latency?.p99).toBeLessThan(2);
  });

  test("drops and counts the operations that exceed the in-flight limit", async () => {
    const { counts, completions, load } = await run({ timeoutMs: 100 }, 10, (clock) => respondAfter(clock, 1e6));
    expect(load.maxInFlight).toBe(20);
    expect(counts.offered).toBe(1000);
    expect(counts.sent + counts.dropped).toBe(1000);
    expect(counts.dropped).toBeGreaterThan(700);
    expect(completions).toHaveLength(counts.sent);
  });

  test("reports failures and timeouts with their duration", async () => {
    const failed: Outcome = { ok: false, code: "timeout", endpoint: 2, attempts: 3 };
    const { completions } = await run({}, 0.1, (clock, context) =>
      respondAfter(clock, context.remainingMs() * 1000, failed),
    );
    expect(completions).toHaveLength(10);
    expect(
      completions.every(({ completedUs, sentUs, outcome }) => completedUs - sentUs === 30e6 && outcome === failed),
    ).toBe(true);
  });

  test("abandons an operation that never settles and reports it as a timeout", async () => {
    const { completions, load } = await run({ timeoutMs: 1000 }, 0.1, () => new Promise(() => undefined));
    expect(load.hung).toBe(10);
    expect(completions.every(({ outcome }) => outcome.code === "timeout")).toBe(true);
    expect(Math.max(...completions.map(({ completedUs, sentUs }) => completedUs - sentUs))).toBeLessThan(6.1e6);
  });

  test("each user of a closed load schedules its next operation after the response and the think time", async () => {
    const arrival: RunSpec["arrival"] = { kind: "closed", users: 3, thinkTimeMs: 40 };
    const { completions } = await run({ arrival }, 1, (clock) => respondAfter(clock, 60_000));
    expect(completions).toHaveLength(30);
    expect([...new Set(completions.map(({ intendedUs }) => intendedUs))]).toEqual(
      Array.from({ length: 10 }, (_, turn) => 1000e6 + turn * 100_000),
    );
  });

  test("the number of users follows the stages of a closed load", async () => {
    const levels = [1, 3, 0.5].map((users) => ({ from: users, to: users, ms: 1_000 }));
    const arrival: RunSpec["arrival"] = { kind: "closed", users: 3, thinkTimeMs: 40, levels };
    const { completions } = await run({ arrival }, 3, (clock) => respondAfter(clock, 60_000));
    const perSecond = Map.groupBy(completions, ({ intendedUs }) => Math.floor(intendedUs / 1e6) - 1000);
    expect([0, 1, 2].map((second) => perSecond.get(second)?.length)).toEqual([10, 30, 10]);
  });

  test("users of a closed load do not accumulate pending promises from earlier operations", async () => {
    const arrival: RunSpec["arrival"] = { kind: "closed", users: 1, thinkTimeMs: 1 };
    const promises: number[] = [];
    let pending = 0;
    const stopCounting = promiseHooks.createHook({ init: () => pending++, settled: () => pending-- });
    onTestFinished(() => stopCounting());
    await run({ arrival }, 2, (clock, { sequence }) => {
      if (sequence === 100 || sequence === 900) promises.push(pending);
      return respondAfter(clock, 1000);
    });
    const [early = 0, late = Number.POSITIVE_INFINITY] = promises;
    expect(late - early).toBeLessThan(100);
  });

  // As in Keramik, all users stop when the run time is over. In-flight operations can delay the end by one response.
  test.each<[string, RunSpec["arrival"]]>([
    ["an open load", open(20)],
    ["an open Poisson load", open(20, "poisson")],
    ["a closed load", { kind: "closed", users: 4, thinkTimeMs: 150 }],
  ])("%s starts and ends on time, within 10 % of the run's duration", async (_, arrival) => {
    const startUs = 1000e6;
    const runUs = 60e6;
    const responseUs = 100_000;
    const clock = new VirtualClock(startUs);
    const sent: number[] = [];
    const completions: number[] = [];
    const spec: Spec = { seed: 7, workers: 1, operations: { ping: 1 }, arrival, timeoutMs: 30_000 };
    const load = new Load(
      { spec, worker: 0, startUs, endUs: startUs + runUs },
      { operations: { ping: () => respondAfter(clock, responseUs) } },
      clock,
      {
        offered: () => undefined,
        sent: () => undefined,
        dropped: () => undefined,
        completed: ({ sentUs, completedUs }) => {
          sent.push(sentUs - startUs);
          completions.push(completedUs - startUs);
        },
      },
    );
    await clock.runUntil(load.run());
    const doneUs = clock.nowUs() - startUs;
    expect(Math.min(...sent)).toBeLessThan(0.1 * runUs);
    expect(Math.max(...sent)).toBeGreaterThan(0.9 * runUs);
    expect(Math.max(...sent)).toBeLessThan(runUs);
    expect(Math.max(...completions)).toBeLessThanOrEqual(runUs + responseUs);
    expect(doneUs).toBeGreaterThanOrEqual(Math.max(...completions));
    expect(Math.abs(doneUs - runUs)).toBeLessThanOrEqual(0.1 * runUs);
  });

  test("operations that never complete delay the end of a closed load by only the timeout and a grace period", async () => {
    const arrival: RunSpec["arrival"] = { kind: "closed", users: 2, thinkTimeMs: 0 };
    const stuck = (): Promise<Outcome> => new Promise(() => undefined);
    const { completions } = await run({ arrival, timeoutMs: 1000 }, 60, stuck);
    const lastUs = Math.max(...completions.map(({ completedUs }) => completedUs)) - 1000e6;
    expect(lastUs).toBeGreaterThanOrEqual(60e6);
    expect(lastUs).toBeLessThanOrEqual(60e6 + 6.1e6); // The load abandons an operation 5 s after its timeout.
  });

  test("a connector that throws ends the run with its error", async () => {
    await expect(run({}, 1, () => Promise.reject(new Error("broken connector")))).rejects.toThrow("broken connector");
  });

  test("rejects an operation that the connector does not have and lists the available operations", async () => {
    await expect(run({ operations: { fly: 1 } }, 1, (clock) => respondAfter(clock, 1))).rejects.toThrow(
      'the connector has no operation "fly"; it has ping',
    );
  });

  test("the random choices of an operation do not depend on the response times of other operations", async () => {
    const randomValues = async (us: number): Promise<number[]> => {
      const samples: [number, number][] = [];
      await run({}, 1, (clock, { sequence, random }) => {
        samples.push([sequence, random.next()]);
        return respondAfter(clock, us);
      });
      return samples.sort(([a], [b]) => a - b).map(([, value]) => value);
    };
    const fast = await randomValues(10);
    expect(new Set(fast).size).toBe(100);
    expect(await randomValues(777_777)).toEqual(fast);
  });
});

test("sends the follow-up operations of a response concurrently, before the user's next operation", async () => {
  const clock = new VirtualClock(1000e6);
  const startUs = clock.nowUs();
  const sent: string[] = [];
  const spec = {
    seed: 1,
    workers: 1,
    operations: { publish: 1, find: 1 },
    timeoutMs: 1000,
    arrival: { kind: "closed", users: 1, thinkTimeMs: 0 },
  } as const;
  const next = { afterMs: 100, operation: "find", subjects: ["a", "b"] };
  const load = new Load(
    { spec, worker: 0, startUs, endUs: startUs + 250_000 },
    {
      followUps: ["find"],
      operations: {
        publish: async () => ({ ...(await respondAfter(clock, 10_000)), next }),
        find: async ({ subject }) => {
          sent.push(String(subject));
          return await respondAfter(clock, 20_000);
        },
      },
    },
    clock,
    {
      offered: () => undefined,
      sent: (operation, intendedUs) => void sent.push(`${operation} at ${(intendedUs - startUs) / 1000} ms`),
      dropped: () => undefined,
      completed: () => undefined,
    },
  );
  await clock.runUntil(load.run());
  const round = (ms: number) => [
    `publish at ${ms} ms`,
    ...["a", "b"].flatMap((subject) => [`find at ${ms + 110} ms`, subject]),
  ];
  expect(sent).toEqual([...round(0), ...round(130)]);
});

test("follow-up operations do not change the random choices of later operations in an open load", async () => {
  const randomValues = async (subjects: readonly string[]) => {
    const samples: [number, number][] = [];
    const clock = new VirtualClock(1000e6);
    const spec = { seed: 1, workers: 1, operations: { publish: 1, find: 1 }, arrival: open(100), timeoutMs: 1000 };
    const publish = async ({ sequence, random }: OperationContext) => {
      samples.push([sequence, random.next()]);
      return { ...(await respondAfter(clock, 1000)), next: { afterMs: 1, operation: "find", subjects } };
    };
    const find = () => respondAfter(clock, 1000);
    const load = new Load(
      { spec, worker: 0, startUs: 1000e6, endUs: 1001e6 },
      { followUps: ["find"], operations: { publish, find } },
      clock,
      { offered: () => undefined, sent: () => undefined, dropped: () => undefined, completed: () => undefined },
    );
    await clock.runUntil(load.run());
    return samples;
  };
  const withoutFollowUps = await randomValues([]);
  expect(withoutFollowUps).toHaveLength(100);
  expect(await randomValues(["a", "b"])).toEqual(withoutFollowUps);
});
