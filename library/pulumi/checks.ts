/** Runs the engine's checks before a deployment for a component in a Pulumi program. */

import * as pulumi from "@pulumi/pulumi";
import type { ClusterTarget } from "../../components/cluster-target.ts";
import type { DeploymentPlan } from "../../components/plan.ts";
import { checkOnCluster, checkPlan } from "../../engine/run/check/checks.ts";
import type { Proposal } from "../../engine/run/check/proposal.ts";
import type { ChosenTarget } from "../../engine/run/prepare/target.ts";
import { isMocked } from "../../pulumi-internals/runtime.ts";
import type { CheckedNetwork, NetworkChecks } from "../../stacks/component/declare-network.ts";
import { clusterOf } from "../../stacks/component/provider-access.ts";
import { sessionFor } from "./session.ts";

export interface CheckedComponent {
  readonly resource: pulumi.Resource;
  /** Returns the target of a plan. */
  targetOf(plan: DeploymentPlan): Promise<ChosenTarget>;
  /** By default, the advice concerns only the network, because a user's stack can contain much more. */
  readonly newNetworkAdvice?: string;
  readonly fillsVolumes?: boolean;
  /** True if the component itself starts a run. */
  readonly hasDrivers: boolean;
}

const newResourceAdvice =
  "start a new network by changing the name of the resource and that of its network, which deletes this one with its data";

export function componentChecks(component: CheckedComponent): NetworkChecks {
  const { resource, targetOf, hasDrivers, newNetworkAdvice = newResourceAdvice, fillsVolumes = false } = component;
  const propose = async ({ plan, members }: CheckedNetwork): Promise<Proposal> => {
    const chosen = await targetOf(plan);
    const hasData = Object.keys(plan.known).length > 0;
    return {
      ...sessionFor(resource),
      caller: isMocked() ? "mocks" : pulumi.runtime.isDryRun() ? "preview" : "update",
      chosen,
      plan,
      fillsVolumes,
      kept: hasData ? { changes: plan.changes, members: async () => members(), newNetworkAdvice } : undefined,
      // A target whose tools are not installed has no cluster.
      findCluster: async () =>
        chosen.module.takesImages ? await chosen.module.find(chosen.settings).catch(() => undefined) : undefined,
    };
  };
  return {
    ofPlan: async (network) => await checkPlan(await propose(network)),
    async onCluster(network: CheckedNetwork, target: ClusterTarget) {
      const connection = await clusterOf(target);
      if (connection === undefined) return;
      await checkOnCluster({ ...(await propose(network)), connection, ownsNamespace: network.isDeployed, hasDrivers });
    },
  };
}
