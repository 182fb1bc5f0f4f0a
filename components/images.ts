import { versionsOf } from "../schema/actions/upgrades.ts";
import type { Experiment } from "../schema/experiment.ts";
import { hasCollector } from "../schema/observe/observe.ts";
import { systemOf } from "../schema/systems/index.ts";
import { changesLinks, hitsByAgent } from "./workload/run-spec.ts";

/** True for an experiment with web pages; an Ingress leads to them where the cluster has a class for it. */
export function hasPages(experiment: Experiment): boolean {
  const section: Readonly<Record<string, unknown>> = experiment.network;
  const { pages } = systemOf(experiment.network);
  const { ingress, prometheus, traces } = experiment.observe;
  const isObserved = prometheus || traces !== undefined;
  return (ingress !== undefined && isObserved) || pages.some(({ setting }) => section[setting] !== undefined);
}

/**
 * Names of the images the pods of an experiment run, as images/table.ts has them; no two are the same.
 *
 * @param pulls True where the cluster runs images of public registries.
 */
export function imagesOf(experiment: Experiment, pulls: boolean): string[] {
  const { observe } = experiment;
  return [
    ...new Set(versionsOf(experiment).flatMap((network) => systemOf(network).images(network, pulls))),
    "shell",
    "driver",
    ...(changesLinks(experiment) || hitsByAgent(experiment) ? ["fault-agent"] : []),
    ...(observe.prometheus ? ["prometheus"] : []),
    ...(hasCollector(observe) ? ["otel-collector"] : []),
    ...(observe.traces === undefined ? [] : ["jaeger"]),
    ...(observe.grafana ? ["grafana"] : []),
  ];
}
