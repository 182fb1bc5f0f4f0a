/** Keeps Pulumi's engine from deleting a deployed network's data because of a change in the program or a flag. */

import type { KubeConfig } from "@kubernetes/client-node";
import * as pulumi from "@pulumi/pulumi";
import { knownValue } from "../../pulumi-internals/outputs.ts";
import { isMocked, registerHook } from "../../pulumi-internals/runtime.ts";
import type { StateResources } from "../../pulumi-internals/stack-state.ts";
import { dataRecordName } from "../../schema/actions/upgrades.ts";
import { childrenInState, rootSecretName, scopeBelow } from "./network-state.ts";

interface GuardedNetwork {
  readonly parent: pulumi.Resource;
  /** The network's resources, as of the last update. */
  readonly state: StateResources;
  readonly stackState: StateResources;
  /** True if the update replaces the network on purpose. */
  readonly isRenewed: boolean;
  connect(): Promise<KubeConfig | undefined>;
}

/** Returns the transformations for the children of a network's component. */
export async function dataGuards(network: GuardedNetwork): Promise<pulumi.ResourceTransformation[]> {
  if (network.state.length === 0) return [];
  const children = childrenInState(network.state, network.stackState);
  const deployed = new Map(children.map((one) => [`${one.type}::${one.name}`, one]));
  const find: FindDeployed = ({ type, name }) => deployed.get(`${type}::${name}`);
  const urn = String(await knownValue(network.parent.urn));
  return [keepUrns(find, scopeBelow(urn)), ...(network.isRenewed ? [] : [await guardReplacements(network, urn, find)])];
}

type FindDeployed = (child: { readonly type: string; readonly name: string }) => StateResources[number] | undefined;

/**
 * A URN contains the types of all parents. Without an alias, Pulumi would take the children of a moved component for new
 * resources, and then delete the old ones, which are the same objects.
 */
const keepUrns =
  (find: FindDeployed, scope: string): pulumi.ResourceTransformation =>
  (child) => {
    const former = find(child)?.urn;
    if (former === undefined || former.startsWith(scope)) return undefined;
    return { props: child.props, opts: { ...child.opts, aliases: [...(child.opts.aliases ?? []), former] } };
  };

/**
 * All objects have fixed names. By default, a forced replacement would therefore adopt the existing object and then delete it.
 * An object without data is deleted first instead. For any other, Pulumi must create first, which a hook refuses.
 */
async function guardReplacements(
  { parent, connect }: GuardedNetwork,
  urn: string,
  find: FindDeployed,
): Promise<pulumi.ResourceTransformation> {
  const refuseIfExists: pulumi.ResourceHookFunction = async (child) => {
    const object = Object(find(child)?.outputs);
    const config = await connect();
    const { objectExists } = await import("../../targets/kube-client.ts"); // It loads slowly.
    // After `pulumi up --refresh`, the state that the program has read can list objects that were deleted by hand.
    if (config !== undefined && !(await objectExists(config, object))) return;
    throw new Error(
      `${object.kind} ${object.metadata.name} cannot be replaced, because the network would lose its data. ` +
        "Omit --replace, or use the provider settings that the network was deployed with.",
    );
  };
  const hook = isMocked() ? undefined : await registerHook(`${urn}/keep-data`, refuseIfExists, { onDryRun: true });
  if (hook === undefined && !isMocked())
    await pulumi.log.warn("This Pulumi has no resource hooks, so --replace can delete the network's data.", parent);
  const hooks = hook && { beforeCreate: [hook] };
  return ({ type, name, props, opts }) => {
    const former = find({ type, name });
    if (!type.startsWith("kubernetes:") || former === undefined || opts.id !== undefined) return undefined;
    const guard = holdsData(former, opts)
      ? { deleteBeforeReplace: false, ...(hooks && { hooks }) }
      : { deleteBeforeReplace: true };
    return { props, opts: pulumi.mergeOptions(opts, guard) };
  };
}

/** An object that ignores changes, such as a genesis file, has content that the program can no longer produce. */
function holdsData({ type, outputs }: StateResources[number], { ignoreChanges = [] }: pulumi.ResourceOptions): boolean {
  const isVolume = /:(Namespace|PersistentVolume|PersistentVolumeClaim)$/.test(type);
  return (
    isVolume || ignoreChanges.length > 0 || [dataRecordName, rootSecretName].includes(Object(outputs).metadata?.name)
  );
}
