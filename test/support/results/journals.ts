import { appendFile, mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { journalPath } from "../../../engine/run/journal/journal.ts";
import { type JournalLine, journalVersion } from "../../../schema/results/journal.ts";
import type { RunStatus } from "../../../schema/run/conductor-api.ts";
import type { FaultEvidence, RunSpec } from "../../../schema/run/spec.ts";

const startAtMs = 1_700_000_000_000;

export const journaledSpec: RunSpec = {
  schema: "orrery/run/v1",
  run: "20260115-120000",
  experiment: "kv",
  system: "kv",
  seed: 7,
  workers: 2,
  operations: { put: 1, get: 9 },
  arrival: { kind: "open", ratePerSecond: 300, process: "uniform" },
  phases: { warmupMs: 5_000, measureMs: 30_000, cooldownMs: 2_000 },
  timeoutMs: 5_000,
  parameters: {},
  endpoints: [0, 1, 2].map((ordinal) => {
    return { group: "replica", ordinal, pod: `kv-${ordinal}`, url: `http://kv-${ordinal}.example:8080` };
  }),
  pods: { namespace: "orrery-kv", selector: {} },
  faults: [{ index: 0, kind: "kill", atMs: 10_000, target: { role: "leader", count: 1 } }],
  conductorUrl: "http://conductor.example:8070",
};

const kill: FaultEvidence = {
  index: 0,
  kind: "kill",
  target: { role: "leader", count: 1 },
  plannedAtMs: startAtMs + 15_000,
  actedAtMs: null,
  applied: false,
  members: [],
  leaderBefore: null,
  leaderAfter: null,
  leaderAfterAtMs: null,
  observations: [],
};

/** Returns the status after `seconds` of load at 150 operations per second per worker. The leader is killed at 15 s. */
export function statusAfter(seconds: number): RunStatus {
  const atMs = startAtMs + seconds * 1_000;
  const isKilled = seconds >= 15;
  const member = { pod: "kv-1", ordinal: 1, role: "leader", uid: "a", replacementUid: null };
  const completed = Math.floor(150 * seconds);
  return {
    run: journaledSpec.run,
    state: "running",
    startAtMs,
    nowMs: atMs + 20,
    workers: [0, 1].map((index) => ({
      index,
      joinedAtMs: startAtMs - 2_000,
      lastSeenAtMs: atMs,
      doneAtMs: null,
      progress: {
        phase: seconds < 5 ? "warmup" : "measure",
        offered: completed,
        completed,
        failed: isKilled ? 30 : 0,
        inFlight: 2,
        ratePerSecond: 150,
        p99Ms: isKilled ? 800 : 4 + index,
      },
    })),
    faults: [
      isKilled
        ? {
            ...kill,
            actedAtMs: startAtMs + 15_000,
            leaderBefore: "kv-1",
            members: [{ ...member, goneAtMs: startAtMs + 15_040, readyAtMs: null }],
          }
        : kill,
    ],
  };
}

const pods: NonNullable<JournalLine["pods"]> = [0, 1, 2].map((ordinal) => ({
  pod: `kv-${ordinal}`,
  image: "registry.example/orrery/kv:5f2a",
  isReady: ordinal !== 1,
  phase: "Running",
  restarts: 0,
}));

/** Returns the journal lines that a command writes during the first `seconds` of load. */
export const linesUntil = (seconds: number): Omit<JournalLine, "atMs">[] => [
  { schema: journalVersion },
  { said: "Kubernetes plugin: official" },
  { doing: "3 resources done, 2 under way: creating kv" },
  { warned: "kv-2 cannot start: <b>Unschedulable</b>" },
  { pods },
  { spec: journaledSpec },
  ...Array.from({ length: seconds }, (_, second) => ({ status: statusAfter(second + 1) })),
  { ended: { pod: "kv-1", how: "Error, exit code 137", lines: "the <script>alert(1)</script> last line" } },
];

/** Writes the journal of a run in progress to a results folder. */
export async function writeJournal(
  results: string,
  run: string,
  lines: readonly Omit<JournalLine, "atMs">[],
): Promise<string> {
  const file = journalPath(results, "kv", run);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(join(dirname(file), "experiment.yaml"), "name: kv\n");
  await appendFile(file, lines.map((line) => `${JSON.stringify({ atMs: Date.now(), ...line })}\n`).join(""));
  return file;
}
