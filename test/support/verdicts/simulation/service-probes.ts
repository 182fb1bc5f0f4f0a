/** Runs the conductor's real watch for outages against the simulated DNS and API server. */
import type { ClusterOutage, ClusterService } from "../../../../schema/results/cluster-outages.ts";
import { OutageWatch } from "../../../../workloads/conductor/outage-watch.ts";
import { sleepUntil } from "../../../../workloads/core/clock.ts";
import type { World } from "./world.ts";

/** Watches until the work is done. Without an outage, the probes would only cost time, so none is sent. */
export async function watchOutages(world: World, work: Promise<unknown>): Promise<ClusterOutage[]> {
  const { clock, clusterOutage: outage } = world;
  if (outage === null) return await work.then(() => []);
  const probeOf = (service: ClusterService) => async (signal: AbortSignal) => {
    if (!world.isDown(service)) return;
    if (outage.requests === "fail") throw new Error("connection refused");
    await sleepUntil(clock, 1000 * outage.toMs, signal);
    signal.throwIfAborted();
  };
  // The timers are virtual only once the clock runs.
  await sleepUntil(clock, clock.nowUs() + 1000);
  const watch = new OutageWatch([], {
    probes: { dns: probeOf("dns"), "api-server": probeOf("api-server") },
    now: () => world.nowMs,
    save: async () => undefined,
  });
  await work;
  return await watch.end();
}
