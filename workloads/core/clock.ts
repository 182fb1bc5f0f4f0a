import { performance } from "node:perf_hooks";

/** A monotonic clock in µs since the Unix epoch. Tests substitute a virtual clock. */
export interface Clock {
  nowUs(): number;
  /** Calls `callback` once at `atUs`, or as soon as possible afterwards. Returns a function that cancels the call. */
  schedule(atUs: number, callback: () => void): () => void;
}

/** The machine's monotonic clock, anchored to the wall clock at process start. */
export const systemClock: Clock = {
  nowUs: () => (performance.timeOrigin + performance.now()) * 1000,
  schedule: (atUs, callback) => {
    const timer = setTimeout(callback, Math.max(0, (atUs - systemClock.nowUs()) / 1000));
    return () => clearTimeout(timer);
  },
};

/**
 * Returns the wall clock minus the monotonic clock, in ms. It is constant unless the system time is set or the machine
 * sleeps.
 */
export function wallClockOffsetMs(): number {
  return Date.now() - systemClock.nowUs() / 1000;
}

/** Returns a clock that shows the conductor's time. `offsetUs` is the local clock minus the conductor's clock. */
export function shiftedClock(clock: Clock, offsetUs: number): Clock {
  return {
    nowUs: () => clock.nowUs() - offsetUs,
    schedule: (atUs, callback) => clock.schedule(atUs + offsetUs, callback),
  };
}

/** Resolves at `atUs`, or immediately when the signal aborts. */
export function sleepUntil(clock: Clock, atUs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted === true) {
      resolve();
      return;
    }
    const end = (): void => {
      cancel();
      signal?.removeEventListener("abort", end);
      resolve();
    };
    const cancel = clock.schedule(atUs, end);
    signal?.addEventListener("abort", end, { once: true });
  });
}
