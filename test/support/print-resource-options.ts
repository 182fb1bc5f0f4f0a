/** Prints the provider of each Kubernetes resource of an experiment, and how often it was transformed: `<experiment>` */
import "./register-checkers.ts";
import { resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { declareSimulation, simulationType } from "../../components/simulation.ts";
import { loadConfig } from "../../components/system-package.ts";
import { bundleProjectCode } from "../../components/systems.ts";
import { loadExperiment } from "../../schema/load.ts";
import { renderWith } from "../../stacks/render.ts";
import { sampleSecret, sampleTarget } from "../../stacks/sample.ts";

await loadConfig(resolve("orrery.config.ts"));
const { experiment } = await loadExperiment(String(process.argv[2]));
const projectCode = await bundleProjectCode(experiment);

const keyOf = ({ type, name }: { readonly type: string; readonly name: string }): string => `${type} ${name}`;
const transformed: string[] = [];
const providers = new Map<string, string | undefined>();

function declare(): void {
  declareSimulation(new pulumi.ComponentResource(simulationType, "simulation"), "simulation", {
    experiment,
    target: sampleTarget(),
    rootSecret: pulumi.secret(sampleSecret),
    transformations: [(resource) => void transformed.push(keyOf(resource))],
    ...projectCode,
  });
}

const resources = await renderWith(declare, {
  stack: "test",
  isPreview: false,
  resource: (resource) => {
    providers.set(keyOf(resource), resource.provider);
    return {};
  },
});
const described = resources
  .filter(({ type }) => type.startsWith("kubernetes:"))
  .map((resource) => ({
    urn: resource.urn,
    provider: providers.get(keyOf(resource)) ?? "",
    timesTransformed: transformed.filter((key) => key === keyOf(resource)).length,
  }));
console.log(JSON.stringify(described));
