import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { endOfFault, type FaultEvidence, type RunSpec } from "../../schema/run/spec.ts";
import { memberRecoveryMs } from "../../schema/run/time-limits.ts";
import { type Clock, sleepUntil } from "./clock.ts";

const pollEveryUs = 1_000_000;

export interface CooldownOptions {
  readonly spec: Pick<RunSpec, "faults" | "checkers">;
  readonly clock: Clock;
  readonly stop: AbortSignal;
  /** The latest end of the cool-down. */
  readonly limitUs: number;
  /** Whether the connector takes measurements after the load, which may rely on the full cool-down. */
  readonly hasOwnMeasurements: boolean;
  /** Fetches the evidence of the run's faults from the conductor. */
  faults(): Promise<readonly FaultEvidence[]>;
}

/**
 * Waits after the last response until the members have had time to recover from the last fault. That is enough for the
 * built-in checkers, which wait for the network themselves. Custom checkers and connector measurements may not, so they
 * get the full cool-down.
 *
 * @returns the milliseconds of the cool-down that were not used
 */
export async function coolDown(cooldown: CooldownOptions): Promise<number> {
  const { spec, clock, stop, limitUs } = cooldown;
  const needsFullCooldown = cooldown.hasOwnMeasurements || (spec.checkers ?? []).length > 0;
  const untilUs = needsFullCooldown ? limitUs : Math.min(limitUs, await recoveredAtUs(cooldown));
  await sleepUntil(clock, untilUs, stop);
  return stop.aborted ? 0 : Math.max(0, limitUs - clock.nowUs()) / 1000;
}

async function recoveredAtUs({ spec, clock, stop, limitUs, faults }: CooldownOptions): Promise<number> {
  if (spec.faults.length === 0) return 0;
  while (!stop.aborted && clock.nowUs() + pollEveryUs < limitUs) {
    try {
      const endsMs = (await faults()).flatMap((fault) => endOfFault(fault) ?? []);
      if (endsMs.length >= spec.faults.length) return (Math.max(...endsMs) + memberRecoveryMs) * 1000;
    } catch (error) {
      log("warn", "the state of the faults is unknown, so the whole cool-down is used", { error: messageOf(error) });
      break;
    }
    await sleepUntil(clock, clock.nowUs() + pollEveryUs, stop);
  }
  return limitUs;
}
