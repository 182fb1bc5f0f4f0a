import { versionsOf } from "../schema/actions/upgrades.ts";
import type { Experiment } from "../schema/experiment.ts";
import { hasCollector } from "../schema/observe/observe.ts";
import { exposedPortsIn } from "../schema/systems/custom-ingress.ts";
import { systemOf } from "../schema/systems/index.ts";
import { changesLinks, hasAgentMemberFaults } from "./workload/run-spec.ts";

/** Returns true if the experiment serves web UIs or exposes ports, which get an Ingress if the cluster has an ingress class. */
export function hasPages(experiment: Experiment): boolean {
  if (experiment.network.system === "custom" && exposedPortsIn(experiment.network).length > 0) return true;
  const section: Readonly<Record<string, unknown>> = experiment.network;
  const { pages } = systemOf(experiment.network);
  const { ingress, prometheus, traces } = experiment.observe;
  const isObserved = prometheus || traces !== undefined;
  return (ingress !== undefined && isObserved) || pages.some(({ setting }) => section[setting] !== undefined);
}

/**
 * Returns the distinct names of the images that an experiment's pods run, as listed in images/table.ts.
 *
 * @param pulls True if the cluster can pull images from public registries.
 */
export function imagesOf(experiment: Experiment, pulls: boolean): string[] {
  const { observe } = experiment;
  return [
    ...new Set(versionsOf(experiment).flatMap((network) => systemOf(network).images(network, pulls))),
    "shell",
    "driver",
    ...(changesLinks(experiment) || hasAgentMemberFaults(experiment) ? ["fault-agent"] : []),
    ...(observe.prometheus ? ["prometheus"] : []),
    ...(hasCollector(observe) ? ["otel-collector"] : []),
    ...(observe.traces === undefined ? [] : ["jaeger"]),
    ...(observe.grafana ? ["grafana"] : []),
  ];
}
