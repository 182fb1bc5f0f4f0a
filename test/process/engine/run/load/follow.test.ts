import { expect, test } from "vitest";
import { createReporter } from "../../../../../engine/events.ts";
import { followRun } from "../../../../../engine/run/load/follow.ts";
import type { RunStatus } from "../../../../../schema/run/conductor-api.ts";

const running: RunStatus = { run: "r", state: "running", startAtMs: 1, nowMs: 2, workers: [], faults: [] };

test("follows a run until it completes, even if the conductor is unavailable at first", async () => {
  const statuses = [undefined, { ...running, state: "waiting", startAtMs: null }, running, running] as const;
  const remaining: (RunStatus | undefined)[] = [...statuses, { ...running, state: "complete" }];
  const messages: string[] = [];
  const conductor = {
    status: async () => remaining.shift(),
    spec: async () => Promise.reject(new Error("the conductor is restarting")),
  };
  const reporter = {
    ...createReporter(() => {}),
    info: (text: string) => void messages.push(text),
    live() {},
  };
  const { signal } = new AbortController();
  const finalStatus = await followRun(conductor, reporter, () => void messages.push("begun"), signal);
  expect(finalStatus.state).toBe("complete");
  expect(messages).toEqual(["begun", expect.stringMatching(/driver workers have joined/)]);
});

test("keeps following a run that reports a problem until the caller aborts", async () => {
  const stop = new AbortController();
  const conductor = {
    status: async () => ({ ...running, state: "complete" as const, problem: "the volume is full" }),
    spec: async () => Promise.reject(new Error("the conductor is restarting")),
  };
  const reporter = { ...createReporter(() => {}), info() {}, live() {} };
  const followed = followRun(conductor, reporter, () => stop.abort(), stop.signal);
  await expect(followed).rejects.toThrow(/abort/i);
});
