import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { unshapedLink } from "../../../../../schema/links/links.ts";
import type { RunSpec } from "../../../../../schema/run/spec.ts";
import { canReleaseLinks } from "../../../../../workloads/conductor/network/release.ts";

const delay = { kind: "delay", links: [], shape: { ...unshapedLink, delayMs: 3_000 } };
const partition = { kind: "partition", links: [], shape: { ...unshapedLink, cut: true } };
const kill = { kind: "kill" };
const specOf = (faults: readonly object[], profile?: object) =>
  ({ faults, linkAgents: { host: "agents", port: 1, profile } }) as unknown as RunSpec;
const activeSignal = new AbortController().signal;

test("allows probing to stop 10 s after the last link fault ends and its packets arrive, even if a kill fault is still active", async () => {
  let endDelay = (): void => undefined;
  const delaying = new Promise<void>((resolve) => {
    endDelay = resolve;
  });
  const running = [new Promise<void>(() => undefined), delaying, Promise.resolve()];
  const wait = vi.fn(async (_ms: number) => undefined);
  const canRelease = canReleaseLinks(specOf([kill, delay, partition]), running, activeSignal, wait);
  await nextTurn();
  expect(wait).not.toHaveBeenCalled();
  endDelay();
  expect(await canRelease).toBe(true);
  expect(wait.mock.calls).toEqual([[13_000]]);
});

test("keeps probing until the run ends if there is a network profile or no link fault", async () => {
  expect(await canReleaseLinks(specOf([partition], {}), [Promise.resolve()], activeSignal)).toBe(false);
  expect(await canReleaseLinks(specOf([kill]), [Promise.resolve()], activeSignal)).toBe(false);
});

test("canReleaseLinks returns false if the run ends while it is waiting to stop the probes", async () => {
  const over = new AbortController();
  const canRelease = canReleaseLinks(specOf([partition]), [Promise.resolve()], over.signal);
  await nextTurn();
  over.abort();
  expect(await canRelease).toBe(false);
});
