import { setImmediate as settled } from "node:timers/promises";
import { beforeEach, expect, test, vi } from "vitest";
import { plainLink } from "../../../schema/links.ts";
import type { RunSpec } from "../../../schema/run.ts";
import { type RunDependencies, ScheduledFaults } from "../../../workloads/conductor/scheduled-faults.ts";
import type { RunState } from "../../../workloads/conductor/store.ts";

/** The test decides when each link fault and each wait ends. */
const { endProbes, faultsUnderWay, waits } = vi.hoisted(() => ({
  endProbes: vi.fn(),
  faultsUnderWay: [] as (() => void)[],
  waits: new Map<number, () => void>(),
}));
vi.mock("node:timers/promises", async (original) => ({
  ...(await original<object>()),
  setTimeout: (ms: number) => new Promise<void>((resolve) => waits.set(ms, resolve)),
}));
vi.mock("../../../workloads/conductor/faults/on-links.ts", () => ({
  carryOutOnLinks: () => new Promise<void>((resolve) => faultsUnderWay.push(resolve)),
}));
vi.mock("../../../workloads/conductor/pod-watch.ts", () => ({ PodWatch: class {} }));
vi.mock("../../../workloads/conductor/network/control.ts", () => ({
  LinkControl: class {
    end = endProbes;
  },
}));

beforeEach(() => {
  endProbes.mockReset();
  faultsUnderWay.length = 0;
  waits.clear();
});

/** Starts a run with two faults on links, one of which delays packets by 3 s. */
async function start(profile?: object) {
  const spec = {
    ...{ run: "r", endpoints: [], phases: { warmupMs: 0, measureMs: 60_000 } },
    linkAgents: { host: "agents", port: 1, profile },
    faults: [
      { index: 0, kind: "delay", atMs: 0, links: [], shape: { ...plainLink, delayMs: 3_000 } },
      { index: 1, kind: "partition", atMs: 0, links: [], shape: { ...plainLink, cut: true } },
    ],
  } as unknown as RunSpec;
  const dependencies = { runKey: "ab".repeat(32), now: () => 0, connector: async () => ({}) };
  const course = { over: new AbortController().signal, events: undefined as never, save: vi.fn(), fail: vi.fn() };
  const state = { faults: [], pods: [] } as unknown as RunState;
  new ScheduledFaults(spec, state, 0, dependencies as unknown as RunDependencies, course);
  await settled();
  waits.clear();
  expect(faultsUnderWay).toHaveLength(2);
  return course;
}

async function finish(step: (() => void) | undefined): Promise<void> {
  (step ?? expect.fail("nothing is waiting"))();
  await settled();
}

test("links are probed until 10 s after the delayed packets of the last link fault have arrived", async () => {
  await start();
  await finish(faultsUnderWay[1]);
  expect(waits.size).toBe(0);
  await finish(faultsUnderWay[0]);
  expect(endProbes).not.toHaveBeenCalled();
  await finish(waits.get(13_000));
  expect(endProbes).toHaveBeenCalledOnce();
});

test("links with a profile are probed until the run ends", async () => {
  await start({});
  for (const fault of faultsUnderWay) await finish(fault);
  expect(waits.size).toBe(0);
  expect(endProbes).not.toHaveBeenCalled();
});

test("the run fails if the links cannot be restored at that point", async () => {
  const { fail } = await start();
  endProbes.mockRejectedValue(new Error("no answer"));
  for (const fault of faultsUnderWay) await finish(fault);
  await finish(waits.get(13_000));
  expect(fail).toHaveBeenCalledWith("the links between members could not be restored: no answer");
});
