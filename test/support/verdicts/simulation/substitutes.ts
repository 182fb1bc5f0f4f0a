import { syncBuiltinESMExports } from "node:module";
import timerPromises from "node:timers/promises";
import { Connection } from "../../../../workloads/core/http-connection.ts";
import { connectionOpener } from "./transport.ts";
import type { Program, World } from "./world.ts";

type Cancel = () => void;

/** The handle of a virtual timer is the function that cancels it. */
function virtualTimers(world: World) {
  const realClear = clearTimeout;
  const after = (callback: () => void, ms = 0): Cancel => world.at(world.nowMs + Math.max(1, ms), callback);
  const clear = (handle?: Cancel | NodeJS.Timeout) => (typeof handle === "function" ? handle() : realClear(handle));
  const every = (callback: () => void, ms: number): Cancel => {
    const tick = () => {
      cancel = after(tick, ms);
      callback();
    };
    let cancel = after(tick, ms);
    return () => cancel();
  };
  return {
    setTimeout: after,
    setInterval: every,
    setImmediate: (callback: () => void) => world.at(world.nowMs, callback),
    clearTimeout: clear,
    clearInterval: clear,
  };
}

/**
 * Runs the world's clock until the work is done. Until then, the timers, connections, random numbers and log of this
 * thread belong to the world, so that the driver's routing and retries run unchanged and repeatably. The event loop does
 * not turn in that time, so no other code sees the substitutes, and the work must not wait for I/O.
 *
 * @returns the driver's log
 */
export async function runInWorld(world: World, program: Program, work: Promise<unknown>): Promise<string> {
  const timers = virtualTimers(world);
  const random = world.newRandom();
  const lines: string[] = [];
  const restorers = [
    substitute(globalThis, timers),
    substitute(timerPromises, { setTimeout: (ms: number) => new Promise<void>((wake) => timers.setTimeout(wake, ms)) }),
    substitute(performance, { now: () => world.nowMs }),
    substitute(Math, { random: () => random.next() }),
    substitute(Connection, { open: connectionOpener(world, program) }),
    substitute(process.stderr, { write: (line: string) => lines.push(line) > 0 }),
  ];
  syncBuiltinESMExports();
  try {
    await world.clock.runUntil(work, process.nextTick);
    return lines.join("");
  } finally {
    for (const restore of restorers) restore();
    syncBuiltinESMExports();
  }
}

/** Replaces properties of an object, and returns a function that restores them. */
function substitute(target: object, values: object): () => void {
  const originals = Object.keys(values).map((name) => ({ name, own: Object.getOwnPropertyDescriptor(target, name) }));
  Object.assign(target, values);
  return () => {
    for (const { name, own } of originals) {
      if (own === undefined) Reflect.deleteProperty(target, name);
      else Object.defineProperty(target, name, own);
    }
  };
}
