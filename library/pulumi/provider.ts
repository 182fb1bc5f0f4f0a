/** Serves `Network`, `Run` and `ReportCard` to Pulumi programs in any language. bin/pulumi-resource-orrery starts it. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { knownValue } from "../../pulumi-internals/outputs.ts";
import { requireOneSdk } from "../../pulumi-internals/sdk-copies.ts";
import { AsyncComponent } from "../../stacks/component/async-component.ts";
import { programState } from "../../stacks/component/hold-back.ts";
import { sourceRoot } from "../../toolchain/source-root.ts";
import { Network, ReportCard, Run } from "../components.ts";

const schema = readFileSync(join(sourceRoot, "library/pulumi/schema.json"), "utf8");
const { version, resources } = JSON.parse(schema);

/** One process serves a whole update, so a run finds its network by the URN. */
const networks = new Map<unknown, Network>();
pulumi.runtime.registerResourceModule("orrery", "index", {
  construct: (name, type, urn) => networks.get(urn) ?? new pulumi.ComponentResource(type, name, {}, { urn }),
});

/** `apply` turns a withheld value into an absent one. */
const exported = (value: unknown) => (pulumi.Output.isInstance(value) ? value.apply((known) => known) : value);

async function create(name: string, type: string, inputs: pulumi.Inputs, options: pulumi.ComponentResourceOptions) {
  if (type === "orrery:index:Network") return new Network(name, inputs, options);
  if (type === "orrery:index:ReportCard") return new ReportCard(name, inputs, options);
  return new Run(name, { ...inputs, network: await knownValue(inputs.network) }, options);
}

async function construct(name: string, type: string, inputs: pulumi.Inputs, options: pulumi.ComponentResourceOptions) {
  if (!Object.hasOwn(resources, type)) throw new Error(`the package orrery has no resource ${type}`);
  requireOneSdk();
  const component = await create(name, type, inputs, options);
  await AsyncComponent.finished<unknown>(component);
  // The program cannot see an error in this process, so the call itself must fail.
  const [failure] = programState().failures.keys();
  if (failure !== undefined) throw failure;
  if (component instanceof Network) networks.set(await knownValue(component.urn), component);
  const outputs = Object.keys(resources[type].properties)
    .filter((key) => key !== "testedImages" || inputs.requirePass !== false)
    .map((key) => [key, exported(Reflect.get(component, key))]);
  return { urn: component.urn, state: Object.fromEntries(outputs) };
}

await pulumi.provider.main({ version, schema, construct }, process.argv.slice(2));
