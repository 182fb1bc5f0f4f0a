import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import type { WorkerResult } from "../../schema/results/run-files.ts";
import { type Clock, sleepUntil } from "./clock.ts";
import type { ConductorClient } from "./conductor-client.ts";
import { EventLoopWatch } from "./driver-overload.ts";
import { emptyHistogram, recordUs, summaryMs } from "./histogram.ts";

const pauseUs = 10_000;
/** The measurement ends this long before the load starts, so that the event loop is free by then. */
const marginUs = 50_000;
/** The shortest window that gives a meaningful measurement. */
const minWindowUs = 200_000;

/**
 * Measures the baseline noise of the idle machine until shortly before the load starts: the event loop delay and the
 * round trip to the conductor. Returns undefined if too little time is left.
 */
export async function measureIdleNoise(
  clock: Clock,
  startUs: number,
  conductor: Pick<ConductorClient, "roundTripMs">,
  stop: AbortSignal,
): Promise<WorkerResult["health"]["idle"]> {
  const fromUs = clock.nowUs();
  const endUs = startUs - marginUs;
  if (endUs - fromUs < minWindowUs) {
    return undefined;
  }
  const limit = AbortSignal.any([stop, AbortSignal.timeout(Math.ceil((endUs - fromUs) / 1000))]);
  const eventLoop = new EventLoopWatch();
  const roundTrips = emptyHistogram();
  eventLoop.start();
  try {
    while (clock.nowUs() < endUs && !stop.aborted) {
      recordUs(roundTrips, Math.round((await conductor.roundTripMs(limit)) * 1000));
      await sleepUntil(clock, Math.min(endUs, clock.nowUs() + pauseUs), stop);
    }
  } catch (error) {
    if (!limit.aborted) {
      log("warn", "the idle window has no round trips", { error: messageOf(error) });
    }
  }
  await sleepUntil(clock, endUs, stop);
  return {
    windowMs: (clock.nowUs() - fromUs) / 1000,
    eventLoopDelayMs: eventLoop.stop(),
    roundTripMs: roundTrips.totalCount === 0 ? null : summaryMs(roundTrips),
  };
}
