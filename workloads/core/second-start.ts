import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { plannedUpgrades, type RunSpec } from "../../schema/run/spec.ts";
import { deliveryLimitMs, versionChangeLimitMs } from "../../schema/run/time-limits.ts";
import { type Clock, sleepUntil } from "./clock.ts";
import type { ConductorClient } from "./conductor-client.ts";

const pollEveryUs = 500_000;

/** Waits until the conductor has restarted an upgraded pod, so that the final checks see what that restart did to the data. */
export async function awaitSecondStart(
  spec: Pick<RunSpec, "faults" | "upgradesBeforeLoad" | "afterLoadMs">,
  conductor: Pick<ConductorClient, "reachSecondStart">,
  clock: Clock,
  stop: AbortSignal,
): Promise<void> {
  if (plannedUpgrades(spec).length === 0) return;
  // Another worker can arrive much later, or never if it has crashed.
  const limitUs = clock.nowUs() + 1000 * (spec.afterLoadMs ?? versionChangeLimitMs);
  try {
    while (!stop.aborted && clock.nowUs() < limitUs) {
      if (await conductor.reachSecondStart(deliveryLimitMs, stop)) return;
      await sleepUntil(clock, clock.nowUs() + pollEveryUs, stop);
    }
  } catch (error) {
    log("warn", "the final checks do not wait for the second start", { error: messageOf(error) });
  }
}
