/** Replaces a deployed network with a new one, through steps of Pulumi's engine. */

import * as pulumi from "@pulumi/pulumi";
import { shortHash } from "../../components/kubernetes/short-hash.ts";
import { isMocked } from "../../pulumi-internals/runtime.ts";
import type { StateResources } from "../../pulumi-internals/stack-state.ts";

/** Counts how often a network has been replaced. The objects of its first deployment do not have this label. */
const generationLabel = "orrery.dev/generation";
/** The hash of the latest value of `discardData`. */
const tokenLabel = "orrery.dev/discarded-for";

export interface RenewalRequest {
  /** A new value requests a new network. */
  readonly token: string | undefined;
  /** Returns true if a run needs a new network. */
  isNeeded(): Promise<boolean>;
}

const labelOf = (resource: StateResources[number] | undefined, label: string): string | undefined =>
  Object(resource?.outputs).metadata?.labels?.[label];

/** @param state The network's resources, starting with its Namespace */
export async function planRenewal(state: StateResources, request: RenewalRequest | undefined) {
  const [namespace] = state;
  const token = request?.token === undefined ? labelOf(namespace, tokenLabel) : shortHash(request.token);
  const generations = state.flatMap((one) => labelOf(one, generationLabel) ?? []).map(Number);
  const latest = Math.max(0, ...generations);
  const hasOlderMembers = state.some(
    (one) => one.type.endsWith(":StatefulSet") && Number(labelOf(one, generationLabel) ?? 0) < latest,
  );
  const isRenewed =
    namespace !== undefined &&
    request !== undefined &&
    // An interrupted replacement starts again.
    (hasOlderMembers || token !== labelOf(namespace, tokenLabel) || (await request.isNeeded()));
  // A rendering has no stored verdict, so a new generation would make every object differ in a pull request's preview.
  const generation = isRenewed && !isMocked() ? latest + 1 : latest;
  const transformation: pulumi.ResourceTransformation = ({ type, props, opts }) => {
    if (!type.startsWith("kubernetes:") || opts.id !== undefined) return undefined;
    const labels = {
      ...props.metadata?.labels,
      ...(generation > 0 && { [generationLabel]: String(generation) }),
      ...(token !== undefined && type.endsWith(":Namespace") && { [tokenLabel]: token }),
    };
    const replaced = { replaceOnChanges: ["*"], deleteBeforeReplace: true };
    return {
      props: { ...props, metadata: { ...props.metadata, labels } },
      opts: isRenewed ? pulumi.mergeOptions(opts, replaced) : opts,
    };
  };
  return { isRenewed, transformations: generation > 0 || token !== undefined ? [transformation] : [] };
}
