import { mkdir } from "node:fs/promises";
import { extract } from "tar";
import { expect, test } from "vitest";
import { conclusion } from "../../../../analysis/report/conclusion.ts";
import { otherDamageText } from "../../../../analysis/report/damage-text.ts";
import { analyseRun } from "../../../../analysis/summary.ts";
import { temporaryFolder } from "../../../support/results/analysed-run.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";
import { analyseCrashedRun, exitAt, lineAt, measureFromMs } from "../../../support/results/crashed-run.ts";
import { archiveOf } from "../../../support/verdicts/corpus.ts";

test("equal crashes are one entry at the time of the first panic, and another error follows", async () => {
  const { summary } = await analyseCrashedRun(
    [exitAt(2_000), exitAt(5_000), exitAt(8_000, 1)],
    [
      lineAt(1_000, "panic: index 7"),
      lineAt(4_000, "panic: index 9"),
      lineAt(7_000, "Fatal: corrupt database"),
      lineAt(900, "panic: of another pod", "kv-2"),
    ],
  );
  expect(conclusion(summary)).toBe('the run failed because kv-1 crashed with "panic: index 7".');
  expect(summary.damage).toMatchObject([
    { at_ms: 1_000, detail: "exit code 2; 2 such exits of kv-1" },
    { at_ms: 7_000 },
  ]);
  expect(otherDamageText(summary)).toBe('Then kv-1 crashed with "Fatal: corrupt database".');
});

test.each([
  [exitAt(2_000, 137, "OOMKilled"), "kv-1 ran out of memory"],
  [exitAt(2_000, 137), "kv-1 was killed unexpectedly"],
  [exitAt(2_000, 1), 'kv-1 crashed with exit code 1; its last error was "ERR peer left"'],
])("an unrelated line is not presented as the cause of %o", async (exit, text) => {
  expect((await analyseCrashedRun([exit], [lineAt(1_000, "ERR peer left")])).summary.damage).toMatchObject([{ text }]);
});

test("an allowed crash does not lead a failure that has another reason", async () => {
  const objectives = [
    { metric: "restarts", max: 1 },
    { log: "race", max: 0 },
  ];
  const { summary } = await analyseCrashedRun([exitAt(2_000)], [lineAt(6_000, "data race", "kv-2")], { objectives });
  expect(summary.damage).toMatchObject([{ kind: "log", pod: "kv-2", at_ms: 6_000 }]);
});

test("the exit by a kill and an exit before the new pod is ready are no damage, but a later crash is", async () => {
  const readyAtMs = measureFromMs + 6_000;
  const { summary } = await analyseCrashedRun([], [], {
    editConductor: (conductor) => {
      const [member] = conductor.faults.flatMap(({ members }) => members);
      const { pod, uid } = Object.assign(member ?? { pod: "", uid: "" }, { replacementUid: "new", readyAtMs });
      const ends = [exitAt(5_000, 1), exitAt(7_000), exitAt(11_500)];
      const pods = [
        podRecord(pod, { uid, ends: [exitAt(4_500, 137)] }),
        podRecord(pod, { uid: "new", readyAtMs, ends }),
      ];
      return { ...conductor, members: { pods } };
    },
  });
  expect(summary.damage).toMatchObject([
    { at_ms: 7_000, text: expect.stringContaining("crashed after fault 1 (kill)") },
  ]);
});

test.each([
  [5_000, "panic: no snapshot exists yet", 1],
  [7_000, "panic: no snapshot exists yet", 1],
  [5_000, "panic: lookup kv-1.kv: no such host", 0],
  [7_000, "panic: dial tcp 10.0.0.7:80: connection refused", 0],
  [7_000, "Error: the peers are not ready", 0],
])("an exit at %i ms, during a restart and after the line %j, counts %i times", async (atMs, line, restarts) => {
  const readyAtMs = measureFromMs + 6_000;
  const { summary } = await analyseCrashedRun([], [lineAt(atMs - 100, line)], {
    editConductor: (conductor) => {
      const [member] = conductor.faults.flatMap(({ members }) => members);
      Object.assign(member ?? {}, { pod: "kv-1", replacementUid: "new", readyAtMs });
      return { ...conductor, members: { pods: [podRecord("kv-1", { uid: "new", readyAtMs, ends: [exitAt(atMs)] })] } };
    },
  });
  expect(summary.metrics.restarts).toBe(restarts);
  expect(summary.members?.changes.filter(({ by }) => by === "itself")).toHaveLength(restarts);
});

test.each([
  ["stop", 'kv-1 crashed after its preStop hook had run in fault 1 (stop) with "Fatal: not a member"'],
  ["kill", 'kv-1 crashed with "Fatal: not a member"'],
] as const)("an exit after a %s names a hook that ran, and no line of the previous pod", async (kind, text) => {
  const lines = [lineAt(4_200, "panic: during the shutdown"), lineAt(11_400, "Fatal: not a member")];
  const { summary } = await analyseCrashedRun([], lines, {
    editConductor: (conductor) => {
      const times = { goneAtMs: measureFromMs + 4_000, readyAtMs: measureFromMs + 5_000 };
      const faults = conductor.faults.map((fault) => ({
        ...fault,
        kind,
        members: fault.members.map((one) => ({ ...one, ...times, pod: "kv-1", uid: "old", replacementUid: "new" })),
      }));
      const shutdown = { graceMs: 30_000, hasHook: true as const, endedAtMs: measureFromMs + 4_500, exits: [] };
      const pods = [
        podRecord("kv-1", { uid: "old", goneAtMs: times.goneAtMs, shutdown }),
        podRecord("kv-1", { uid: "new", readyAtMs: times.readyAtMs, ends: [exitAt(11_500)] }),
      ];
      return { ...conductor, faults, members: { pods } };
    },
  });
  expect(summary.damage?.[0]?.text).toBe(text);
});

test("a new version that refuses its database leads with its error", async () => {
  const { summary } = await analyseCrashedRun([], [lineAt(6_000, "Fatal: database version is 8, want 7")], {
    editConductor: (conductor) => ({
      ...conductor,
      faults: conductor.faults.map((fault) => ({
        ...fault,
        kind: "upgrade",
        image: "kv:2",
        members: fault.members.map((member) => ({ ...member, pod: "kv-1", replacementUid: "new", readyAtMs: null })),
      })),
      members: { pods: [podRecord("kv-1", { uid: "new", readyAtMs: null, ends: [exitAt(6_500, 1)] })] },
    }),
  });
  expect(summary.damage?.[0]?.text).toBe(
    'kv-1 crashed after its upgrade to kv:2 with "Fatal: database version is 8, want 7"',
  );
});

async function recordedSummary(name: string) {
  const cwd = await temporaryFolder();
  await mkdir(cwd, { recursive: true });
  await extract({ file: archiveOf(`findings/${name}`), cwd });
  return (await analyseRun(cwd)).summary;
}

test.each([
  ["cometbft-state-sync-panic", /^member-3 crashed after fault 1/, /never caught up/],
  ["cometbft-lagging-witness", /did not sign enough blocks/, /^member-3 crashed/],
])("orders the damage of the recorded run %s", async (name, first, second) => {
  const { damage = [] } = await recordedSummary(name);
  expect(damage[0]?.text).toMatch(first);
  expect(damage[1]?.text).toMatch(second);
});

test("the summary of a halted chain has a halt without an end", async () => {
  const { halts } = await recordedSummary("cometbft-libp2p-halt");
  expect(halts).toContainEqual(expect.objectContaining({ to_ms: null, text: "the chain stayed at final height 16" }));
});
