import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { journaledConductor, journalPath, openJournal } from "../../../cli/journal/journal.ts";
import { createPodRecorder } from "../../../cli/journal/record-pods.ts";
import { unmarkUncollected } from "../../../cli/journal/uncollected.ts";
import { createConsole } from "../../../cli/terminal/console.ts";
import { JournalReader, journalLiveness } from "../../../cli/ui/follow-journal.ts";
import { createTimeSeries } from "../../../cli/ui/time-series.ts";
import { loadExperiment } from "../../../schema/load.ts";
import { journaledSpec, statusAfter } from "../../support/results/journals.ts";

const quiet = { ...createConsole(true), info() {}, warn() {}, live() {} };

test("what a command says and learns can be read while it runs, and its last words when all is removed", async () => {
  const results = await mkdtemp(join(tmpdir(), "orrery-journal-test-"));
  onTestFinished(() => rm(results, { recursive: true, force: true }));
  const loaded = await loadExperiment("examples/kv.yaml");
  const journal = await openJournal(results, loaded, "r1", quiet);
  const file = journalPath(results, "kv", "r1");
  const reader = new JournalReader(file);
  onTestFinished(() => reader.close());
  journal.console.info("öffne den Stack");
  journal.console.live("3 resources done");
  const statuses = [statusAfter(1), statusAfter(2), statusAfter(16)];
  const conductor = journaledConductor(
    { status: async () => statuses.shift(), spec: async () => journaledSpec },
    journal,
  );
  await conductor.spec();
  while (statuses.length > 0) await conductor.status();
  await expect.poll(() => reader.read().then(() => reader.progress.status?.nowMs)).toBe(statusAfter(16).nowMs);
  expect(reader.progress).toMatchObject({
    messages: [{ text: "öffne den Stack" }],
    doing: "3 resources done",
    spec: journaledSpec,
    status: statusAfter(16),
  });
  expect(await journalLiveness(file)).toBe("alive");

  journal.note({ failed: "no room" });
  journal.close();
  await unmarkUncollected(results, loaded, "r1");
  expect(await journalLiveness(file)).toBe("gone");
  await expect.poll(() => reader.read().then(() => reader.progress.failed)).toBe("no room");
});

test("a journal that cannot be written is told, and nothing else fails", async () => {
  const results = await mkdtemp(join(tmpdir(), "orrery-journal-test-"));
  onTestFinished(() => rm(results, { recursive: true, force: true }));
  const loaded = await loadExperiment("examples/kv.yaml");
  await mkdir(journalPath(results, "kv", "r1"), { recursive: true }); // a folder stands in its place
  const warnings: string[] = [];
  const journal = await openJournal(results, loaded, "r1", { ...quiet, warn: (text) => void warnings.push(text) });
  await expect.poll(() => warnings.join()).toContain("cannot show the progress of run r1");
  journal.console.info("goes on");
  journal.close();
});

test("rates by second come from reports at any time, and add up", () => {
  const seconds = createTimeSeries();
  const at = [0.7, 1.7, 2.72, 3.69, 4.7, 5.7, 6.71];
  for (const after of at) {
    const { workers, ...status } = statusAfter(after);
    seconds.add({ ...status, workers });
    seconds.add({ ...status, workers }); // the same report, asked for twice
  }
  const points = seconds.points(5_000);
  expect(points.map(({ startMs }) => startMs)).toEqual([-5_000, -4_000, -3_000, -2_000, -1_000, 0]);
  for (const { achievedRate, p99Ms } of points) {
    expect(achievedRate).toBeGreaterThan(295);
    expect(achievedRate).toBeLessThan(305);
    expect(p99Ms).toBe(5);
  }
});

test("a network that stands still is drawn as such, also when it goes on", () => {
  const seconds = createTimeSeries();
  const still = statusAfter(2);
  const stillAfter = (ms: number) => ({
    ...still,
    workers: still.workers.map((worker) => ({ ...worker, lastSeenAtMs: (worker.lastSeenAtMs ?? 0) + ms })),
  });
  for (const status of [statusAfter(1), still, stillAfter(1_000), stillAfter(2_000), statusAfter(5)])
    seconds.add(status);
  expect(seconds.points(0).map(({ achievedRate }) => Math.round(achievedRate))).toEqual([300, 300, 0, 0, 900]);
});

test("pods are noted when they change, and programs that end with their last lines, once", async () => {
  const notes: object[] = [];
  const status = { name: "kv", restartCount: 1, ready: true, image: "", imageID: "" };
  const end = { exitCode: 2, reason: "Error", finishedAt: new Date(), containerID: "c1" };
  const pod = {
    metadata: { name: "kv-0", namespace: "n", uid: "u" },
    spec: {
      containers: [
        { name: "shell", image: "s" },
        { name: "kv", image: "kv:1" },
      ],
    },
    status: {
      phase: "Running",
      conditions: [{ type: "Ready", status: "True" }],
      containerStatuses: [{ ...status, state: { running: {} }, lastState: { terminated: end } }],
    },
  };
  const api = {
    listNamespacedPod: async () => ({ items: [pod] }),
    readNamespacedPodLog: async ({ previous }: { previous?: boolean }) => (previous === true ? "panic\n" : "fine"),
  };
  const look = createPodRecorder(api as never, "n", { note: (news) => void notes.push(news) }, Date.now() - 1_000);
  await look();
  await look();
  expect(notes).toEqual([
    { pods: [{ pod: "kv-0", image: "kv:1", isReady: true, phase: "Running", restarts: 1 }] },
    { ended: { pod: "kv-0", how: "Error, exit code 2", lines: "panic" } },
  ]);
});
