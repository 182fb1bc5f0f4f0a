/** Decides what an update of a network starts from: nothing, the stack's network, or one that it adopts. */

import type * as pulumi from "@pulumi/pulumi";
import { knownValue } from "../../pulumi-internals/outputs.ts";
import type { StateResources } from "../../pulumi-internals/stack-state.ts";
import { resourcesInState } from "../../pulumi-internals/stack-state.ts";
import type { RetainedNetwork } from "./adoption.ts";
import { adoptObjects, keepManagers } from "./adoption.ts";
import { childNamesOf, membersInState, stateOfNetwork } from "./network-state.ts";
import { planRenewal } from "./renewal.ts";
import { storedRootSecret } from "./root-secret.ts";

export interface OriginRequest {
  /** By default, a random one is generated once and kept in a Secret. */
  readonly rootSecret?: pulumi.Output<string> | undefined;
  /** Present if runs are going to verify the network, and may request a new one. */
  readonly forRuns?: RunSupport;
  /** Present if a network that the stack lacks may be adopted from the cluster. */
  findRetained?(): Promise<RetainedNetwork | undefined>;
}

export interface RunSupport {
  readonly discardToken: string | undefined;
  /** Returns true if a run must start on a new network. The root secret is undefined if a preview does not know it. */
  needsNewNetwork(rootSecret: string | undefined, stackState: StateResources): Promise<boolean>;
  /** True if a run removes the members, which a later update must not start again. */
  readonly keepsScale: boolean;
}

export async function findOrigin(component: string, namespace: string, request: OriginRequest) {
  const { forRuns } = request;
  const stackState = await resourcesInState();
  const state = stateOfNetwork(stackState, component, namespace);
  const retained = state.length === 0 ? await request.findRetained?.() : undefined;
  const deployed = retained?.objects ?? state;
  const renewalRequest = forRuns && {
    token: forRuns.discardToken,
    isNeeded: async () =>
      await forRuns.needsNewNetwork(await knownValue(request.rootSecret ?? storedRootSecret(state)), stackState),
  };
  // Pulumi can replace only the objects in its state, so an adopted network is not replaced in the same update.
  const renewal = await planRenewal(deployed, retained === undefined ? renewalRequest : undefined);
  return {
    ...childNamesOf(component, state, stackState),
    stackState,
    /** The network's resources in the stack's state. */
    state,
    /** The objects of the existing network, which are those in the state unless the network is being adopted. */
    deployed,
    isRenewed: renewal.isRenewed,
    keepsData: deployed.length > 0 && !renewal.isRenewed,
    members: () => retained?.members ?? membersInState(state, stackState),
    ofRenewal: renewal.transformations,
    ofAdoption: retained === undefined ? keepManagers(state) : adoptObjects(retained),
  };
}
