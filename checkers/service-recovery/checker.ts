import { versionChangeLimitMs } from "../../schema/run/time-limits.ts";
import type { BuiltInChecker } from "../checker.ts";
import { recoverySettingsOf } from "../shared/liveness/settings.ts";

/** Checks that whatever worked at the start of a run works again at its end. */
export const serviceRecovery: BuiltInChecker = {
  name: "service-recovery",
  title: "Return to normal",
  check: { name: "service-recovery", title: "Did the run last long enough to show whether the network recovered?" },
  properties: {
    service: { title: "Operations succeed at the end as they did at the start" },
    readiness: { title: "Every container is ready at the end" },
    leadership: { title: "Members agree on a leader at the end" },
    freshness: { title: "Reads are about as fresh at the end as at the start" },
    exposure: { title: "Exposed ports answer at the end as they did at the start" },
    upgrade: { title: "New versions start on the data of their members" },
  },
  metrics: {},
  violations: {
    "no-recovery": {
      description: "An operation did not succeed again.",
      property: "service",
      needsHealthyCluster: true,
    },
    "no-leader": {
      description: "Members did not agree on a leader again.",
      property: "leadership",
      sharesName: true,
      needsHealthyCluster: true,
    },
    "growing-staleness": {
      description: "A replica fell further and further behind.",
      property: "freshness",
      sharesName: true,
      needsHealthyCluster: true,
    },
    "dead-port": {
      description: "An exposed port did not answer again.",
      property: "exposure",
      sharesName: true,
      needsHealthyCluster: true,
    },
    "failed-upgrade": {
      description: "A new version did not start on the data of its member.",
      property: "upgrade",
      isCause: true,
      sharesName: true,
      needsHealthyCluster: true,
    },
    "blocked-pods": {
      description: "A pod that did not become ready kept Kubernetes from creating others.",
      property: "readiness",
      isCause: true,
      sharesName: true,
      needsHealthyCluster: true,
    },
    "unready-container": {
      description: "A container did not become ready again.",
      property: "readiness",
      sharesName: true,
      needsHealthyCluster: true,
    },
  },
  isRequiredBySearch: true,
  plan: (experiment, system) => {
    const recovery = recoverySettingsOf(experiment, system);
    const trialStartMs = experiment.actions.some(({ upgrade }) => upgrade !== undefined) ? versionChangeLimitMs : 0;
    // The last operation of the recovery phase and its follow-up operations may both time out.
    return { spec: { recovery }, afterLoadMs: recovery.limitMs + 2 * experiment.workload.timeout + trialStartMs };
  },
  record: async (worker) => {
    const { recovery, endpoints, parameters } = worker.spec;
    if (recovery === undefined) return undefined;
    const { record } = await import("./record.ts");
    if (!recovery.hasLeader || worker.index > 0) return record(worker, recovery);
    const { role } = worker.system;
    return record(worker, recovery, (member) => role(member, endpoints, parameters));
  },
  judge: async (run) => (await import("./judge.ts")).judge(run),
};
