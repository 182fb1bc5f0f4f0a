import { setImmediate as tick } from "node:timers/promises";
import { expect, test } from "vitest";
import { StartupFailure } from "../../../../../engine/run/deploy/startup-failure.ts";
import { SlotPool, type SlotPoolOptions } from "../../../../../engine/studies/slots/slot-pool.ts";
import { SlotQueue } from "../../../../../engine/studies/slots/slot-queue.ts";
import { RunFailure } from "../../../../../schema/errors.ts";

/** Returns a pool whose runs report the number of networks that existed. More than `enough` lack CPU. */
function poolOf(slots: number, options: Partial<SlotPoolOptions> = {}, enough = slots) {
  const released: number[] = [];
  const pool = new SlotPool({
    reporter: { info: () => undefined, warn: () => undefined },
    release: async (slot) => void released.push(slot),
    ...options,
  });
  pool.resize(slots);
  const queue = new SlotQueue<number>(pool, (networks) => networks > enough);
  const run = async (slot: number) => {
    await tick();
    return pool.networksBeside(slot) + 1;
  };
  const runAll = (length: number, one = run) => Promise.all(Array.from({ length }, () => queue.submit(one)));
  return { pool, released, run, runAll };
}

test("a free slot takes the next run while a slow one is still busy", async () => {
  const { runAll } = poolOf(2);
  const slow = Promise.withResolvers<number>();
  let started = 0;
  const slots = await runAll(5, async (slot) => {
    started += 1;
    if (started === 5) slow.resolve(1);
    return slot === 1 ? await slow.promise : slot;
  });
  expect(slots).toEqual([1, 2, 2, 2, 2]);
});

test("runs that lack CPU together halve the slots once, and are repeated after the surplus networks are gone", async () => {
  const { pool, released, runAll } = poolOf(8, { followsCpu: true }, 5);
  expect(await runAll(8)).toEqual(Array(8).fill(4));
  expect([pool.limit, released]).toEqual([4, [5, 6, 7, 8]]);
});

test("a fixed number of slots does not follow the CPU", async () => {
  expect(await poolOf(3, {}, 1).runAll(3)).toEqual([3, 3, 3]);
});

test("a run that lacks CPU alone counts", async () => {
  expect(await poolOf(2, { followsCpu: true }, 0).runAll(2)).toEqual([1, 1]);
});

test("the slots return after a passing error", async () => {
  const { pool, run, runAll } = poolOf(4);
  const errors = [new RunFailure("exceeded quota")];
  await runAll(4, async (slot) => {
    const networks = await run(slot);
    if (slot === 4 && errors.length > 0) throw errors.pop();
    return networks;
  });
  expect(pool.limit).toBe(2);
  await runAll(60);
  expect(pool.limit).toBe(4);
});

test("an error that the other slots do not cause is reported once a run has it alone", async () => {
  const { pool, run, runAll } = poolOf(4);
  const failing = runAll(4, async (slot) => Promise.reject(new RunFailure(`failed among ${await run(slot)}`)));
  await expect(failing).rejects.toThrow("failed among 1");
  expect(pool.limit).toBe(1);
});

test("no repetition hides a program that does not always start", async () => {
  const { run, runAll } = poolOf(2);
  const failing = runAll(2, (slot) => (slot === 2 ? Promise.reject(new StartupFailure("crashed")) : run(slot)));
  await expect(failing).rejects.toThrow("crashed");
});

test("a lasting shortage is tested less and less often", async () => {
  const { released, runAll } = poolOf(2, { followsCpu: true }, 1);
  await runAll(200);
  expect(released).toHaveLength(6);
});

test("after an error, the work in progress finishes and no other starts", async () => {
  const ended: number[] = [];
  const draining = poolOf(3).pool.drain((slot) => async () => {
    if (slot === 1) throw new Error("disk full");
    ended.push(await tick(slot));
  });
  await expect(draining).rejects.toThrow("disk full");
  expect(ended).toEqual([2, 3]);
});

test("an interrupt rejects the waiting runs", async () => {
  const { runAll } = poolOf(2, { signal: AbortSignal.abort(new Error("interrupted")) });
  await expect(runAll(3)).rejects.toThrow("interrupted");
});

test("if existing data does not start under the name of a copy, all runs use the first slot", async () => {
  const { pool, run, runAll } = poolOf(3, { mayDependOnName: true });
  await runAll(40, (slot) => (slot > 1 ? Promise.reject(new StartupFailure("cannot listen")) : run(slot)));
  expect(pool.limit).toBe(1);
});
