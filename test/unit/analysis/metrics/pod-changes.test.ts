import { expect, test } from "vitest";
import { conclusion } from "../../../../analysis/report/conclusion.ts";
import type { PodRecord } from "../../../../schema/network/member-pods.ts";
import { analyseSimulatedRun, shortRun } from "../../../support/results/analysed-run.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";
import { startAtMs } from "../../../support/results/operation-results.ts";
import type { RunOptions } from "../../../support/results/results.ts";

const crash = { container: "kv", atMs: startAtMs + 5_000, exitCode: 3, reason: "Error" };

/** Analyses a run with these container exits of kv-1. The run has no faults unless `options` adds them. */
const analyseWithExits = (exits: PodRecord["ends"], options: RunOptions = {}) =>
  analyseSimulatedRun({
    killAtMs: null,
    editConductor: (conductor) => ({
      ...conductor,
      members: { pods: [podRecord("kv-0"), podRecord("kv-1", { ends: exits }), podRecord("kv-2")] },
    }),
    ...options,
  });

test("a member crash fails an otherwise passing run, and the summary names the pod and the exit code", async () => {
  const { summary } = await analyseWithExits([crash, { ...crash, atMs: crash.atMs + 900 }]);
  expect(summary).toMatchObject({ verdict: "fail", valid: true, metrics: { restarts: 2 } });
  expect(summary.objectives.filter(({ met }) => !met)).toMatchObject([
    {
      metric: "restarts",
      max: 0,
      value: 2,
      implied: true,
      reason: expect.stringContaining("kv-1: container kv ended: Error, exit code 3, and 1 other exit"),
    },
  ]);
  expect(conclusion(summary)).toBe("the run failed because kv-1 crashed with exit code 3.");
  expect(summary.members?.changes).toMatchObject([{ pod: "kv-1", by: "itself" }, { by: "itself" }]);
});

test("an objective on restarts sets how many crashes are allowed", async () => {
  const allowing = (max: number) => ({ objectives: [...(shortRun.objectives ?? []), { metric: "restarts", max }] });
  expect((await analyseWithExits([crash], allowing(1))).summary.verdict).toBe("pass");
  expect((await analyseWithExits([crash, crash], allowing(1))).summary.verdict).toBe("fail");
});

test("an exit during or shortly after a pause is attributed to the fault and not counted as a restart", async () => {
  const actedAtMs = startAtMs + 4_000;
  const paused = (exits: PodRecord["ends"]) =>
    analyseWithExits(exits, {
      editConductor: (conductor) => {
        const member = {
          pod: "kv-1",
          ordinal: 1,
          role: "follower",
          uid: "uid-kv-1",
          paused: true,
          replacementUid: null,
        };
        const evidence = {
          members: [{ ...member, goneAtMs: actedAtMs + 9, readyAtMs: actedAtMs + 2_000 }],
          observations: [],
        };
        const leader = { leaderBefore: "kv-0", leaderAfter: null, leaderAfterAtMs: null };
        const fault = {
          index: 0,
          kind: "pause" as const,
          forMs: 2_000,
          plannedAtMs: actedAtMs,
          actedAtMs,
          applied: true,
        };
        const pods = [podRecord("kv-0"), podRecord("kv-1", { ends: exits }), podRecord("kv-2")];
        return { ...conductor, faults: [{ ...fault, ...evidence, ...leader }], members: { pods } };
      },
    });
  const exitAt = (ms: number) => ({ ...crash, atMs: actedAtMs + ms });
  expect((await paused([exitAt(1_000), exitAt(2_500)])).summary.metrics.restarts).toBe(0);
  expect((await paused([exitAt(-500), exitAt(8_000)])).summary.metrics.restarts).toBe(2);
});

test.each([
  { exits: 2, readyAtMs: null, restarts: 2 },
  { exits: 2, readyAtMs: startAtMs + 6_000, restarts: 0 },
  { exits: 1, readyAtMs: null, restarts: 0 },
])(
  "after a kill, container exits in the new pod count as restarts only if that pod stays in a crash loop: %o",
  async ({ exits, readyAtMs, restarts }) => {
    const { summary } = await analyseSimulatedRun({
      editConductor: (conductor) => ({
        ...conductor,
        faults: conductor.faults.map((fault) => ({
          ...fault,
          actedAtMs: crash.atMs - 1_000,
          members: fault.members.map((member) => ({ ...member, replacementUid: "uid-kv-1", readyAtMs })),
        })),
        members: { pods: [podRecord("kv-1", { ends: Array.from({ length: exits }, () => ({ ...crash })) })] },
      }),
    });
    expect(summary.metrics.restarts).toBe(restarts);
  },
);

test("deleting a pod just before the load is reported as one change, even if its replacement is not ready when the load starts", async () => {
  const deleted = podRecord("kv-1", { goneAtMs: startAtMs - 900 });
  const replacement = podRecord("kv-1", { uid: "new", seenAtMs: startAtMs - 500, readyAtMs: startAtMs + 2_000 });
  const pods = [podRecord("kv-0"), deleted, replacement, podRecord("kv-2")];
  const { summary } = await analyseWithExits([], {
    editConductor: (conductor) => ({ ...conductor, members: { pods } }),
  });
  expect(summary.verdict).toBe("invalid");
  expect(summary.members?.changes).toMatchObject([{ pod: "kv-1", by: "others", what: "deleted" }]);
});
