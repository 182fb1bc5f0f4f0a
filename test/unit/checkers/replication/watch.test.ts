import { join } from "node:path";
import fc from "fast-check";
import { asyncBufferFromFile, parquetReadObjects } from "hyparquet";
import { describe, expect, test } from "vitest";
import { ReplicationWatch } from "../../../../checkers/replication/watch.ts";
import type { ReplicationResult } from "../../../../schema/results/run-files.ts";
import { logNormal, uniformRandom } from "../../../support/random.ts";
import { acknowledged, observeOf, StubPeer } from "../../../support/stubs/stub-peers.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";
import { VirtualClock } from "../../../support/virtual-clock.ts";

const startUs = 1_700_000_000_000_000;
const neverAborted = new AbortController().signal;

interface Row {
  readonly event: string;
  readonly member: number;
  readonly accepted_us: bigint;
  readonly not_before_us: bigint | null;
  readonly seen_us: bigint | null;
  readonly state: string;
}

interface Fixture {
  readonly clock: VirtualClock;
  readonly peers: readonly StubPeer[];
  readonly watch: ReplicationWatch;
}

/** Creates peers, runs `act` and waits for the observation to end. Times are in µs after the start. */
async function observe(
  act: (fixture: Fixture) => void,
  { count = 2, deadlineMs = 1_000, warmupUs = 0 } = {},
): Promise<{ rows: Row[]; result: ReplicationResult; endUs: number }> {
  const clock = new VirtualClock(startUs);
  const peers = Array.from({ length: count }, (_, ordinal) => new StubPeer(ordinal, clock));
  const endpoints = peers.map(({ endpoint }) => endpoint);
  const watch = new ReplicationWatch(
    { endpoints, deadlineMs, timeoutMs: 5_000, worker: 0, measureFromUs: startUs + warmupUs },
    observeOf(peers),
    clock,
    neverAborted,
  );
  act({ clock, peers, watch });
  const folder = await temporaryFolder();
  const file = join(folder, "replication.parquet");
  let result: ReplicationResult | undefined;
  let endUs = 0;
  await clock.runUntil(
    (async () => {
      await new Promise<void>((resolve) => clock.schedule(startUs + lastActUs, resolve));
      await watch.settled(neverAborted);
      endUs = clock.nowUs() - startUs;
      result = await watch.stop();
    })(),
  );
  await watch.write(file);
  const rows = (await parquetReadObjects({ file: await asyncBufferFromFile(file) })) as unknown as Row[];
  if (result === undefined) {
    throw new Error("observation never ended");
  }
  return { rows, result, endUs };
}

/** All actions of a test are scheduled before this time. */
const lastActUs = 60_000_000;

function write({ clock, watch }: Fixture, event: string, acceptedUs: number, acceptedBy = 0): void {
  clock.schedule(startUs + acceptedUs, () =>
    watch.completed(acknowledged(event, startUs + acceptedUs, acceptedBy), true),
  );
}

const afterUs = (row: Row | undefined): number | null =>
  row === undefined || row.seen_us === null ? null : Number(row.seen_us - row.accepted_us);
const rowOf = (rows: Row[], event: string, member: number): Row | undefined =>
  rows.find((row) => row.event === event && row.member === member);

describe("replication tracking", () => {
  test("records when each event became visible on each member, whether before or after its acknowledgement", async () => {
    const { rows, result, endUs } = await observe((fixture) => {
      const random = uniformRandom(5);
      for (let index = 0; index < 500; index += 1) {
        const acceptedUs = 1_000_000 + index * 10_000;
        write(fixture, `e${index}`, acceptedUs, index % 2);
        fixture.peers[0]?.show(`e${index}`, startUs + acceptedUs - 1_000);
        fixture.peers[1]?.show(`e${index}`, startUs + acceptedUs + Math.round(logNormal(random, 40_000, 0.5)));
      }
    });
    const random = uniformRandom(5);
    for (let index = 0; index < 500; index += 1) {
      // Member 0 has the event 1000 µs before the acknowledgement, and its report takes 300 µs to arrive.
      expect(afterUs(rowOf(rows, `e${index}`, 0))).toBe(-700);
      expect(afterUs(rowOf(rows, `e${index}`, 1))).toBe(Math.round(logNormal(random, 40_000, 0.5)) + 300);
    }
    expect(rows).toHaveLength(1000);
    expect(new Set(rows.map(({ state }) => state))).toEqual(new Set(["seen"]));
    expect(result).toMatchObject({ events: 500, duplicates: 0, unclaimed: 0 });
    expect(result.members.map(({ reports, streams, gaps }) => [reports, streams, gaps])).toEqual([
      [500, 1, []],
      [500, 1, []],
    ]);
    expect(endUs).toBe(lastActUs); // No events were pending.
  });

  test("counts a duplicate event once, at its first time, and excludes an event that the worker did not write", async () => {
    const { rows, result } = await observe((fixture) => {
      write(fixture, "a", 1_000_000);
      const [first, second] = fixture.peers;
      first?.show("a", startUs + 1_000_000);
      second?.show("a", startUs + 1_005_000);
      first?.show("a", startUs + 1_002_000); // The second peer has not reported the event yet.
      second?.show("stranger", startUs + 1_000_000);
    });
    expect(rows.map(afterUs)).toEqual([300, 5_300]);
    expect(result).toMatchObject({ events: 1, duplicates: 1, unclaimed: 1 });
  });

  test("waits until the deadline and then marks an event as missing on a member that never reports it", async () => {
    const { rows, endUs } = await observe(
      (fixture) => {
        write(fixture, "a", lastActUs - 100_000);
        fixture.peers[0]?.show("a", startUs + lastActUs - 90_000);
      },
      { deadlineMs: 2_000 },
    );
    expect(rows.map(({ state }) => state)).toEqual(["seen", "missing"]);
    expect(endUs).toBeGreaterThanOrEqual(lastActUs + 1_900_000);
    expect(endUs).toBeLessThan(lastActUs + 2_000_000);
  });

  test("marks an event as unknown instead of missing if observation ends before the deadline", async () => {
    const clock = new VirtualClock(startUs);
    const peer = new StubPeer(0, clock);
    const plan = { endpoints: [peer.endpoint], deadlineMs: 60_000, timeoutMs: 1_000, worker: 0 };
    const watch = new ReplicationWatch(plan, observeOf([peer]), clock, neverAborted);
    watch.completed(acknowledged("a", startUs), true);
    await clock.runUntil(watch.settled(AbortSignal.abort()).then(() => watch.stop()));
    const folder = await temporaryFolder();
    await watch.write(join(folder, "file"));
    const rows = await parquetReadObjects({ file: await asyncBufferFromFile(join(folder, "file")) });
    expect(rows).toMatchObject([{ event: "a", state: "unknown", seen_us: null }]);
  });
});

describe("when a member's event feed is interrupted, replication tracking", () => {
  test("marks only the events during the interruption as unknown if the feed cannot replay missed events", async () => {
    const { rows, result } = await observe((fixture) => {
      const [, second] = fixture.peers;
      if (second !== undefined) {
        second.replaysMissedEvents = false;
        second.interrupt(startUs + 10_000_000, startUs + 12_000_000);
      }
      ["before", "during", "after"].forEach((event, index) => {
        const acceptedUs = 5_000_000 + index * 6_000_000;
        write(fixture, event, acceptedUs);
        for (const peer of fixture.peers) {
          peer.show(event, startUs + acceptedUs + 1_000);
        }
      });
      write(fixture, "lost", 30_000_000);
      fixture.peers[0]?.show("lost", startUs + 30_001_000);
    });
    const states = ["before", "during", "after", "lost"].map((event) => rowOf(rows, event, 1)?.state);
    expect(states).toEqual(["seen", "unknown", "seen", "missing"]);
    const gaps = result.members[1]?.gaps ?? [];
    expect(gaps).toHaveLength(1);
    expect(gaps[0]).toMatchObject({ why: "refused by the test" });
    // The gap starts at the last received message, because the stream may have been dead since then.
    expect(gaps[0]?.fromMs).toBe((startUs + 5_001_300) / 1000);
    expect(gaps[0]?.toMs).toBeGreaterThanOrEqual((startUs + 12_000_000) / 1000);
    expect(gaps[0]?.toMs).toBeLessThan((startUs + 12_200_000) / 1000);
    expect(result.members[0]?.gaps).toEqual([]);
  });

  test("misses no events if the feed can replay them, and uses the member's timestamps for the replayed events", async () => {
    const { rows, result } = await observe(
      (fixture) => {
        const [, second] = fixture.peers;
        if (second !== undefined) {
          second.offsetUs = -7_654_321; // The member's clock is off by several seconds.
          second.interrupt(startUs + 10_000_000, startUs + 12_000_000);
        }
        for (const [event, acceptedUs] of [
          ["before", 9_000_000],
          ["during", 11_000_000],
        ] as const) {
          write(fixture, event, acceptedUs);
          for (const peer of fixture.peers) {
            peer.show(event, startUs + acceptedUs + 40_000);
          }
        }
      },
      { deadlineMs: 5_000 },
    );
    expect(rows.map(afterUs)).toEqual([40_300, 40_300, 40_300, 40_300]);
    expect(result.members[1]).toMatchObject({ streams: 2, gaps: [] });
  });

  test("dates a missed event between the last message and the reconnection if the feed reports only how far it has advanced", async () => {
    const clock = new VirtualClock(startUs);
    const { endpoint } = new StubPeer(0, clock);
    const plan = { endpoints: [endpoint], deadlineMs: 9_000, timeoutMs: 1_000, worker: 0 };
    let streams = 0;
    const until = (us: number) => new Promise<void>((resolve) => clock.schedule(startUs + us, resolve));
    const watch = new ReplicationWatch(
      plan,
      async (feed, signal) => {
        streams += 1;
        expect(feed.cursor).toBe(streams === 1 ? null : "2");
        feed.delivered((delivery) => {
          delivery.opened(true);
          const upTo = streams === 1 ? 1 : 4;
          delivery.caughtUp((event) => Number(event) <= upTo, true);
        });
        if (streams === 1) {
          await until(1_000_000);
          feed.delivered((delivery) => {
            delivery.seen("2");
            delivery.reached("2");
          });
          await until(3_000_000);
          throw new Error("gone");
        }
        await new Promise<void>((resolve) => signal.addEventListener("abort", () => resolve()));
      },
      clock,
      neverAborted,
    );
    for (const [event, us] of [
      ["2", 900_000],
      ["3", 2_000_000],
      ["4", 5_000_000],
    ] as const) {
      clock.schedule(startUs + us, () => watch.completed(acknowledged(event, startUs + us), true));
    }
    await clock.runUntil(
      until(5_100_000)
        .then(() => watch.settled(neverAborted))
        .then(() => watch.stop()),
    );
    const folder = await temporaryFolder();
    await watch.write(join(folder, "file"));
    const rows = (await parquetReadObjects({
      file: await asyncBufferFromFile(join(folder, "file")),
    })) as unknown as Row[];
    expect(rows.map(({ state }) => state)).toEqual(["seen", "seen", "seen"]);
    expect(rows.map(afterUs)).toEqual([100_000, 1_100_000, -1_900_000]);
    expect(rows.map((row) => row.not_before_us)).toEqual([
      null,
      BigInt(startUs + 1_000_000),
      BigInt(startUs + 1_000_000),
    ]);
  });
});

test("records every event once per member with correct time bounds, for any order and any feed interruptions", async () => {
  const eventTimes = fc.array(
    fc.record({
      acceptedMs: fc.integer({ min: 0, max: 5_000 }),
      delays: fc.array(fc.integer({ min: -50, max: 900 }), { minLength: 3, maxLength: 3 }),
    }),
    { minLength: 1, maxLength: 40 },
  );
  const interruption = fc.record({
    member: fc.nat(2),
    fromMs: fc.integer({ min: 0, max: 5_000 }),
    forMs: fc.integer({ min: 1, max: 900 }),
  });
  await fc.assert(
    fc.asyncProperty(eventTimes, fc.array(interruption, { maxLength: 3 }), async (events, interruptions) => {
      const { rows } = await observe(
        (fixture) => {
          for (const { member, fromMs, forMs } of interruptions) {
            fixture.peers[member]?.interrupt(startUs + fromMs * 1_000, startUs + (fromMs + forMs) * 1_000);
          }
          events.forEach(({ acceptedMs, delays }, index) => {
            write(fixture, `e${index}`, 1_000_000 + acceptedMs * 1_000);
            fixture.peers.forEach((peer, member) => {
              peer.show(`e${index}`, startUs + 1_000_000 + (acceptedMs + (delays[member] ?? 0)) * 1_000);
            });
          });
        },
        { count: 3 },
      );
      expect(rows).toHaveLength(events.length * 3);
      expect(rows.filter(({ state }) => state !== "seen")).toEqual([]);
      for (const row of rows) {
        const shownUs = (events[Number(row.event.slice(1))]?.delays[row.member] ?? 0) * 1_000;
        const upperUs = afterUs(row) ?? Number.NaN;
        const lowerUs = row.not_before_us === null ? upperUs : Number(row.not_before_us - row.accepted_us);
        expect(upperUs).toBeGreaterThanOrEqual(shownUs);
        // Live events spend 300 µs in transit. Replayed events do not.
        expect(lowerUs).toBeLessThanOrEqual(shownUs + 300);
      }
    }),
    { numRuns: 25 },
  );
});

test.each([
  ["ignores a late report in the warm-up", 1_000_000, 0],
  ["includes a late report in the measure phase", 6_000_000, 80],
])("the lag of a feed %s", async (_, lateAtUs, lagMs) => {
  const { result } = await observe(
    ({ clock, peers: [peer = expect.fail()] }) => {
      for (let atUs = 500_000; atUs < 10_000_000; atUs += 500_000) {
        clock.schedule(startUs + atUs - 1_000, () => {
          peer.transitUs = atUs === lateAtUs ? 80_300 : 300;
        });
        peer.show(`event-${atUs}`, startUs + atUs);
      }
    },
    { warmupUs: 5_000_000 },
  );
  expect(result.members[0]?.lagMs?.p99).toBeCloseTo(lagMs, 0);
});
