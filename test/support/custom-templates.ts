import { planGroups } from "../../components/custom/custom-plan.ts";
import type { ExperimentOf } from "../../schema/experiment.ts";
import { type LoadedExperiment, parseExperiment } from "../../schema/load.ts";

/** Returns the YAML of an experiment with a custom network. `network` holds additional settings. */
export const experimentWith = (network: string, extraLines = ""): string => `schema: orrery/v1
name: shop
${extraLines}network:
  system: custom
  image: registry.example/node:1
  ports: {http: 8080}
  operations: {get: {get: "/{key}"}}
  ${network.trim().replaceAll("\n", "\n  ")}
workload: {operations: {get: 1}, arrival: {rate: 10/s}, phases: {measure: 10s}}
`;

/** Returns the command, arguments and environment of the members' container. */
export function containerOf({ experiment }: Pick<LoadedExperiment, "experiment">) {
  const [members] = planGroups((experiment as ExperimentOf<"custom">).network, "n", () => "");
  return { command: members?.command, args: members?.args, env: members?.env };
}

export const read = (network: string, extraLines = "") =>
  parseExperiment(experimentWith(network, extraLines), "shop.yaml");

/** An expression that lists the names of all members except the current pod. */
export const others = "{members.filter(m, m.ordinal != ordinal).map(m, m.name).join(',')}";
