import { describe, expect, test } from "vitest";
import { faultMs, judgeService, loadMs, type ServiceRequest } from "../../../support/recovery/simulated-service.ts";
import { caseCount } from "../../../support/slice.ts";

const forever = Number.POSITIVE_INFINITY;
const isAfterFault = ({ ms }: ServiceRequest): boolean => ms >= faultMs.from;

test("a healthy network passes without a recovery phase", async () => {
  expect(await judgeService({})).toMatchObject({
    verdict: "pass",
    waitedMs: 0,
    texts: { service: "100 of the last 100 succeeded (put at 3 pods)", readiness: "6 containers in 3 pods" },
  });
});

describe("an operation that fails when the load ends", () => {
  const failsBetween = (fromMs: number, toMs: number) => ({
    respond: ({ ms }: ServiceRequest) => (ms >= fromMs && ms < toMs ? "timeout" : undefined),
  });

  test.each([
    ["after a fault", faultMs, faultMs.from],
    ["without a fault", null, 20_000],
    ["only in the last second", null, loadMs - 1_000],
  ])("violates the property if it never succeeds again (%s)", async (_, fault, fromMs) => {
    expect(await judgeService({ fault, ...failsBetween(fromMs, forever) })).toMatchObject({
      verdict: "fail",
      texts: { service: expect.stringMatching(/^no put succeeded for 3\d(\.\d)? s.* \(timeout\); if that is normal/) },
    });
  });

  test("passes if it succeeds again in the recovery phase", async () => {
    const { verdict, texts } = await judgeService(failsBetween(20_000, loadMs + 8_000));
    expect([verdict, texts.service]).toEqual(["pass", expect.stringContaining("the load continued for")]);
  });

  test("is neither awaited nor judged if the experiment waives the property", async () => {
    const result = await judgeService({ ...failsBetween(20_000, forever), waive: ["service"] });
    expect(result).toMatchObject({ verdict: "pass", waitedMs: 0, states: { service: "not-checked" } });
  });
});

test("a fault that ends with the load is followed by the recovery phase, which decides the verdict", async () => {
  const fault = { from: 10_000, to: loadMs };
  const failsUntil = (toMs: number) => (request: ServiceRequest) =>
    isAfterFault(request) && request.ms < toMs ? "timeout" : undefined;
  expect((await judgeService({ fault, respond: failsUntil(loadMs) })).verdict).toBe("pass");
  expect((await judgeService({ fault, respond: failsUntil(forever) })).verdict).toBe("fail");
});

describe("a share of failures", () => {
  const seeds = Array.from({ length: caseCount({ full: 200, slice: 20 }) }, (_, seed) => seed);
  const verdictsOf = (respond: (request: ServiceRequest) => string | undefined) =>
    Promise.all(seeds.map(async (seed) => (await judgeService({ seed, respond })).verdict));

  test("never passes if it appears with the fault and stays", async () => {
    const verdicts = await verdictsOf((request) =>
      isAfterFault(request) && request.draw < 0.2 ? "http_500" : undefined,
    );
    expect(new Set(verdicts)).toEqual(new Set(["fail"]));
  });

  test.each([0.01, 0.1, 0.3])("never fails if it is %s during the whole run", async (share) => {
    const verdicts = await verdictsOf(({ draw }) => (draw < share ? "http_500" : undefined));
    expect(verdicts).not.toContain("fail");
    expect(verdicts.filter((verdict) => verdict === "pass").length).toBeGreaterThanOrEqual(0.9 * seeds.length);
  });

  test("is not excused by failures while the network warms up", async () => {
    const respond = ({ ms, draw }: ServiceRequest) =>
      ms < 3_000 || (ms > 12_000 && draw < 0.25) ? "reset" : undefined;
    expect((await judgeService({ respond })).verdict).toBe("fail");
  });

  test("is unknown if it consists of conflicts, which the stored data can explain", async () => {
    const result = await judgeService({
      respond: (one) => (isAfterFault(one) && one.draw < 0.3 ? "http_409" : undefined),
    });
    expect([result.verdict, result.texts.service]).toEqual(["invalid", expect.stringContaining("that may be normal")]);
  });
});

describe("a pod that declines every request after a fault", () => {
  const declinesUntil = (toMs: number) => (request: ServiceRequest) =>
    request.pod === 2 && isAfterFault(request) && request.ms < toMs ? "declined" : undefined;

  test("violates the property, although the other pods serve the whole load", async () => {
    expect(await judgeService({ respond: declinesUntil(forever) })).toMatchObject({
      verdict: "fail",
      texts: { service: expect.stringMatching(/^no put succeeded at member-2 for 3\d(\.\d)? s/) },
    });
  });

  test("passes if it serves again after the load", async () => {
    expect((await judgeService({ respond: declinesUntil(loadMs + 5_000) })).verdict).toBe("pass");
  });

  test("is found through the retries if the connector cannot be directed to it", async () => {
    const { verdict, texts } = await judgeService({ respond: declinesUntil(forever), targetsEndpoints: false });
    expect([verdict, texts.service]).toEqual(["fail", expect.stringContaining("(retried elsewhere)")]);
  });

  test("is found in a network that is too large for the load to reach every pod", async () => {
    const respond = (request: ServiceRequest) =>
      request.pod === 190 && isAfterFault(request) ? "declined" : undefined;
    expect((await judgeService({ members: 200, perSecond: 2, respond })).texts.service).toContain("at member-190");
    expect((await judgeService({ members: 200, perSecond: 2 })).texts.service).toContain("put at 200 pods");
  });
});

describe("an operation that only some pods serve", () => {
  const servedBy = (podsAt: (ms: number) => number[]) => ({
    members: 3,
    respond: ({ pod, ms }: ServiceRequest) => (podsAt(ms).includes(pod) ? undefined : "declined"),
  });

  test.each([
    ["the leader changes", (ms: number) => [ms < faultMs.from ? 0 : 1]],
    ["the leader changes during the start", (ms: number) => [ms < 3_000 ? 0 : 1]],
    ["a replica and the primary change roles", (ms: number) => (ms < faultMs.from ? [1, 2] : [0, 2])],
  ])("passes if %s", async (_, podsAt) => {
    expect((await judgeService(servedBy(podsAt))).verdict).toBe("pass");
  });

  test("fails if fewer pods serve it at the end", async () => {
    const { verdict, texts } = await judgeService(servedBy((ms) => (ms < faultMs.from ? [1, 2] : [2])));
    expect([verdict, texts.service]).toEqual(["fail", expect.stringContaining("at member-1")]);
  });
});

describe("an account whose last transaction timed out", () => {
  const lockedUntil = (toMs: number) => (request: ServiceRequest) =>
    request.account === "account-7" && isAfterFault(request) && request.ms < toMs ? "timeout" : undefined;

  test("violates the property if its next ones time out too", async () => {
    expect(await judgeService({ accounts: 128, respond: lockedUntil(forever) })).toMatchObject({
      verdict: "fail",
      texts: { service: expect.stringContaining("no put succeeded from account-7") },
    });
  });

  test("passes if its next one succeeds", async () => {
    expect((await judgeService({ accounts: 128, respond: lockedUntil(loadMs) })).verdict).toBe("pass");
  });
});

describe("a container that is not ready when the load ends", () => {
  test.each([
    ["after a fault", faultMs, "container validator of member-1 was not ready for 66 s after the last fault"],
    ["without a fault", null, "container validator of member-1 was not ready for 62.6 s"],
  ])("fails the run if it stays so for a minute (%s)", async (_, fault, readiness) => {
    const result = await judgeService({ fault, unready: { from: 11_000, to: forever } });
    expect(result).toMatchObject({ verdict: "fail", texts: { readiness: expect.stringContaining(readiness) } });
  });

  test("is awaited, and the run passes once it is ready", async () => {
    const result = await judgeService({ unready: { from: 11_000, to: loadMs + 20_000 } });
    expect(result).toMatchObject({ verdict: "pass", waitedMs: expect.closeTo(21_000, -3.5) });
  });

  test("is not awaited if the experiment waives the property", async () => {
    const result = await judgeService({ unready: { from: 11_000, to: forever }, waive: ["readiness"] });
    expect(result).toMatchObject({ verdict: "pass", waitedMs: 0 });
  });
});

test("a pod that keeps becoming unready fails the run, and one that does so once passes after 20 s", async () => {
  expect(await judgeService({ flapsAtMs: [20_000, 36_000, 52_000, 68_000, 84_000, 100_000] })).toMatchObject({
    verdict: "fail",
    texts: { readiness: expect.stringMatching(/^member-1 stopped \d times in/) },
  });
  expect(await judgeService({ flapsAtMs: [20_000] })).toMatchObject({
    verdict: "pass",
    waitedMs: expect.closeTo(16_000, -3.5),
  });
});

describe("failures that come and go", () => {
  const inCycles = (cycles: number) => (ms: number) =>
    ms >= 14_000 && ms < 14_000 + 11_000 * cycles && (ms - 14_000) % 11_000 < 4_000;

  test("fail the run if they keep returning, although the load ends in a healthy phase", async () => {
    const { verdict, texts } = await judgeService({ respond: ({ ms }) => (inCycles(99)(ms) ? "http_503" : undefined) });
    expect([verdict, texts.service]).toEqual([
      "fail",
      expect.stringMatching(/^(put stopped \d times|\d+ of \d+ put operations succeeded)/),
    ]);
  });

  test("pass once the recovery has held for 20 s", async () => {
    const { verdict, waitedMs } = await judgeService({
      respond: ({ ms }) => (inCycles(2)(ms) ? "http_503" : undefined),
    });
    expect(verdict).toBe("pass");
    expect(waitedMs).toBeGreaterThanOrEqual(19_000);
  });

  test("fail the run if they affect one pod, although retries at other pods hide them", async () => {
    const respond = (request: ServiceRequest) =>
      request.pod === 2 && isAfterFault(request) && request.draw < 0.4 ? "declined" : undefined;
    const { verdict, texts } = await judgeService({ respond });
    expect([verdict, texts.service]).toEqual(["fail", expect.stringContaining("put operations succeeded at member-2")]);
  });
});

describe("the leader", () => {
  const afterFault = (leaders: (number | null | undefined)[]) => (member: number, ms: number) =>
    ms < faultMs.from ? 0 : leaders[member];

  test("may change", async () => {
    const result = await judgeService({ leaderOf: afterFault([1, 1, 1]) });
    expect(result).toMatchObject({ verdict: "pass", waitedMs: 0, texts: { leadership: "3 members named member-1" } });
  });

  test("is checked although the conductor does not answer when the load ends", async () => {
    const { states } = await judgeService({ leaderOf: afterFault([0, 0, null]), conductorDownUntilMs: loadMs + 5_000 });
    expect(states.leadership).toBe("violated");
  });

  test.each([
    [[0, 0, null], "member-2 named no leader for 3"],
    [[1, 1, 2], "member-2 followed member-2 instead of member-1 for 3"],
    [[0, 0, undefined], "member-2 named no leader for 3"],
  ])("must be the same at all members, and %j fails", async (leaders, leadership) => {
    expect(await judgeService({ leaderOf: afterFault(leaders) })).toMatchObject({
      verdict: "fail",
      texts: { leadership: expect.stringContaining(leadership) },
    });
  });

  test("need not be known to a member that did not know it at the start", async () => {
    expect((await judgeService({ leaderOf: (member) => (member === 2 ? null : 0) })).verdict).toBe("pass");
  });
});

test("a member that a request removes need not be ready, serve or know the leader", async () => {
  const result = await judgeService({
    removed: 1,
    unready: { from: faultMs.from, to: forever },
    respond: (request) => (request.pod === 1 && isAfterFault(request) ? "http_400" : undefined),
    leaderOf: (member, ms) => (member === 1 && ms >= faultMs.from ? null : 0),
  });
  expect(result).toMatchObject({ verdict: "pass", waitedMs: 0 });
});

test("a run is invalid if no operation was sent in the time that `recover` allows", async () => {
  const { verdict, texts } = await judgeService({ perSecond: 0.2, recoverMs: 2_000 });
  expect([verdict, texts.service]).toEqual(["invalid", expect.stringContaining("too little load followed")]);
});
