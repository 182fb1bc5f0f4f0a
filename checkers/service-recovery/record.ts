import { isReadyPod } from "../../schema/network/member-pods.ts";
import { connectorExceptionCode } from "../../schema/results/connector-exceptions.ts";
import { requestPage } from "../../workloads/core/page-request.ts";
import { PageWatch } from "../../workloads/core/page-watch.ts";
import type { BuiltInRecorder, DriverWorker } from "../../workloads/core/recorder.ts";
import { limits, never } from "../shared/liveness/limits.ts";
import type { RecoverySettings } from "../shared/liveness/settings.ts";
import { faultTimesOf, lastPlannedStepMs, loadTimesOf } from "../shared/liveness/timeline.ts";
import { recoveryStateOf } from "../shared/liveness/waiting.ts";
import { LeaderWatch, type RoleQuery } from "./leader-watch.ts";
import type { RecoveryObservations } from "./observations.ts";
import { OperationLog } from "./operation-log.ts";
import { StaleReads } from "./stale-reads.ts";
import { exposureOutcomes } from "./subjects/exposure.ts";
import { freshnessOutcomes } from "./subjects/freshness.ts";
import { leadershipOutcomes } from "./subjects/leadership.ts";
import { operationOutcomes } from "./subjects/operations.ts";
import { endOfStartupHold, judgedPods, readinessOutcomes } from "./subjects/readiness.ts";

type Worker = Pick<DriverWorker, "spec" | "index" | "connector" | "clock" | "startUs" | "stop" | "over">;

/**
 * Records the operations, the reads, the leaders and the exposed ports, and delivers them as of the last check.
 *
 * @param role Asks a member for its leader. Undefined if this worker does not check the leader.
 */
export function record(
  worker: Worker,
  settings: RecoverySettings,
  role?: RoleQuery,
  request = requestPage,
): BuiltInRecorder {
  const { spec, connector, startUs = 0 } = worker;
  const load = loadTimesOf(spec, startUs / 1000);
  const operations = new OperationLog(load);
  const staleReads = new StaleReads(load);
  const leaders = role && new LeaderWatch(worker, role);
  const pages = spec.exposed && worker.index === 0 ? new PageWatch(worker, limits, request) : undefined;
  const removed = spec.endpoints.flatMap((pod) => (pod.removed ? pod.ordinal : []));
  let observations: RecoveryObservations = {};
  return {
    completed(done) {
      const { operation: name, isTargeted, intendedUs, completedUs } = done;
      const { ok, code: outcome = "ok", endpoint, failedAt, account } = done.outcome;
      // Neither a member that the experiment removes nor an exception in the user's connector is a fault of the network.
      if (removed.includes(endpoint) || outcome === connectorExceptionCode) return;
      const intendedMs = intendedUs / 1000;
      const completedMs = completedUs / 1000;
      operations.add({ name, ok, outcome, endpoint, failedAt, account, isTargeted, intendedMs, completedMs });
      staleReads.completed(done);
    },
    async checkRecovery({ nowMs, settledMs, faults, unreadyPods }) {
      const timeline = { ...load, ...faultTimesOf(faults, unreadyPods), nowMs, continuesLoad: true };
      const context = { spec, settings, timeline, faults };
      const series = operations.until(settledMs);
      const reads = staleReads.seconds;
      const [leaderPolls, exposed] = await Promise.all([leaders?.poll(nowMs), pages?.poll(nowMs)]);
      observations = { series, targetsEndpoints: connector.targetsEndpoints === true, reads, leaderPolls, exposed };
      const waitFor = (name: string, untilMs: number) => (nowMs < untilMs ? [{ name, untilMs }] : []);
      if (timeline.faultsToMs === never) {
        const fromMs = Math.max(load.loadToMs, lastPlannedStepMs(faults, nowMs));
        const pending = waitFor("the end of the faults", fromMs + settings.unreadyMs + limits.windowMs);
        return { pending, isStartup: true };
      }
      const outcomes = [
        ...readinessOutcomes(unreadyPods, context),
        ...leadershipOutcomes(leaderPolls ?? [], context),
        ...operationOutcomes(observations, { ...context, timeline: { ...timeline, nowMs: settledMs } }),
        ...freshnessOutcomes(reads, context),
        ...exposureOutcomes(exposed ?? [], unreadyPods, context),
      ];
      const state = recoveryStateOf(outcomes, timeline, settings.waived);
      if (settings.waived.includes("readiness")) return state;
      const pending = [...state.pending, ...waitFor("restarted pods to stay ready", endOfStartupHold(context))];
      return { ...state, pending, isStartup: !judgedPods(spec, unreadyPods).every(isReadyPod) };
    },
    finish: () => ({ observations }),
  };
}
