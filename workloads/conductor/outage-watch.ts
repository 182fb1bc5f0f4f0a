import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { type ClusterOutage, type ClusterService, clusterServices } from "../../schema/results/cluster-outages.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import type { Kubernetes } from "./kubernetes.ts";
import { pause } from "./pause.ts";

/** Sends one request to a service. It rejects if the service fails. The signal cancels the request. */
export type ServiceProbes = Readonly<Record<ClusterService, (signal: AbortSignal) => Promise<void>>>;

const timings: Readonly<Record<ClusterService, { readonly intervalMs: number; readonly timeoutMs: number }>> = {
  dns: { intervalMs: 500, timeoutMs: 1_000 },
  "api-server": { intervalMs: 1_000, timeoutMs: 2_000 },
};
/** One failed probe proves nothing, because a packet may be lost or the conductor itself may have been stalled. */
const minFailures = 2;
/** A service that works for less than this time between two outages has one outage. */
const minRecoveryMs = 5_000;

/**
 * Returns probes that do not depend on the members. The name of the conductor's own Service resolves whatever the
 * state of any pod.
 */
export const clusterProbes = (kubernetes: Kubernetes, { conductorUrl, pods }: RunSpec): ServiceProbes => ({
  dns: (signal) => resolveName(new Resolver({ tries: 1 }), new URL(conductorUrl).hostname, signal),
  "api-server": (signal) => kubernetes.probe(pods.namespace, signal),
});

/** Queries DNS directly, because a lookup through the C library cannot be canceled. */
export async function resolveName(resolver: Resolver, name: string, signal: AbortSignal): Promise<void> {
  signal.addEventListener("abort", () => resolver.cancel(), { once: true });
  try {
    await resolver.resolve4(name);
  } catch (error) {
    // In an IPv6 cluster, the name exists and has no IPv4 address.
    if ((error as NodeJS.ErrnoException).code !== "ENODATA") throw error;
  }
}

export interface OutageWatchDependencies {
  readonly probes: ServiceProbes;
  /** Returns the current time in ms since the Unix epoch. */
  readonly now: () => number;
  /** Persists the outages, so that they survive a conductor restart. */
  readonly save: () => Promise<void>;
}

/** Records the outages of DNS and of the API server during a run, so that the verdict does not blame the network. */
export class OutageWatch {
  /** The outages, which are part of the run's persisted state. */
  readonly #outages: ClusterOutage[];
  readonly #dependencies: OutageWatchDependencies;
  readonly #over = new AbortController();
  readonly #watching: Promise<unknown>;

  constructor(outages: ClusterOutage[], dependencies: OutageWatchDependencies) {
    this.#outages = outages;
    this.#dependencies = dependencies;
    this.#watching = Promise.all(clusterServices.map((service) => this.#watch(service)));
  }

  /** Probes the services one last time, because an outage may have just begun, and returns the outages. */
  async end(): Promise<ClusterOutage[]> {
    this.#over.abort();
    await this.#watching;
    return this.#outages;
  }

  async #watch(service: ClusterService): Promise<void> {
    const { now } = this.#dependencies;
    const { signal } = this.#over;
    // A probe that has never succeeded may not work in this cluster, so its failures are no evidence.
    let workedAtMs: number | undefined;
    let problems: string[] = [];
    for (;;) {
      const isLast = signal.aborted;
      const sentAtMs = now();
      const problem = await this.#probe(service);
      if (problem !== undefined && problems.length < minFailures) problems.push(problem);
      const isDown = problems.length === minFailures;
      if (isDown && workedAtMs !== undefined)
        await this.#record({ service, fromMs: workedAtMs, toMs: now(), problem: problems[0] ?? "" });
      if (problem === undefined) {
        workedAtMs = now();
        problems = [];
      }
      if (isLast && (problem === undefined || isDown)) return;
      await pause(sentAtMs + timings[service].intervalMs - now(), signal);
    }
  }

  /** Returns the reason if the probe failed. */
  async #probe(service: ClusterService): Promise<string | undefined> {
    const { timeoutMs } = timings[service];
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), timeoutMs);
    try {
      // The HTTP client does not cancel a request while it is still connecting.
      await Promise.race([this.#dependencies.probes[service](timeout.signal), once(timeout.signal, "abort")]);
      timeout.signal.throwIfAborted();
      return undefined;
    } catch (error) {
      return timeout.signal.aborted ? `no response within ${timeoutMs / 1000} s` : messageOf(error);
    } finally {
      clearTimeout(timer);
    }
  }

  async #record(outage: ClusterOutage): Promise<void> {
    const last = this.#outages.findLast(({ service }) => service === outage.service);
    if (last !== undefined && outage.fromMs - last.toMs < minRecoveryMs) last.toMs = outage.toMs;
    else {
      this.#outages.push(outage);
      log("warn", "a service of the cluster is down", { service: outage.service, problem: outage.problem });
    }
    await this.#dependencies
      .save()
      .catch((error: unknown) => log("warn", "an outage could not be saved", { reason: messageOf(error) }));
  }
}
