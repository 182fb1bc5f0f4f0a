import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { JournalReader, journalLiveness } from "../../../../../cli/ui/follow-journal.ts";
import { createTimeSeries } from "../../../../../cli/ui/time-series.ts";
import { createReporter } from "../../../../../engine/events.ts";
import { journaledConductor, journalPath, openJournal } from "../../../../../engine/run/journal/journal.ts";
import { createPodRecorder } from "../../../../../engine/run/journal/record-pods.ts";
import { unmarkUncollected } from "../../../../../engine/run/journal/uncollected.ts";
import { loadExperiment } from "../../../../../schema/load.ts";
import { journaledSpec, statusAfter } from "../../../../support/results/journals.ts";

const quiet = { ...createReporter(() => {}), info() {}, warn() {}, live() {} };

test("a journal reader sees a running command's messages and status, and sees the final error even if the file is then deleted", async () => {
  const results = await mkdtemp(join(tmpdir(), "orrery-journal-test-"));
  onTestFinished(() => rm(results, { recursive: true, force: true }));
  const loaded = await loadExperiment("examples/kv.yaml");
  const journal = await openJournal(results, loaded, "r1", quiet);
  const file = journalPath(results, "kv", "r1");
  const reader = new JournalReader(file);
  onTestFinished(() => reader.close());
  journal.reporter.info("öffne den Stack");
  journal.reporter.live("3 resources done");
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

test("a journal that cannot be written causes a warning, but does not fail the command", async () => {
  const results = await mkdtemp(join(tmpdir(), "orrery-journal-test-"));
  onTestFinished(() => rm(results, { recursive: true, force: true }));
  const loaded = await loadExperiment("examples/kv.yaml");
  await mkdir(journalPath(results, "kv", "r1"), { recursive: true }); // A folder blocks the journal's path.
  const warnings: string[] = [];
  const journal = await openJournal(results, loaded, "r1", { ...quiet, warn: (text) => void warnings.push(text) });
  await expect.poll(() => warnings.join()).toContain("cannot show the progress of run r1");
  journal.reporter.info("goes on");
  journal.close();
});

test("the time series derives per-second rates from irregular and duplicate status reports", () => {
  const timeSeries = createTimeSeries();
  const at = [0.7, 1.7, 2.72, 3.69, 4.7, 5.7, 6.71];
  for (const after of at) {
    const { workers, ...status } = statusAfter(after);
    timeSeries.add({ ...status, workers });
    timeSeries.add({ ...status, workers }); // The same report is polled twice.
  }
  const points = timeSeries.points(5_000);
  expect(points.map(({ startMs }) => startMs)).toEqual([-5_000, -4_000, -3_000, -2_000, -1_000, 0]);
  for (const { achievedRate, p99Ms } of points) {
    expect(achievedRate).toBeGreaterThan(295);
    expect(achievedRate).toBeLessThan(305);
    expect(p99Ms).toBe(5);
  }
});

test("the time series shows a rate of zero during a stall, even after the network resumes", () => {
  const timeSeries = createTimeSeries();
  const stalled = statusAfter(2);
  const stalledAfter = (ms: number) => ({
    ...stalled,
    workers: stalled.workers.map((worker) => ({ ...worker, lastSeenAtMs: (worker.lastSeenAtMs ?? 0) + ms })),
  });
  for (const status of [statusAfter(1), stalled, stalledAfter(1_000), stalledAfter(2_000), statusAfter(5)])
    timeSeries.add(status);
  expect(timeSeries.points(0).map(({ achievedRate }) => Math.round(achievedRate))).toEqual([300, 300, 0, 0, 900]);
});

test("the pod recorder records each pod change once, and each container exit once with its last log lines", async () => {
  const notes: object[] = [];
  const status = { name: "kv", restartCount: 1, ready: true, image: "", imageID: "" };
  const termination = { exitCode: 2, reason: "Error", finishedAt: new Date(), containerID: "c1" };
  const pod = {
    metadata: { name: "kv-0", namespace: "n", uid: "u", labels: { "app.kubernetes.io/component": "network" } },
    spec: {
      containers: [
        { name: "shell", image: "s" },
        { name: "kv", image: "kv:1" },
      ],
    },
    status: {
      phase: "Running",
      conditions: [{ type: "Ready", status: "True" }],
      containerStatuses: [{ ...status, state: { running: {} }, lastState: { terminated: termination } }],
    },
  };
  const api = {
    listNamespacedPod: async () => ({ items: [pod] }),
    readNamespacedPodLog: async ({ previous }: { previous?: boolean }) => (previous === true ? "panic\n" : "fine"),
  };
  const recordPods = createPodRecorder(
    api as never,
    "n",
    { note: (entry) => void notes.push(entry) },
    Date.now() - 1_000,
  );
  await recordPods();
  await recordPods();
  expect(notes).toEqual([
    { pods: [{ pod: "kv-0", image: "kv:1", isReady: true, phase: "Running", restarts: 1 }] },
    { ended: { pod: "kv-0", how: "Error, exit code 2", lines: "panic" } },
  ]);
});
