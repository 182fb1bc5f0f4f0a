/** The checks that protect a deployed network from a deployment. */

import { dataLossProblems } from "../../../components/kubernetes/stored-data.ts";
import { namespaceOf } from "../../../components/names.ts";
import { dataRecordName } from "../../../schema/actions/upgrades.ts";
import { fileInputError, InputError } from "../../../schema/errors.ts";
import { systemOf } from "../../../schema/systems/index.ts";
import { kubeConfigOf } from "../../../targets/kube-client.ts";
import { readDeployedObjects } from "../../../targets/volumes.ts";
import { requireNoRunIn } from "../../network/pulumi/namespaces.ts";
import type { Proposal, ProposalOnCluster } from "./proposal.ts";

/** @throws InputError that lists every field whose change would lose data */
export async function requireKeptData({ kept, file }: Proposal): Promise<void> {
  const problems = kept === undefined ? [] : dataLossProblems(kept.changes, kept.newNetworkAdvice);
  if (problems.length > 0)
    throw new InputError(problems.map((problem) => ({ ...(file !== undefined && { at: file }), ...problem })));
}

/** @throws InputError if the system cannot change the deployed members in one step, for example without losing its quorum */
export async function requireSupportedChange({ kept, plan: { experiment } }: Proposal): Promise<void> {
  const { changeProblems } = systemOf(experiment.network);
  if (kept === undefined || changeProblems === undefined) return;
  const problems = changeProblems(experiment.network, await kept.members());
  if (problems.length > 0) throw new InputError(problems);
}

/** @throws RunFailure if another process is executing a run on the network */
export async function requireNoActiveRun({ connection, plan, ownsNamespace }: ProposalOnCluster): Promise<void> {
  if (!ownsNamespace) return;
  await requireNoRunIn(namespaceOf(plan.experiment.name), connection);
}

/** @throws InputError if another stack has a network of this name. Pulumi would adopt its objects, and later delete them. */
export async function requireNoOtherNetwork({ connection, plan, ownsNamespace }: ProposalOnCluster): Promise<void> {
  if (ownsNamespace) return;
  const namespace = namespaceOf(plan.experiment.name);
  const { configMaps, claims } = await readDeployedObjects({ config: kubeConfigOf(connection), namespace });
  if (!(dataRecordName in configMaps) && claims.length === 0) return;
  throw fileInputError(
    "name",
    `the namespace ${namespace} holds a network that this stack did not create.`,
    "Give this network another `name`. If the other one is abandoned, `orrery gc` lists it, and a Network in a Pulumi program can take it over with `adopt: true`.",
  );
}
