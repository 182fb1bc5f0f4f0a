import { setTimeout as delay } from "node:timers/promises";
import { type Console, formatSeconds } from "../../../cli/terminal/console.ts";
import { describeLive, liveView, smoothRates } from "../../../cli/terminal/live.ts";
import type { RunStatus } from "../../../schema/run/conductor-api.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import type { ConductorClient } from "./conductor-client.ts";

/**
 * Shows the progress of a run, starting from its deployment.
 *
 * @param onStart Called once all workers have joined
 * @param stop Cancels the wait; its reason is thrown
 * @returns the run's status once it is complete. If the status reports a problem, the function waits until `stop` is
 * aborted.
 */
export async function followRun(
  conductor: Pick<ConductorClient, "status" | "spec">,
  console: Console,
  onStart: () => void,
  stop: AbortSignal,
): Promise<RunStatus> {
  const startedMs = Date.now();
  let hasStarted = false;
  let spec: RunSpec | undefined;
  let lastLineMs = 0;
  const shown = new Set<string>();
  const smooth = smoothRates();
  const show = (line: string): void => {
    if (console.terminal) {
      console.live(line);
    } else if (Date.now() - lastLineMs > 5_000) {
      lastLineMs = Date.now();
      console.info(line);
    }
  };
  for (;;) {
    // The conductor may be starting or restarting, so the next iteration retries.
    const status = await conductor.status().catch(() => undefined);
    for (const notice of status?.notices ?? []) {
      if (!shown.has(notice)) console.warn(notice);
      shown.add(notice);
    }
    if (status?.state === "complete" && status.problem === undefined) return status;
    if (status?.activity !== undefined && (hasStarted || status.startAtMs === null)) show(status.activity);
    else if (status !== undefined && status.startAtMs !== null) {
      if (!hasStarted) {
        hasStarted = true;
        onStart();
        const took = formatSeconds((Date.now() - startedMs) / 1000);
        console.info(
          `network is ready and the driver workers have joined (${status.workers.length}), ${took} after the deployment started`,
        );
      }
      spec ??= await conductor.spec().catch(() => undefined); // If this request fails, the next iteration retries.
      show(spec === undefined ? "starting the load" : describeLive(smooth(liveView(status, spec))));
    }
    await delay(500, undefined, { signal: stop });
  }
}
