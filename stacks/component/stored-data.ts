/** Plans a stack update that keeps the stored data usable. */

import type { KubeConfig } from "@kubernetes/client-node";
import type { TargetTraits } from "../../components/cluster-target.ts";
import { parseDeployedObjects } from "../../components/kubernetes/deployed.ts";
import { withDeployedClaimNames } from "../../components/kubernetes/stored-data.ts";
import { namespaceOf } from "../../components/names.ts";
import type { DeploymentPlan } from "../../components/plan.ts";
import { planDeployment } from "../../components/plan.ts";
import type { StateResources } from "../../pulumi-internals/stack-state.ts";
import { dataRecordName, incompatibleVersionsKey } from "../../schema/actions/upgrades.ts";
import type { LoadedExperiment } from "../../schema/load.ts";

type Loaded = Pick<LoadedExperiment, "experiment" | "assumed">;

export const planFromState = (loaded: Loaded, traits: TargetTraits, state: StateResources): DeploymentPlan =>
  planDeployment(loaded, traits, parseDeployedObjects(state.map(({ outputs }) => outputs)));

/**
 * Completes a plan with what only the cluster knows, such as whether its volumes can grow. It changes nothing itself.
 *
 * @returns the plan, and a `prepare` function that makes volumes outlive their StatefulSets and expands those that the
 * plan enlarges
 */
export async function planOnVolumes(
  loaded: Loaded,
  recorded: DeploymentPlan,
  connect: (() => Promise<KubeConfig | undefined>) | undefined,
): Promise<{ readonly plan: DeploymentPlan; readonly prepare: () => Promise<void> }> {
  const { deployed, wanted, changes, traits } = recorded;
  // An interrupted update may have left volumes without their StatefulSet.
  const lacksSets = wanted.volumes.some(
    ({ set }) => set !== undefined && !deployed.sets.some(({ name }) => name === set),
  );
  const mayChangeVolumes =
    lacksSets || changes.length > 0 || deployed.sets.some(({ deletesVolumes }) => deletesVolumes);
  const config = mayChangeVolumes || wanted.version !== undefined ? await connect?.() : undefined;
  if (config === undefined) return { plan: recorded, prepare: async () => undefined };
  // Imported lazily, because it loads slowly.
  const { dataChangesOnCluster, growVolumes, readDeployedObjects, retainVolumes } = await import(
    "../../targets/volumes.ts"
  );
  const place = { config, namespace: namespaceOf(loaded.experiment.name) };
  const live = await readDeployedObjects(place);
  const plan = lacksSets ? planDeployment(loaded, traits, { ...deployed, claims: live.claims }) : recorded;
  const data = withDeployedClaimNames(plan.deployed, plan.wanted);
  // The conductor records one-way upgrades in the cluster, so the state lacks them.
  const upgrades = live.configMaps[dataRecordName]?.[incompatibleVersionsKey];
  const known = { ...plan.known, ...(upgrades !== undefined && { [incompatibleVersionsKey]: upgrades }) };
  return {
    plan: { ...plan, changes: await dataChangesOnCluster(place, known, data) },
    prepare: async () => {
      if (!mayChangeVolumes) return;
      await retainVolumes(place);
      await growVolumes(place, data.volumes);
    },
  };
}
