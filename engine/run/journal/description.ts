/** A ConfigMap describes each run, so that anyone with access to its namespace can collect and judge it. */

import { gunzipSync, gzipSync } from "node:zlib";
import { z } from "zod";
import { runDeadlineSeconds } from "../../../components/workload/run-spec.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import type { Environment } from "../../../schema/results/environment.ts";
import { environmentSchema } from "../../../schema/results/environment.ts";
import { coreApi, ifFound } from "../../../targets/kube-client.ts";
import type { ReadyCluster } from "../../../targets/module.ts";
import type { RunPlace } from "../../network/cluster/run-objects.ts";

const descriptionSchema = z.object({
  /** The experiment. It is absent if it does not fit. */
  source: z.string().optional(),
  slot: z.int().min(1),
  /** The time limit of the drivers, which can depend on files that only the starting machine has. */
  deadlineSeconds: z.number(),
  environment: z.object(
    environmentSchema.pick({
      target: true,
      context: true,
      versions: true,
      networkPolicyEnforced: true,
      commit: true,
      drift: true,
      tested: true,
      data: true,
    }).shape,
  ),
});
export type RunDescription = z.output<typeof descriptionSchema>;

const label = "orrery.dev/describes-run";
const key = "run.json.gz";
const maxBytes = 1_000_000;
/** The conductor keeps the results of as many runs. */
const keptRuns = 10;
const nameOf = (run: string): string => `description-${run}`;

export function describeRun(
  { source, slot, experiment }: LoadedExperiment,
  { connection, versions, networkPolicyEnforced }: ReadyCluster,
  facts: Pick<Environment, "commit" | "drift" | "tested" | "data">,
): RunDescription {
  const environment = {
    target: connection.name,
    context: connection.context,
    versions,
    networkPolicyEnforced,
    ...facts,
  };
  return { source, slot: slot?.number ?? 1, deadlineSeconds: runDeadlineSeconds(experiment), environment };
}

/** Stores the description of a run that is about to start, and removes the oldest ones. */
export async function storeDescription(place: RunPlace, run: string, description: RunDescription): Promise<void> {
  const { config, namespace } = place;
  const core = coreApi(config);
  const pack = (value: RunDescription) => gzipSync(JSON.stringify(value));
  const whole = pack(description);
  const content = whole.length <= maxBytes ? whole : pack({ ...description, source: undefined });
  const obsolete = (await describedRuns(place)).filter(
    (one, index, { length }) => one === run || index <= length - keptRuns,
  );
  for (const one of obsolete) await ifFound(core.deleteNamespacedConfigMap({ namespace, name: nameOf(one) }));
  const body = {
    metadata: { name: nameOf(run), labels: { [label]: run } },
    binaryData: { [key]: content.toString("base64") },
  };
  await core.createNamespacedConfigMap({ namespace, body });
}

/** Returns the IDs of a namespace's runs, oldest first. */
export async function describedRuns({ config, namespace }: RunPlace): Promise<string[]> {
  const { items } = await coreApi(config).listNamespacedConfigMap({ namespace, labelSelector: label });
  return items
    .toSorted((one, other) => Number(one.metadata?.creationTimestamp) - Number(other.metadata?.creationTimestamp))
    .flatMap(({ metadata }) => metadata?.labels?.[label] ?? []);
}

export async function readDescription(
  { config, namespace }: RunPlace,
  run: string,
): Promise<RunDescription | undefined> {
  const stored = await ifFound(coreApi(config).readNamespacedConfigMap({ namespace, name: nameOf(run) }));
  const content = stored?.binaryData?.[key];
  if (content === undefined) return undefined;
  return descriptionSchema.parse(JSON.parse(gunzipSync(Buffer.from(content, "base64")).toString()));
}
