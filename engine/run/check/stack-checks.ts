import { z } from "zod";
import type { TargetConnection } from "../../../components/cluster-target.ts";
import { namespaceOf } from "../../../components/names.ts";
import { fileInputError, InputError } from "../../../schema/errors.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import { endpointSchema } from "../../../schema/run/spec.ts";
import { systemOf } from "../../../schema/systems/index.ts";
import { kubeConfigOf, namespaceUid } from "../../../targets/kube-client.ts";
import type { ExperimentStack } from "../../network/pulumi/stack.ts";

/**
 * Checks that the experiment's namespace is unused or belongs to this stack. Otherwise Pulumi's Kubernetes plugin could
 * adopt existing objects and later delete them with the stack.
 *
 * @throws InputError if this stack does not own the namespace, or another experiment uses the stack name
 */
export async function requireFreeNamespace(
  stack: ExperimentStack,
  cluster: TargetConnection,
  name: string,
  isLostElsewhere: boolean,
): Promise<void> {
  const namespace = namespaceOf(name);
  const { namespace: held = namespace } = await stack.outputs();
  if (held !== namespace && !isLostElsewhere) {
    // For example, experiment `kv` in the context `kind` and experiment `kv-context` on the kind target both map to the
    // stack `kv-context-kind`.
    const rule = `its stack would be ${stack.name}, which belongs to another experiment in namespace ${held}.`;
    throw fileInputError("name", rule, "Give the experiment another `name:`.");
  }
  const isNew = isLostElsewhere || (await stack.isEmpty());
  if (!isNew || (await namespaceUid(kubeConfigOf(cluster), namespace)) === undefined) return;
  const rule = `the cluster has a namespace ${namespace}, which stack ${stack.name} did not create.`;
  const fix =
    "Give the experiment another `name:`. If that namespace belongs to an abandoned network, `orrery gc` lists it.";
  throw fileInputError("name", rule, fix);
}

const deployedSchema = z.object({ members: z.array(endpointSchema).default([]) });

/** @throws InputError if the deployed network cannot be updated to match the experiment */
export async function requireSupportedChange(stack: ExperimentStack, { network }: Experiment): Promise<void> {
  const { changeProblems } = systemOf(network);
  if (changeProblems === undefined) return;
  const { members } = deployedSchema.parse(await stack.outputs());
  const problems = changeProblems(network, members);
  if (problems.length > 0) throw new InputError(problems);
}
