import { endpointsOf, type GroupPlan, planGroups } from "../../components/custom/custom-plan.ts";
import { planGroupEndpoints } from "../../components/custom/group-endpoints.ts";
import { planRun } from "../../components/workload/run-spec.ts";
import type { ExperimentOf, WrittenExperiment } from "../../schema/experiment.ts";
import { defineExperiment } from "../../schema/load.ts";
import { type RunSpec, runSpecSchema } from "../../schema/run/spec.ts";

export const sentry = { replicas: 2, ports: { peer: 9000, rpc: 81 } };
export const db = { ports: { sql: 5432 } };

/** Returns an experiment with four members (ordinals 0 to 3), two sentries (4 and 5) and a database (6). */
export const experimentWith = (fields: object = {}, network: object = {}) =>
  defineExperiment({
    schema: "orrery/v1",
    name: "x",
    network: {
      system: "custom",
      image: "node:1",
      replicas: 4,
      ports: { rpc: 80 },
      groups: { sentry, db },
      operations: { send: { get: "/" } },
      ...network,
    },
    workload: { operations: { send: 1 }, arrival: { rate: "10/s" }, phases: { measure: "60s" } },
    ...fields,
  } as WrittenExperiment) as ExperimentOf<"custom">;

/** Returns the run specification of an experiment as the drivers and the conductor read it. */
export function specOf(experiment: ExperimentOf<"custom">): RunSpec {
  const plans = planGroups(experiment.network, "n", String);
  const endpoints = [
    ...endpointsOf(plans[0] as GroupPlan, experiment.network),
    ...planGroupEndpoints(experiment, plans).endpoints,
  ];
  const planned = planRun(experiment, "run", { namespace: "n", endpoints, podSelector: {}, conductorUrl: "http://c" });
  return runSpecSchema.parse(JSON.parse(JSON.stringify(planned)));
}

export const kill = (target: object, at = "5s") => ({ at, kind: "kill", target });
export const partition = (links: unknown) => ({ at: "5s", for: "5s", kind: "partition", links });
