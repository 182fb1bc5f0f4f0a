import { setTimeout as delay } from "node:timers/promises";
import type { RunSpec, RunStatus } from "../../../schema/run.ts";
import { type Console, formatSeconds } from "../../terminal/console.ts";
import { describeLive, liveView, smoothRates } from "../../terminal/live.ts";
import type { ConductorClient } from "./conductor-client.ts";

/**
 * Follows a run that is being deployed, and shows how it gets on.
 *
 * @param onStart Is told once the drivers have met
 * @param stop Nobody waits for the run any more; its reason is thrown
 * @returns the run's state once it is complete. One that has a problem never is.
 */
export async function followRun(
  conductor: Pick<ConductorClient, "status" | "spec">,
  console: Console,
  onStart: () => void,
  stop: AbortSignal,
): Promise<RunStatus> {
  const beganMs = Date.now();
  let hasBegun = false;
  let spec: RunSpec | undefined;
  let lastLineMs = 0;
  const steady = smoothRates();
  for (;;) {
    const status = await conductor.status().catch(() => undefined); // not up yet, or restarting: asked again
    if (status?.state === "complete" && status.problem === undefined) return status;
    if (status !== undefined && status.startAtMs !== null) {
      if (!hasBegun) {
        hasBegun = true;
        onStart();
        const took = formatSeconds((Date.now() - beganMs) / 1000);
        console.info(`network serves and ${status.workers.length} drivers have met, ${took} after pulumi up began`);
      }
      spec ??= await conductor.spec().catch(() => undefined); // likewise
      const line = spec === undefined ? "the load begins" : describeLive(steady(liveView(status, spec)));
      if (console.terminal) {
        console.live(line);
      } else if (Date.now() - lastLineMs > 5_000) {
        lastLineMs = Date.now();
        console.info(line);
      }
    }
    await delay(500, undefined, { signal: stop });
  }
}
