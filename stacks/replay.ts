/** Runs the Pulumi program against a stack's recorded state, without the engine or the Kubernetes plugin. */

import * as pulumi from "@pulumi/pulumi";
import { workloadRunType } from "../components/workload/workload-run.ts";
import { replayedState } from "../pulumi-internals/stack-state.ts";
import { inputsField } from "../pulumi-internals/state-fields.ts";
import type { LoadedExperiment } from "../schema/load.ts";
import { deployExperiment } from "./program.ts";
import { type RenderedResource, renderWith } from "./render.ts";
import { findDifference, type RecordedResource, resourceKey } from "./state-difference.ts";

export interface RecordedStack {
  readonly name: string;
  /** The configuration by full key, such as `orrery:run`, with decrypted secrets. */
  readonly config: Readonly<Record<string, string>>;
  readonly resources: readonly RecordedResource[];
}

export interface Replay {
  /** The name of a resource outside the run that an update would create, change or delete, if there is one. */
  readonly difference: string | undefined;
  readonly network: readonly RenderedResource[];
  /** The Kubernetes objects of the configured run. They are valid only once the network is up to date. */
  readonly run: readonly RenderedResource[];
}

/**
 * Returns the resources that `pulumi up` would declare. Values that the cluster assigned, such as IP addresses, come
 * from the state. Changes nothing.
 *
 * @throws the errors of the program
 */
export async function replayProgram(loaded: LoadedExperiment, stack: RecordedStack): Promise<Replay> {
  const recorded = new Map(stack.resources.map((resource) => [resourceKey(resource), resource]));
  const run = stack.config["orrery:run"];
  const reads: { type: string; name: string; id: string }[] = [];
  const program = async () => {
    pulumi.runtime.setAllConfig({ ...stack.config }, ["orrery:rootSecret"]);
    await replayedState.run(stack.resources, () => deployExperiment(loaded, run === undefined ? {} : { run }));
  };
  const resources = await renderWith(program, {
    stack: stack.name,
    isPreview: false,
    resource: ({ type, name, id }) => {
      if (id) reads.push({ type, name, id });
      const resource = recorded.get(resourceKey({ type, name }));
      return { id: resource?.id, outputs: resource && withoutBookkeeping(resource.outputs) };
    },
  });
  const isOfRun = ({ urn }: RenderedResource) => urn.includes(workloadRunType);
  const network = resources.filter((resource) => !isOfRun(resource));
  return {
    difference: findDifference({ resources: network, reads }, stack.resources),
    network,
    run: resources.filter((resource) => isOfRun(resource) && resource.custom),
  };
}

/** Removes the fields that only the plugin reads. They are most of the state, and serializing them is slow. */
function withoutBookkeeping({ [inputsField]: _inputs, ...outputs }: RecordedResource["outputs"]): object {
  if (outputs.metadata === undefined) return outputs;
  const { managedFields: _, ...metadata } = Object(outputs.metadata);
  return { ...outputs, metadata };
}
