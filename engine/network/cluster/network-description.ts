/** A network from a user's own Pulumi program has no stack of Orrery, so a Secret holds what `orrery save` needs. */

import { gunzipSync, gzipSync } from "node:zlib";
import { PatchStrategy, setHeaderOptions } from "@kubernetes/client-node";
import { z } from "zod";
import type { TargetConnection } from "../../../components/cluster-target.ts";
import { namespaceOf } from "../../../components/names.ts";
import { parseExperiment } from "../../../schema/load.ts";
import { endpointSchema } from "../../../schema/run/spec.ts";
import { coreApi, ifFound, kubeConfigOf } from "../../../targets/kube-client.ts";
import type { RunPlace } from "./run-objects.ts";

const name = "network-description";
const descriptionSchema = z.object({
  source: z.string(),
  rootSecret: z.string(),
  members: z.array(endpointSchema).readonly(),
});

export async function storeNetworkDescription(
  { config, namespace }: RunPlace,
  description: z.output<typeof descriptionSchema>,
): Promise<void> {
  const data = { description: gzipSync(JSON.stringify(description)).toString("base64") };
  const body = { apiVersion: "v1", kind: "Secret", metadata: { name }, data };
  const asApply = setHeaderOptions("Content-Type", PatchStrategy.ServerSideApply);
  await coreApi(config).patchNamespacedSecret({ namespace, name, body, fieldManager: "orrery", force: true }, asApply);
}

/** Returns a described network in the form of a stack, or undefined if the cluster has no such network. */
export async function findDescribedNetwork(connection: TargetConnection, experiment: string) {
  const secret = await ifFound(
    coreApi(kubeConfigOf(connection)).readNamespacedSecret({ namespace: namespaceOf(experiment), name }),
  );
  if (secret?.data?.description === undefined) return undefined;
  const text = gunzipSync(Buffer.from(secret.data.description, "base64")).toString();
  const { source, rootSecret, members } = descriptionSchema.parse(JSON.parse(text));
  return {
    connection,
    experiment: parseExperiment(source, experiment, { recorded: true }).experiment,
    stack: { name: experiment, rootSecret: async () => rootSecret, outputs: async () => ({ members }) },
  };
}
