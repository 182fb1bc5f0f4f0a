/** The checks of the stack that the command keeps for an experiment. */

import { namespaceOf } from "../../../components/names.ts";
import { fileInputError } from "../../../schema/errors.ts";
import { kubeConfigOf, namespaceUid } from "../../../targets/kube-client.ts";
import { requireAllowedDrift } from "../../network/drift/find-drift.ts";
import type { ProposalOnCluster } from "./proposal.ts";

/** @throws RunFailure if plain Pulumi or a command on another machine is working on the stack */
export async function requireIdleStack({ command }: ProposalOnCluster): Promise<void> {
  await command?.stack.requireUnlocked();
}

/**
 * For example, experiment `kv` in the context `kind` and experiment `kv-context` on the kind target both map to the stack
 * `kv-context-kind`.
 *
 * @throws InputError if another experiment uses the stack's name
 */
export async function requireOwnStack({ command, plan }: ProposalOnCluster): Promise<void> {
  if (command === undefined || command.isLostElsewhere) return;
  const { namespace: held } = await command.stack.outputs();
  if (held === undefined || held === namespaceOf(plan.experiment.name)) return;
  const rule = `its stack would be ${command.stack.name}, which belongs to another experiment in namespace ${held}.`;
  throw fileInputError("name", rule, "Give the experiment another `name:`.");
}

/** @throws InputError if the namespace exists without this stack. Pulumi would adopt it, and later delete it with the stack. */
export async function requireUnusedNamespace({ connection, plan, ownsNamespace }: ProposalOnCluster): Promise<void> {
  const namespace = namespaceOf(plan.experiment.name);
  if (ownsNamespace || (await namespaceUid(kubeConfigOf(connection), namespace)) === undefined) return;
  throw fileInputError(
    "name",
    `the cluster has a namespace ${namespace}, which this stack did not create.`,
    "Give the experiment another `name:`. If that namespace belongs to an abandoned network, `orrery gc` lists it.",
  );
}

/** Refuses a user's network to a command that needs a network of its own. */
export async function requireAvailableNetwork({ command }: ProposalOnCluster): Promise<void> {
  const refusal = await command?.refusal();
  if (refusal !== undefined) throw refusal;
}

/** @throws EnvironmentError if the network was changed in the cluster, unless the caller allows or undoes that */
export async function requireAllowedChangesByHand({ command, plan, reporter }: ProposalOnCluster): Promise<void> {
  if (command === undefined || command.driftPolicy === "restore") return;
  requireAllowedDrift(plan.experiment.name, command.drift, command.driftPolicy);
  for (const line of command.drift) reporter.warn(`changed in the cluster: ${line}`);
}
