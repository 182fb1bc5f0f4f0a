/** Runs a Pulumi program in this process against mocks that the components take for a real engine. */

import * as pulumi from "@pulumi/pulumi";
import { deserializeProperties } from "@pulumi/pulumi/runtime/rpc.js";
import * as state from "@pulumi/pulumi/runtime/state.js";
import type { StateResources } from "../../../pulumi-internals/stack-state.ts";
import { replayedState } from "../../../pulumi-internals/stack-state.ts";
import { renderWith } from "../../../stacks/render.ts";
import { mockExistingResource } from "../../../stacks/sample.ts";

interface EngineSettings {
  readonly state: StateResources;
  readonly isPreview: boolean;
  readonly config: Readonly<Record<string, string>>;
  /** Receives the messages of the program. */
  readonly log?: (text: string) => void;
}

type Respond = () => void;

/** Returns the state that the update would leave. The components contact their cluster, but create no objects in it. */
export async function runOnStubEngine(
  program: () => unknown,
  { state: deployed, isPreview, config, log }: EngineSettings,
): Promise<StateResources> {
  const published = new Map<string, unknown>();
  const registerResourceOutputs = (request: { getUrn(): string; getOutputs(): never }, respond: Respond) => {
    published.set(request.getUrn(), pulumi.runtime.unwrapRpcSecret(deserializeProperties(request.getOutputs())));
    respond();
  };
  const logMessage = (request: { getMessage(): string }, respond: Respond) => {
    log?.(request.getMessage());
    respond();
  };
  const disguised = async () => {
    const store = Object(state).getStore();
    const monitor = Object.assign(Object(store.settings.monitor), { registerResourceOutputs });
    Object.assign(store, { supportsResourceHooks: false });
    Object.assign(store.settings, {
      monitor: new Proxy(monitor, { has: (target, key) => key !== "mocks" && key in target }),
      engine: { log: logMessage },
    });
    pulumi.runtime.setAllConfig({ ...config });
    await program();
  };
  const resource = ({ type, id }: pulumi.runtime.MockResourceArgs) => ({
    outputs: id ? mockExistingResource(type) : undefined,
  });
  const graph = await replayedState.run(deployed, () => renderWith(disguised, { stack: "dev", isPreview, resource }));
  return graph.map(({ urn, type, name, inputs }) => ({ urn, type, name, outputs: published.get(urn) ?? inputs }));
}
