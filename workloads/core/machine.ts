import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import type { WorkerResult } from "../../schema/results/run-files.ts";
import { type Clock, shiftedClock, sleepUntil, systemClock, wallClockOffsetMs } from "./clock.ts";
import type { ClockOffset, ConductorClient } from "./conductor-client.ts";
import { watchCpuSupply } from "./cpu-supply.ts";
import { cpuBetween, EventLoopWatch, readCpu } from "./driver-overload.ts";
import { measureIdleNoise } from "./idle-noise.ts";

type Health = WorkerResult["health"];
type MeasureSpan = Parameters<typeof watchCpuSupply>[1];

const clockTimeoutMs = 5_000;

/** The clock of a worker, and its measurements of the machine that it runs on. Simulations substitute their own. */
export interface Machine {
  /** The conductor's clock. */
  readonly clock: Clock;
  /** Measures the noise of the machine until shortly before the load starts. */
  measureIdleNoise(startUs: number): Promise<Health["idle"]>;
  /** Monitors the driver's event loop delay and CPU usage during the measure phase. */
  watchHealth(span: MeasureSpan): Promise<Pick<Health, "eventLoopDelayMs" | "cpu" | "supply">>;
  /** Samples the supply of CPU from now until the signal aborts. */
  watchSupply(startUs: number, ended: AbortSignal): Promise<NonNullable<Health["supply"]>>;
  /** Measures the clock offset again after the load. If the conductor is unreachable, only this reading is lost. */
  compareClocks(): Promise<WorkerResult["clock"]>;
}

interface HostOptions {
  readonly conductor: ConductorClient;
  readonly offset: ClockOffset;
  /** The value of {@link wallClockOffsetMs} before the start. */
  readonly wallLead: number;
  readonly stop: AbortSignal;
}

/** Returns the machine that this process runs on. */
export function hostMachine(options: HostOptions): Machine {
  const { conductor, offset, stop } = options;
  const clock = shiftedClock(systemClock, offset.offsetMs * 1000);
  return {
    clock,
    measureIdleNoise: (startUs) => measureIdleNoise(clock, startUs, conductor, stop),
    watchHealth: (span) => watchHealth(clock, span, stop),
    watchSupply: (startUs, ended) =>
      watchCpuSupply(clock, { startUs, fromUs: clock.nowUs(), toUs: Number.POSITIVE_INFINITY }, ended),
    compareClocks: () => compareClocks(options),
  };
}

async function watchHealth(clock: Clock, span: MeasureSpan, stop: AbortSignal) {
  const eventLoop = new EventLoopWatch();
  await sleepUntil(clock, span.fromUs, stop);
  const before = readCpu();
  eventLoop.start();
  const supply = await watchCpuSupply(clock, span, stop);
  return { eventLoopDelayMs: eventLoop.stop(), cpu: cpuBetween(before, readCpu()), supply };
}

async function compareClocks({ conductor, offset, wallLead, stop }: HostOptions): Promise<WorkerResult["clock"]> {
  const limit = AbortSignal.any([stop, AbortSignal.timeout(clockTimeoutMs)]);
  const end = await conductor.clockOffset(limit).catch((error: unknown) => {
    log("warn", "the clocks could not be compared again", { error: messageOf(error) });
    return null;
  });
  return { ...offset, end, wallStepMs: wallClockOffsetMs() - wallLead };
}
