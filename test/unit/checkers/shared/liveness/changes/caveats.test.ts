import { describe, expect, test } from "vitest";
import { reportChanges } from "../../../../../../checkers/shared/liveness/changes/caveats.ts";
import type { Surroundings } from "../../../../../../checkers/shared/liveness/findings.ts";
import { never } from "../../../../../../checkers/shared/liveness/limits.ts";
import { judgeRecovery } from "../../../../../../checkers/shared/liveness/rule.ts";
import { doneEvent, failedEvent, type Subject } from "../../../../../../checkers/shared/liveness/subject.ts";

const kill = { index: 0, kind: "kill", actedAtMs: 20_000, members: [{ pod: "member-0" }] };
const run = { workers: [], startAtMs: 0, measureFromMs: 0, conductor: { faults: [kill] } } as unknown as Surroundings;
const load = { loadFromMs: 0, loadToMs: 120_000, nowMs: 120_000, continuesLoad: true, isMigrating: false };
const timeline = { ...load, faultsFromMs: 20_000, faultsToMs: 23_000 };

function judge(...parts: Partial<Subject>[]) {
  const chain = { property: "recovery", name: "the chain", absence: "no block", deadlineMs: 60_000, events: [] };
  const outcomes = judgeRecovery(
    parts.map((part) => ({ ...chain, ...part })),
    timeline,
  );
  return { states: outcomes.map(({ state }) => state), ...reportChanges(run, timeline, outcomes) };
}

/** Returns a chain whose next block takes the given time. */
function chainWith(intervalAt: (atMs: number) => number): Partial<Subject> {
  const events = [];
  for (let atMs = 0; atMs < load.nowMs; atMs += intervalAt(atMs)) events.push(doneEvent(atMs, atMs + intervalAt(atMs)));
  return { takes: "blocks take", events };
}

/** The chain halts for a time at the end of each period after the restart. */
const halting = (haltMs: number, periodMs: number) =>
  chainWith((atMs) => (atMs > 23_000 && (atMs - 23_000) % periodMs === periodMs - haltMs ? haltMs : 500));

const everySecond = (isGood: (second: number) => boolean) =>
  Array.from({ length: 120 }, (_, second) => (isGood(second) ? doneEvent : failedEvent)(1000 * second));

describe("a subject that has recovered", () => {
  test("gets no caveat if it is slow only for a while after the fault", () => {
    const chain = chainWith((atMs) => (atMs > 20_000 && atMs < 45_000 ? 1_000 : 500));
    expect(judge(chain)).toEqual({ states: ["held"], caveats: [], paceRatio: 1, paces: [] });
  });

  test("is stated with both figures if it stays slower", () => {
    expect(judge(chainWith((atMs) => (atMs < 20_000 ? 500 : 2_500)))).toEqual({
      states: ["held"],
      caveats: ["blocks take 2.5 s since the restart of member-0 (500 ms before)"],
      paceRatio: 0.2,
      paces: [],
    });
  });

  test("is stated with the task that takes longer, if its name does not say it", () => {
    const { events = [] } = chainWith((atMs) => (atMs < 20_000 ? 500 : 2_500));
    expect(judge({ name: "member-1", task: "to get each new block", events }).caveats).toEqual([
      "member-1 takes 2.5 s to get each new block since the restart of member-0 (500 ms before)",
    ]);
  });

  test("is stated if it keeps halting", () => {
    expect(judge(halting(4_000, 28_000)).caveats).toEqual([
      "the chain stopped 3 times for up to 4 s since the restart of member-0 (no gap was longer than 500 ms at the start)",
    ]);
  });

  test("is not stated for halts that `usualGap` declares", () => {
    expect(judge({ ...halting(4_000, 28_000), normalGapMs: 7_500 }).caveats).toEqual([]);
  });

  test("is stated if all of its gaps become as long as those that `usualGap` declares", () => {
    const chain = chainWith((atMs) => (atMs < 20_000 ? 1_000 : 4_000));
    expect(judge({ ...chain, normalGapMs: 7_500 }).caveats).toEqual([
      "blocks take 4 s since the restart of member-0 (1 s before)",
    ]);
  });

  test("is stated if it misses votes that it used to cast", () => {
    const events = everySecond((second) => second < 60 || second % 5 !== 0);
    const votes = { events, ignoredGaps: "all", goodEvents: "blocks had its vote" } as const;
    expect(judge(votes).caveats).toEqual([
      "48 of 60 blocks had its vote since second 60 of the measure phase (55 of 55 before)",
    ]);
  });

  test("is stated if it misses turns that its peers take in order", () => {
    const proposers = [0, 1, 2, 3].map((own) => ({
      events: everySecond((second) => second % 4 === own && ![60, 80].includes(second)),
      ignoredGaps: "all" as const,
      expectedShare: 0.25,
      mayBeIdle: true,
      goodEvents: `proposals came from ${own}`,
    }));
    expect(judge(...proposers)).toMatchObject({
      states: ["held", "held", "held", "held"],
      caveats: [expect.stringContaining("proposals came from 0 since")],
    });
  });
});

describe("a chain that stands still for 28 of every 32 seconds", () => {
  const stuttering = { ...halting(28_000, 32_000), normalGapMs: 45_000 };
  const stateOf = (subject: Partial<Subject>) => {
    const chain = { property: "recovery", name: "", absence: "", deadlineMs: 60_000, events: [], ...subject };
    return judgeRecovery([chain], { ...load, loadToMs: 60_000, faultsFromMs: never, faultsToMs: -never })[0]?.state;
  };

  test("fails although an objective allows each gap", () => {
    expect(stateOf({ ...stuttering, boundsOneGap: true })).toBe("violated");
  });

  test("passes if `usualGap` declares the gaps", () => {
    expect(stateOf(stuttering)).toBe("held");
  });
});
