import { describe, expect, test } from "vitest";
import { reportOutcomes, type Surroundings } from "../../../../../checkers/shared/liveness/findings.ts";
import { never } from "../../../../../checkers/shared/liveness/limits.ts";
import { judgeRecovery } from "../../../../../checkers/shared/liveness/rule.ts";
import { doneEvent, failedEvent, type Subject } from "../../../../../checkers/shared/liveness/subject.ts";
import type { Timeline } from "../../../../../checkers/shared/liveness/timeline.ts";

const run = {
  workers: [],
  startAtMs: 0,
  measureFromMs: 0,
  spec: { phases: { measureMs: 60_000 } },
} as unknown as Surroundings;
const timesUntil = (toMs: number) => Array.from({ length: toMs / 100 }, (_, index) => 100 * index);

function report(subjects: readonly Partial<Subject>[], changes: Partial<Timeline>) {
  const load = { loadFromMs: 0, loadToMs: 60_000, nowMs: 60_000, continuesLoad: true, isMigrating: false };
  const timeline = { ...load, faultsFromMs: never, faultsToMs: -never, ...changes };
  const pay = { property: "service", name: "pay", absence: "no pay succeeded", deadlineMs: 30_000, events: [] };
  const outcomes = judgeRecovery(
    subjects.map((subject) => ({ ...pay, ...subject })),
    timeline,
  );
  return reportOutcomes(run, timeline, outcomes, { kind: "no-recovery" });
}

describe("the headline of a violation", () => {
  /** Four members take turns, and the broken ones fail from 15 s. */
  function violationOf(broken: readonly number[], failsElsewhere = (_: number) => false) {
    const memberAt = (ms: number) => (ms / 100) % 4;
    const fails = (ms: number) => ms > 15_000 && (broken.includes(memberAt(ms)) || failsElsewhere(ms));
    const events = timesUntil(65_000).map((ms) => (fails(ms) ? failedEvent(ms) : doneEvent(ms)));
    const members = [0, 1, 2, 3].map((member) => ({
      member,
      name: `pay at member-${member}`,
      absence: `no pay succeeded at member-${member}`,
      events: events.filter(({ dueMs }) => memberAt(dueMs) === member),
    }));
    return report([{ events, isStrict: true, goodEvents: "payments succeeded" }, ...members], { nowMs: 65_000 })
      ?.violation;
  }

  test("names the only member at fault, and keeps the figure of the network", () => {
    expect(violationOf([2])).toMatchObject({
      cause: expect.stringMatching(/^no pay succeeded at member-2 for/),
      text: expect.stringMatching(/; overall, \d+ of \d+ payments succeeded in the last [\d.]+ s; if that/),
    });
  });

  test("names no member if several are at fault, or if most failures are elsewhere", () => {
    for (const violation of [violationOf([1, 2]), violationOf([2], (ms) => ms % 300 !== 0)])
      expect(violation?.cause).toMatch(/^\d+ of \d+ payments succeeded/);
  });
});

describe("an undecided property", () => {
  const events = timesUntil(60_000).map((ms) => doneEvent(ms));
  const lags = [
    { atMs: 0, lagMs: 0 },
    { atMs: 59_000, lagMs: 4_000 },
  ];
  const lateFault = { faultsFromMs: 2_000, faultsToMs: 57_000 };

  test.each([{ events }, { mayBeIdle: true, lags }])(
    "claims no damage if the load ended right after the fault (%#)",
    (subject) => {
      expect(report([subject], lateFault)?.unknown?.text).toBe(
        "the load ended too soon after the fault to judge this.",
      );
    },
  );

  test("still states damage that was seen after a late fault", () => {
    const failing = timesUntil(65_000).map((ms) => (ms < 50_000 ? doneEvent(ms) : failedEvent(ms)));
    const subjects = [{ events }, { events: failing, absence: "no get succeeded" }];
    expect(report(subjects, { ...lateFault, nowMs: 65_000 })?.unknown?.text).toMatch(/^no get succeeded for 7.9 s/);
  });

  test("does not give a duration for a lag that was seen once", () => {
    expect(report([{ events, lags }], {})?.unknown?.text).toMatch(/^pay fell 4 s behind, against a usual lag/);
  });
});
