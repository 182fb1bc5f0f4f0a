import { expect, test } from "vitest";
import { measureIdleNoise } from "../../../../workloads/core/idle-noise.ts";
import { VirtualClock } from "../../../support/virtual-clock.ts";

const neverAborted = new AbortController().signal;

async function measure(leadUs: number, roundTripMs: (requestNumber: number) => Promise<number>) {
  const clock = new VirtualClock(1000e6);
  let requests = 0;
  const conductor = {
    roundTripMs: () => {
      requests += 1;
      return roundTripMs(requests);
    },
  };
  const work = measureIdleNoise(clock, 1000e6 + leadUs, conductor, neverAborted);
  await clock.runUntil(work);
  return { idle: await work, requestCount: requests, leftUs: 1000e6 + leadUs - clock.nowUs() };
}

test("the measurement of idle round-trip times ends before the load starts and includes every request", async () => {
  const { idle, requestCount, leftUs } = await measure(1_250_300, (count) => Promise.resolve(count === 7 ? 9 : 2));
  expect(leftUs).toBe(50_000);
  expect(idle?.windowMs).toBe(1_200.3);
  expect(requestCount).toBe(121);
  expect(idle?.roundTripMs?.p50).toBeCloseTo(2, 2);
  expect(idle?.roundTripMs?.max).toBeCloseTo(9, 1);
});

test("reports no round-trip times if the conductor does not respond", async () => {
  const { idle, leftUs } = await measure(1_250_300, () => Promise.reject(new Error("refused")));
  expect(leftUs).toBe(50_000);
  expect(idle).toMatchObject({ windowMs: 1_200.3, roundTripMs: null });
});

test("skips the idle measurement if too little time remains before the load starts", async () => {
  const { idle, requestCount } = await measure(240_000, () => Promise.resolve(1));
  expect([idle, requestCount]).toEqual([undefined, 0]);
});
