import { setTimeout as delay } from "node:timers/promises";
import { formatSeconds } from "../../../analysis/report/format.ts";
import type { RunStatus } from "../../../schema/run/conductor-api.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import type { Reporter } from "../../events.ts";
import type { ConductorClient } from "./conductor-client.ts";
import { describeLive, liveView, smoothRates } from "./live-view.ts";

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
  reporter: Reporter,
  onStart: () => void,
  stop: AbortSignal,
): Promise<RunStatus> {
  const startedMs = Date.now();
  let hasStarted = false;
  let spec: RunSpec | undefined;
  const shown = new Set<string>();
  const smooth = smoothRates();
  const show = ({ run }: RunStatus, text: string): void => reporter.emit({ type: "load", run, text });
  for (;;) {
    // The conductor may be starting or restarting, so the next iteration retries.
    const status = await conductor.status().catch(() => undefined);
    for (const notice of status?.notices ?? []) {
      if (!shown.has(notice)) reporter.warn(notice);
      shown.add(notice);
    }
    if (status?.state === "complete" && status.problem === undefined) return status;
    if (status?.activity !== undefined && (hasStarted || status.startAtMs === null)) show(status, status.activity);
    else if (status !== undefined && status.startAtMs !== null) {
      if (!hasStarted) {
        hasStarted = true;
        onStart();
        const took = formatSeconds((Date.now() - startedMs) / 1000);
        reporter.info(
          `network is ready and the driver workers have joined (${status.workers.length}), ${took} after the deployment started`,
        );
      }
      spec ??= await conductor.spec().catch(() => undefined); // If this request fails, the next iteration retries.
      show(status, spec === undefined ? "starting the load" : describeLive(smooth(liveView(status, spec))));
    }
    await delay(500, undefined, { signal: stop });
  }
}
