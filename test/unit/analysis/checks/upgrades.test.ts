import { expect, test } from "vitest";
import { runFindingsOf } from "../../../../analysis/fault-search/run-findings.ts";
import { versionFigure } from "../../../../analysis/report/charts/versions.ts";
import { describeFaults } from "../../../../analysis/report/fault-narrative.ts";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import { renderSummary } from "../../../../analysis/report/terminal.ts";
import type { PodRecord } from "../../../../schema/network/member-pods.ts";
import type { ConductorResult } from "../../../../schema/results/run-files.ts";
import type { Summary } from "../../../../schema/results/summary.ts";
import type { FaultEvidence, PlannedUpgrade } from "../../../../schema/run/spec.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";

const newVersion = { image: "orrery/kv:2", revision: "kv-2" };

/** Adds evidence of a 2 s upgrade of kv-2, 4 s into the measure phase, and a record of its replacement pod. */
function withUpgrade(observed: typeof newVersion, conductor: ConductorResult): ConductorResult {
  const actedAtMs = (conductor.startAtMs ?? 0) + 6_000;
  const goneAtMs = actedAtMs + 100;
  const readyAtMs = actedAtMs + 2_000;
  const member = { pod: "kv-2", ordinal: 2, role: "follower", uid: "uid-kv-2", replacementUid: "new" };
  const leader = { leaderBefore: "kv-0", leaderAfter: null, leaderAfterAtMs: null };
  const fault = { index: 0, kind: "upgrade" as const, image: newVersion.image, applied: true, observations: [] };
  const containers = [{ name: "kv", image: observed.image, digest: null, endedBefore: 0 }];
  const { pods } = conductor.members ?? { pods: [] };
  return {
    ...conductor,
    faults: [{ ...fault, ...leader, plannedAtMs: actedAtMs, actedAtMs, members: [{ ...member, goneAtMs, readyAtMs }] }],
    members: {
      pods: [
        ...pods.map((pod) => (pod.uid === member.uid ? { ...pod, goneAtMs } : pod)),
        podRecord("kv-2", { uid: "new", revision: observed.revision, containers, seenAtMs: goneAtMs, readyAtMs }),
      ],
    },
  };
}

interface Edits {
  readonly conductor?: (conductor: ConductorResult) => void;
  readonly planned?: Partial<PlannedUpgrade>;
  /** Changes the evidence, given the upgraded member and the record of its old pod. */
  readonly observed?: (member: FaultEvidence["members"][number], old: PodRecord, evidence: FaultEvidence) => void;
}

const upgradedRun = (observed: typeof newVersion, container?: string, edits: Edits = {}) =>
  analyseSimulatedRun({
    killAtMs: null,
    editExperiment: (experiment) => ({
      ...experiment,
      actions: [{ at: "4s", upgrade: { image: newVersion.image, members: 1 } }],
    }),
    editSpec: (spec) => ({
      ...spec,
      faults: [
        {
          index: 0,
          kind: "upgrade",
          atMs: 4_000,
          pods: ["kv-2", "kv-1", "kv-0"],
          members: 1,
          program: { image: newVersion.image, name: container },
          version: "2",
          before: ["1"],
          oneWay: false,
          ...edits.planned,
        },
      ],
    }),
    editConductor: (conductor) => {
      const upgraded = withUpgrade(observed, conductor);
      const [evidence] = upgraded.faults;
      const old = upgraded.members?.pods.find(({ uid }) => uid === "uid-kv-2");
      if (evidence?.members[0] && old) edits.observed?.(evidence.members[0], old, evidence);
      edits.conductor?.(upgraded);
      return upgraded;
    },
  });

test("a pod replacement during an upgrade is attributed to the upgrade, and the report shows the member's images over time", async () => {
  const analysis = await upgradedRun(newVersion);
  const { summary } = analysis;
  expect(summary).toMatchObject({ reasons: [], verdict: "pass", faults: [{ meanwhile: { lasted_ms: 2_000 } }] });
  expect(summary.members?.changes).toMatchObject([{ pod: "kv-2", by: "fault" }]);
  expect(describeFaults(summary)[0]).toContain("1 member was switched to orrery/kv:2 after 4 s");
  expect(renderSummary(summary, { color: false, width: 120 })).toMatch(/upgrade to orrery\/kv:2: kv-2 +proved/);
  expect(renderReport(analysis)).toContain("kv-2: orrery/kv:1 from -2 s, orrery/kv:2 from 6 s");
});

test.each([
  ["the wrong image", { ...newVersion, image: "orrery/kv:1" }],
  ["its previous revision", { ...newVersion, revision: "kv-1" }],
])("an upgrade makes the run invalid if the replacement pod has %s", async (_, observed) => {
  const { summary } = await upgradedRun(observed);
  const text = "Fault 1 (upgrade): kv-2 was not seen to serve with orrery/kv:2.";
  expect(summary.reasons).toMatchObject([{ check: "faults", text }]);
});

test("an upgrade makes the run invalid if the new image runs in a different container than the one requested", async () => {
  expect((await upgradedRun(newVersion, "kv")).summary.reasons).toEqual([]);
  const text = "Fault 1 (upgrade): kv-2 was not seen to serve with orrery/kv:2.";
  expect((await upgradedRun(newVersion, "side")).summary.reasons).toMatchObject([{ check: "faults", text }]);
});

test("the version chart shows the image that changed, even if it is not in the first container", async () => {
  const { summary } = await upgradedRun(newVersion);
  const first = { name: "first", image: "unchanged:1", digest: null, endedBefore: 0 };
  const pods = summary.members?.pods.map((pod) => ({ ...pod, containers: [first, ...pod.containers] }));
  const figure = versionFigure({ ...summary, members: { ...summary.members, pods } } as Summary, 0, {
    fromMs: 0,
    toMs: 1,
  });
  expect(JSON.stringify(figure)).toMatch(/kv-2: orrery\/kv:1 from [^,]+, orrery\/kv:2 from/);
});

const verdictWith = async (edits: Edits) => (await upgradedRun(newVersion, undefined, edits)).summary.verdict;

test.each([
  [{ hasRun: true, startsEmpty: true }, "fail"],
  [{ hasRun: true, startsEmpty: false }, "invalid"],
  [{ hasRun: true }, "invalid"],
  [{ hasRun: false }, "invalid"],
])("a new version that does not start, with %j, makes the verdict %s", async (failure, verdict) => {
  const observed: Edits["observed"] = (member, _, evidence) => {
    evidence.applied = false;
    member.readyAtMs = null;
    member.startFailure = { text: "it exited", ...failure };
  };
  expect(await verdictWith({ observed })).toBe(verdict);
});

test.each([
  ["at its planned stop", 0, "pass"],
  ["before its planned stop", -1_000, "fail"],
])("an exit of the old version %s (%i ms) makes the verdict %s", async (_, offsetMs, verdict) => {
  const observed: Edits["observed"] = (member, old) => {
    const fromMs = (member.goneAtMs ?? 0) - 50;
    member.plannedStop = { fromMs, revision: old.revision, container: "kv" };
    old.ends = [{ container: "kv", atMs: fromMs + offsetMs, exitCode: 1, reason: "Error" }];
  };
  expect(await verdictWith({ observed })).toBe(verdict);
});

test.each([
  ["passes it", { switchHeight: 10, passedAtMs: 0 }, "pass"],
  ["never passes it", { switchHeight: 10 }, "invalid"],
  ["is upgraded after it", { switchHeight: 30, passedAtMs: 0 }, "invalid"],
])("with an activation height, a member that %s (%j) makes the verdict %s", async (_, heights, verdict) => {
  const observed: Edits["observed"] = (member) => void Object.assign(member, heights);
  expect(await verdictWith({ planned: { activatesAt: 20 }, observed })).toBe(verdict);
});

test("a crash point that the new version never reached makes the run invalid", async () => {
  const point = { kind: "kill", call: "sync", when: "before", file: "*", nth: 1, within: 1_000 } as const;
  expect(await verdictWith({ planned: { crashes: { "kv-2": point } } })).toBe("invalid");
});

test.each([
  [false, { isUnproved: true }],
  [true, { isPartial: true }],
])(
  "if a crash point is not reached and another member has crashed (%s), the search records %j",
  async (crashed, marks) => {
    const point = { kind: "kill", call: "sync", when: "before", file: "*", nth: 1, within: 1_000 } as const;
    const observed: Edits["observed"] = (member, _, evidence) => {
      evidence.members = [
        { ...member, secondCrash: null },
        {
          ...member,
          secondCrash: crashed ? { crashed, uid: "crashed", path: "db", atMs: member.goneAtMs ?? 0 } : null,
        },
      ];
    };
    const run = await upgradedRun(newVersion, undefined, { planned: { crashes: { "kv-2": point } }, observed });
    const [{ isPartial, isUnproved } = {}] = runFindingsOf(run).faults;
    expect({ isPartial, isUnproved }).toEqual(marks);
  },
);

test.each([
  ["ready", "pass"],
  ["exited", "fail"],
  ["unobserved", "invalid"],
] as const)("a second start of the new version with the outcome %s makes the verdict %s", async (outcome, verdict) => {
  const observed: Edits["observed"] = (member) => {
    member.secondStart = { outcome, detail: "the store is damaged" };
  };
  expect(await verdictWith({ observed })).toBe(verdict);
});

test.each([
  ["its deletion and an exit during its start", { uid: "new", exitMs: 100, lastsMs: 300 }, "pass"],
  ["the deletion of another pod", { uid: "other", exitMs: 100, lastsMs: 300 }, "invalid"],
  ["an exit after its start", { uid: "new", exitMs: 400, lastsMs: 300 }, "fail"],
  ["an end after the final checks", { uid: "new", exitMs: 100, lastsMs: 60_000 }, "invalid"],
])("a second start with %s", async (_, { uid, exitMs, lastsMs }, verdict) => {
  const conductor: Edits["conductor"] = ({ faults, members, workers }) => {
    const fromMs = (workers[0]?.doneAtMs ?? 0) - 1_000;
    const member = faults[0]?.members[0] ?? expect.fail();
    const upgraded = members?.pods.at(-1) ?? expect.fail();
    const ends = [{ container: "kv", atMs: fromMs + exitMs, exitCode: 1, reason: "Error" }];
    member.secondStart = { outcome: "ready", restart: { uid, fromMs, toMs: fromMs + lastsMs } };
    members?.pods.push({ ...upgraded, uid: "again", seenAtMs: fromMs + 50, readyAtMs: fromMs + 200, ends });
    upgraded.goneAtMs = fromMs;
  };
  expect(await verdictWith({ conductor })).toBe(verdict);
});
