import { stripVTControlCharacters } from "node:util";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { type Screen, watchRun } from "../../../../cli/commands/watch.ts";
import { type LiveStyle, renderLive } from "../../../../cli/terminal/live.ts";
import { describeLive, liveView, smoothRates } from "../../../../engine/run/load/live-view.ts";
import { RunFailure } from "../../../../schema/errors.ts";
import { unshapedLink } from "../../../../schema/links/links.ts";
import type { Progress, RunStatus } from "../../../../schema/run/conductor-api.ts";
import type { FaultEvidence, RunSpec } from "../../../../schema/run/spec.ts";

const startAtMs = 1_000_000;

const spec: RunSpec = {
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
  endpoints: [0, 1, 2].map((ordinal) => ({
    group: "replica",
    ordinal,
    pod: `kv-${ordinal}`,
    url: `http://kv-${ordinal}.example:8080`,
  })),
  pods: { namespace: "orrery-kv", selector: {} },
  faults: [{ index: 0, kind: "kill", atMs: 15_000, target: { role: "leader", count: 1 } }],
  conductorUrl: "http://conductor.example:8070",
};

const planned: FaultEvidence = {
  index: 0,
  kind: "kill",
  target: { role: "leader", count: 1 },
  plannedAtMs: startAtMs + 20_000,
  actedAtMs: null,
  applied: false,
  members: [],
  leaderBefore: null,
  leaderAfter: null,
  leaderAfterAtMs: null,
  observations: [],
};

const killed: FaultEvidence = {
  ...planned,
  actedAtMs: startAtMs + 20_010,
  leaderBefore: "kv-1",
  members: [
    { pod: "kv-1", ordinal: 1, role: "leader", uid: "a", goneAtMs: null, replacementUid: null, readyAtMs: null },
  ],
};

const recovered: FaultEvidence = {
  ...killed,
  applied: true,
  leaderAfter: "kv-2",
  leaderAfterAtMs: startAtMs + 21_000,
  members: killed.members.map((one) => ({ ...one, replacementUid: "b", readyAtMs: startAtMs + 23_000 })),
};

const working: Progress = {
  phase: "measure",
  offered: 3_010,
  completed: 3_000,
  failed: 2,
  inFlight: 10,
  ratePerSecond: 150,
  p99Ms: 12.5,
};

interface StatusOptions {
  readonly atMs?: number;
  readonly state?: RunStatus["state"];
  readonly fault?: FaultEvidence;
  readonly workers?: readonly Partial<RunStatus["workers"][number]>[];
}

function status({
  atMs = 22_000,
  state = "running",
  fault = killed,
  workers = [{}, {}],
}: StatusOptions = {}): RunStatus {
  const nowMs = startAtMs + atMs;
  return {
    run: spec.run,
    state,
    startAtMs: state === "waiting" ? null : startAtMs,
    nowMs,
    workers: workers.map((worker, index) => ({
      index,
      joinedAtMs: startAtMs - 2_000,
      lastSeenAtMs: nowMs - 400,
      doneAtMs: null,
      progress: { ...working, p99Ms: 12.5 + index },
      ...worker,
    })),
    faults: [fault],
  };
}

describe("the live view", () => {
  test.each([
    ["waiting", status({ state: "waiting", atMs: -9_000 })],
    ["about to start", status({ atMs: -500 })],
    ["warm-up", status({ atMs: 4_999 })],
    ["measure", status({ atMs: 5_000 })],
    ["finishing", status({ atMs: 35_000, state: "collecting" })],
    ["complete", status({ atMs: 40_000, state: "complete" })],
  ])("shows the phase: %s", (phase, runStatus) => {
    expect(liveView(runStatus, spec).phase).toBe(phase);
  });

  test("names the subject that the recovery phase waits for, and counts down regardless of its deadline", () => {
    const lineAt = (atMs: number, name: string, deadlineMs: number) => {
      const recovery = { waitsFor: { name, untilMs: startAtMs + deadlineMs, others: 1 } };
      const workers = [{}, { progress: { ...working, recovery } }];
      return describeLive(
        liveView(status({ atMs, workers }), {
          ...spec,
          recovery: { limitMs: 100_000, outageMs: 30_000, unreadyMs: 60_000, waived: [] },
        }),
      );
    };
    expect([lineAt(40_000, "kv-2", 50_000), lineAt(41_000, "the leader", 130_000)]).toEqual([
      "recovery phase · waiting for kv-2 and 1 other part of the network · at most 95 s left",
      "recovery phase · waiting for the leader and 1 other part of the network · at most 94 s left",
    ]);
  });

  test("sums the counters of all workers, and shows the highest p99 latency", () => {
    const view = liveView(status(), spec);
    expect(view).toMatchObject({ offered: 6_020, completed: 6_000, failed: 4, inFlight: 20, ratePerSecond: 300 });
    expect(view.p99Ms).toBe(13.5);
    expect(liveView(status({ workers: [{ progress: null }, { progress: null }] }), spec).p99Ms).toBeNull();
  });

  test("shows whether each worker is missing, silent, sending load or done", () => {
    const workers = [
      { joinedAtMs: null, lastSeenAtMs: null, progress: null },
      { lastSeenAtMs: startAtMs + 10_000 },
      {},
      { doneAtMs: startAtMs + 21_000 },
    ];
    const view = liveView(status({ workers }), spec);
    expect(view.workers.map(({ state }) => state)).toEqual(["not here", "silent", "loading", "delivered"]);
    const before = liveView(status({ workers, atMs: -1_000 }), spec);
    expect(before.workers[2]?.state).toBe("waiting");
  });

  test.each([
    ["planned", planned, 10_000, ["untouched", "untouched", "untouched"]],
    ["under way", killed, 22_000, ["untouched", "gone", "untouched"]],
    ["proved", recovered, 25_000, ["untouched", "back", "leader"]],
    ["not applied", planned, 30_000, ["untouched", "untouched", "untouched"]],
  ] as const)("shows a fault in the state '%s', and the states of the members", (state, fault, atMs, members) => {
    const view = liveView(status({ fault, atMs }), spec);
    expect(view.faults[0]?.state).toBe(state);
    expect(view.members.map((member) => member.state)).toEqual(members);
  });

  test("shows how many links a fault affects, and which member it isolates", () => {
    const links = ["kv-0", "kv-2"].flatMap((pod) => [
      { from: "kv-1", to: pod },
      { from: pod, to: "kv-1" },
    ]);
    const { target: _, ...rest } = planned;
    const cut: FaultEvidence = {
      ...rest,
      kind: "partition",
      actedAtMs: startAtMs + 20_010,
      shape: { ...unshapedLink, cut: true },
      links,
      healedAtMs: null,
    };
    const during = liveView(status({ fault: cut }), spec);
    expect(during.members.map(({ state }) => state)).toEqual(["untouched", "cut off", "untouched"]);
    const style: LiveStyle = { width: 80, height: 30, color: false, rates: [] };
    expect(renderLive(during, style)).toContain("fault 1   under way   partition on 4 links, 1 s ago");
    const after = liveView(status({ fault: { ...cut, healedAtMs: startAtMs + 21_000, applied: true } }), spec);
    expect(after.faults[0]?.state).toBe("proved");
    expect(after.members[1]?.state).toBe("back");
  });

  test("is summarized in one line for logs", () => {
    expect(describeLive(liveView(status(), spec))).toBe(
      "measure 22 of 35 s · 300/s · p99 13.5 ms · 4 failed · 0 of 1 fault done",
    );
  });

  test("smooths the rate of a chain that produces a block every two seconds", () => {
    const smooth = smoothRates();
    const lines = Array.from({ length: 30 }, (_, index) => {
      const second = index + 1;
      const isBlock = second % 2 === 0;
      const progress = { ...working, completed: 40 * Math.floor(second / 2), ratePerSecond: isBlock ? 40 : 0 };
      const workers = [{ progress: { ...progress, p99Ms: isBlock ? 900 : null } }];
      return describeLive(smooth(liveView(status({ atMs: second * 1_000, workers }), spec)));
    });
    expect(lines.slice(1).filter((line) => line.includes(" 0/s") || line.includes("p99 none"))).toEqual([]);
    expect(lines.at(-1)).toContain("30 of 35 s · 20/s · p99 900 ms");
  });

  test("matches the golden terminal output, with and without color", async () => {
    const style: LiveStyle = { width: 80, height: 30, color: false, rates: [300, 310, 20, 0, 290, 300] };
    const text = renderLive(liveView(status(), spec), style);
    await expect(`${text}\n`).toMatchFileSnapshot("live.golden.txt");
    expect(stripVTControlCharacters(renderLive(liveView(status(), spec), { ...style, color: true }))).toBe(text);
  });

  test("fits a small terminal even with many workers and members", () => {
    const workers = Array.from({ length: 64 }, () => ({}));
    const endpoints = Array.from({ length: 300 }, (_, ordinal) => ({
      group: "replica",
      ordinal,
      pod: `kv-${ordinal}`,
      url: "http://kv.example:8080",
    }));
    const text = renderLive(liveView(status({ workers }), { ...spec, endpoints }), {
      width: 80,
      height: 24,
      color: false,
      rates: Array.from({ length: 500 }, (_, second) => second),
    });
    const lines = text.split("\n");
    expect(lines.length).toBeLessThanOrEqual(24);
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80);
    expect(text).toMatch(/and \d+ workers more/);
  });
});

describe("watchRun", () => {
  /** Returns a screen that records what it shows. */
  function recorder(): Screen & { readonly shown: string[] } {
    const shown: string[] = [];
    return {
      shown,
      show: ({ phase }) => void shown.push(phase),
      wait: (reason) => void shown.push(reason),
      end: () => {},
    };
  }

  /** Returns a conductor client that returns these responses in order, and throws those that are errors. */
  function conductor(responses: (RunStatus | Error | undefined)[]) {
    return {
      spec: async () => spec,
      status: async () => {
        const response = responses.shift();
        if (response instanceof Error) throw response;
        return response;
      },
    };
  }

  test("waits for an unavailable conductor, and returns when the run is complete", async () => {
    const screen = recorder();
    const responses = [
      new RunFailure("no way"),
      undefined,
      status(),
      status({ state: "complete", atMs: 40_000 }),
      status(),
    ];
    // Each request takes a full polling interval on the fake clock, so `watchRun` does not sleep between requests.
    vi.useFakeTimers({ toFake: ["Date"] });
    onTestFinished(() => void vi.useRealTimers());
    const client = conductor(responses);
    const slowStatus = () => {
      vi.advanceTimersByTime(1_000);
      return client.status();
    };
    await watchRun({ ...client, status: slowStatus }, new AbortController().signal, screen);
    expect(screen.shown).toEqual(["no way", "the conductor does not know the run yet", "measure", "complete"]);
    expect(responses).toHaveLength(1);
  });

  test("returns if it is aborted while it waits", async () => {
    const stop = new AbortController();
    const screen = recorder();
    screen.show = () => stop.abort();
    await watchRun(conductor([status(), status()]), stop.signal, screen);
    expect(stop.signal.aborted).toBe(true);
  });

  test("rethrows an unexpected error", async () => {
    const screen = recorder();
    await expect(watchRun(conductor([new TypeError("oops")]), new AbortController().signal, screen)).rejects.toThrow(
      "oops",
    );
  });
});
