import * as pulumi from "@pulumi/pulumi";
import { isRootSecret } from "../components/kubernetes/identity.ts";
import { simulationType } from "../components/simulation.ts";
import { EnvironmentError } from "../schema/errors.ts";
import { mapLeaves } from "../schema/files/pending-values.ts";
import type { LoadedExperiment } from "../schema/load.ts";
import type { TargetSettings } from "../targets/module.ts";
import { targetProgram } from "../targets/registry.ts";
import { AsyncComponent } from "./component/async-component.ts";
import type { NetworkRequest } from "./component/declare-network.ts";
import { declareNetwork } from "./component/declare-network.ts";
import { NetworkResource } from "./component/network-resource.ts";

/**
 * The Pulumi program as the engine calls it, in its own process and with an experiment that is already loaded.
 *
 * @throws InputError or EnvironmentError if the experiment cannot be deployed. In that case nothing is changed.
 */
export async function deployExperiment(loaded: LoadedExperiment, more: Pick<NetworkRequest, "run" | "transfer">) {
  const request = { ...(await configuredNetwork(loaded)), ...more };
  const network = new NetworkResource(simulationType, "simulation", {
    declare: (parent) => declareNetwork(parent, "simulation", request),
    isAwaited: true,
  });
  await AsyncComponent.finished(network).catch((error: Error) =>
    Promise.reject(error instanceof pulumi.RunError ? (error.cause ?? error) : error),
  );
  const { namespace, endpoints, members, readyReplicas, conductor, urls, ingressAddress } = network;
  return { namespace, endpoints, members, readyReplicas, conductor, urls, ingressAddress };
}

const clusterKeys = ["target", "context", "images", "options"];
/** The further keys of the stacks that the command manages. */
export const ownKeys = [
  "experiment",
  "set",
  "rootSecret",
  "run",
  "requirePass",
  "expires",
  "activeRun",
  "createdBy",
  "slotOf",
];

/**
 * Returns the settings that select a cluster in the stack's configuration.
 *
 * @param otherKeys The further `orrery:` keys that the caller reads
 */
export function configuredSettings(otherKeys: readonly string[] = []): TargetSettings {
  requireKnownKeys([...clusterKeys, ...otherKeys]);
  const config = new pulumi.Config("orrery");
  const context = config.get("context");
  const texts = (key: string) => mapLeaves(config.getObject(key) ?? {}, String) as Record<string, string>;
  return { ...(context === undefined ? {} : { context }), images: texts("images"), options: texts("options") };
}

/** Describes an experiment's network on the cluster that the stack's configuration selects. */
export async function configuredNetwork(loaded: LoadedExperiment): Promise<NetworkRequest> {
  const settings = configuredSettings(ownKeys);
  const config = new pulumi.Config("orrery");
  const rootSecret = config.requireSecret("rootSecret").apply((secret) => {
    if (!isRootSecret(secret)) {
      throw new pulumi.RunError("orrery:rootSecret is not 32 bytes in hex; create the stack with `npx orrery init`");
    }
    return secret;
  });
  const expires = config.get("expires");
  const program = await targetProgram(config.get("target") ?? "local");
  return {
    loaded,
    rootSecret,
    traits: program.traits(settings.options),
    createTarget: ({ images }) => program.create(settings, images),
    // An expiry time in the past is ignored. Otherwise `orrery gc` would immediately delete a network deployed with the
    // `pulumi` CLI.
    ...(expires === undefined || Date.parse(expires) < Date.now() ? {} : { expires }),
  };
}

/** @throws EnvironmentError for unknown `orrery:` configuration keys, which would have no effect */
function requireKnownKeys(known: readonly string[]): void {
  const keys = Object.keys(pulumi.runtime.allConfig()).filter((key) => key.startsWith("orrery:"));
  const unknown = keys.filter((key) => !known.includes(key.replace("orrery:", "")));
  if (unknown.length > 0) {
    const fix = `Supported keys are ${known.join(", ")}. Remove it: pulumi config rm ${unknown[0]}`;
    throw new EnvironmentError(`Unknown key ${unknown.join(", ")} in the configuration of ${pulumi.getStack()}.`, fix);
  }
}
