import { expect, test } from "vitest";
import { followRun } from "../../../../cli/stages/load/follow.ts";
import { createConsole } from "../../../../cli/terminal/console.ts";
import type { RunStatus } from "../../../../schema/run/spec.ts";

const running: RunStatus = { run: "r", state: "running", startAtMs: 1, nowMs: 2, workers: [], faults: [] };

test("a run that is being deployed is followed from its start to its end, whatever is not up yet", async () => {
  const answers = [undefined, { ...running, state: "waiting", startAtMs: null }, running, running] as const;
  const left: (RunStatus | undefined)[] = [...answers, { ...running, state: "complete" }];
  const told: string[] = [];
  const conductor = {
    status: async () => left.shift(),
    spec: async () => Promise.reject(new Error("it restarts")),
  };
  const console = { ...createConsole(true), terminal: true, info: (text: string) => void told.push(text), live() {} };
  const { signal } = new AbortController();
  const end = await followRun(conductor, console, () => void told.push("begun"), signal);
  expect(end.state).toBe("complete");
  expect(told).toEqual(["begun", expect.stringMatching(/drivers have joined/)]);
});

test("a run with a problem is not complete: it is followed until nobody waits for it", async () => {
  const stop = new AbortController();
  const conductor = {
    status: async () => ({ ...running, state: "complete" as const, problem: "the volume is full" }),
    spec: async () => Promise.reject(new Error("it restarts")),
  };
  const console = { ...createConsole(true), info() {}, live() {} };
  const followed = followRun(conductor, console, () => stop.abort(), stop.signal);
  await expect(followed).rejects.toThrow(/abort/i);
});
