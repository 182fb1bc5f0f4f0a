import { expect, test } from "vitest";
import { faultMs, judgeService, loadMs, type SimulatedService } from "../../../support/recovery/simulated-service.ts";

type Status = number | string | undefined;

/** All members answer with `before`. Member 1 answers with `after` from the fault until `untilMs`. */
const changing = (before: Status, after: Status, untilMs = Number.POSITIVE_INFINITY): SimulatedService => ({
  pageOf: (member, ms) => (member === 1 && ms >= faultMs.from && ms < untilMs ? after : before),
});

test.each([
  [200, 502],
  [200, 404],
  [302, "ECONNREFUSED"],
  [404, 500],
  [200, "timeout"],
])("a port that answers %s at the start and %s for good fails the run, which names its pod", async (before, after) => {
  const { verdict, texts } = await judgeService(changing(before, after));
  expect(verdict).toBe("fail");
  expect(texts.exposure).toMatch(new RegExp(`^member-1 did not serve members-http for .* \\(GET /: ${after}\\)`));
});

test.each([
  [200, 200],
  [302, 302],
  [401, 401],
  [404, 404],
  [405, 405],
  [200, 302],
  [404, 200],
  [200, 429],
])("a port that answers %s at the start and %s at the end passes without further load", async (before, after) => {
  expect(await judgeService(changing(before, after))).toMatchObject({
    verdict: "pass",
    states: { exposure: "held" },
    texts: { exposure: `members-http (GET /: ${before})` },
    blindSpots: expect.arrayContaining(["other requests to members-http than `GET /` and its redirects"]),
    waitedMs: 0,
  });
});

test.each([502, "timeout"])("a port that recovers from %s within the deadline passes", async (status) => {
  const { verdict, states, waitedMs } = await judgeService(changing(200, status, loadMs + 40_000));
  expect([verdict, states.exposure]).toEqual(["pass", "held"]);
  expect(waitedMs).toBeGreaterThan(40_000);
});

test("a port that fails one request in five, also at the start, passes", async () => {
  let requests = 0;
  const pageOf = () => (requests++ % 5 === 0 ? 503 : 200);
  expect(await judgeService({ pageOf })).toMatchObject({ verdict: "pass", states: { exposure: "held" } });
});

test("a port that begins to answer during the start is judged", async () => {
  const { verdict } = await judgeService({ pageOf: (_, ms) => (ms >= 4_000 && ms < faultMs.from ? 200 : 502) });
  expect(verdict).toBe("fail");
});

test.each([503, "not HTTP", "timeout"])("a port that answers %s from the start is not checked", async (status) => {
  expect(await judgeService({ members: 1, pageOf: () => status })).toMatchObject({
    verdict: "pass",
    states: { exposure: "not-checked" },
    blindSpots: expect.arrayContaining([
      `whether members-http works: member-0 did not serve it at the start (GET /: ${status})`,
    ]),
  });
});

test.each([503, 404])("if only the leader serves a port and the others answer %s, it may change", async (status) => {
  const leading = (successor: number): SimulatedService => ({
    pageOf: (member, ms) => (member === (ms < faultMs.from ? 0 : successor) ? 200 : status),
  });
  expect(await judgeService(leading(2))).toMatchObject({ verdict: "pass", waitedMs: 0 });
  expect(await judgeService(leading(-1))).toMatchObject({ verdict: "fail" });
});

test("a pass names the one pod that could not be judged", async () => {
  const { states, blindSpots } = await judgeService({ pageOf: (member) => (member === 2 ? 503 : 200) });
  expect(states.exposure).toBe("held");
  expect(blindSpots).toContain("whether members-http works: member-2 did not serve it at the start (GET /: 503)");
});

test("a name that no longer resolves makes the run invalid, and an outage of DNS that ends does not", async () => {
  expect(await judgeService(changing(200, undefined))).toMatchObject({ verdict: "invalid" });
  expect(await judgeService(changing(200, undefined, loadMs + 80_000))).toMatchObject({ verdict: "pass" });
});

test.each<[string, SimulatedService]>([
  ["is removed", { removed: 1 }],
  ["may stay unready", { unready: { from: faultMs.from, to: Number.POSITIVE_INFINITY }, waive: ["readiness"] }],
  ["has a waiver", { waive: ["exposure"] }],
])("the run does not wait for the port of a member that %s", async (_, settings) => {
  expect(await judgeService({ ...changing(200, 502), ...settings })).toMatchObject({ verdict: "pass", waitedMs: 0 });
});

test("a network without exposed ports does not have the property", async () => {
  expect((await judgeService({})).states).not.toHaveProperty("exposure");
});
