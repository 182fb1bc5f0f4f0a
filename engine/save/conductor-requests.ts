import { z } from "zod";
import { conductorKey } from "../../components/kubernetes/identity.ts";
import { planRun } from "../../components/workload/run-spec.ts";
import { runToken } from "../../schema/derived-keys.ts";
import { EnvironmentError, RunFailure } from "../../schema/errors.ts";
import { runTokenHeader } from "../../schema/run/conductor-api.ts";
import { endpointSchema } from "../../schema/run/spec.ts";
import type { SampleCheck } from "../../schema/saved/api.ts";
import { sampleCheckSchema, sampleLimitMs, savePath, saveTokenName } from "../../schema/saved/api.ts";
import { sampleSchema } from "../../schema/saved/sample.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { conductorServicePort, sendProxiedRequest } from "../network/cluster/proxied-request.ts";
import type { ExperimentStack } from "../network/pulumi/stack.ts";
import type { DeployedNetwork } from "./network-state.ts";
import type { SavedContent } from "./saved-file.ts";

/** Returns a client for the routes that schema/saved/api.ts specifies. */
export async function connectToConductor(
  { config, namespace, experiment }: DeployedNetwork,
  stack: Pick<ExperimentStack, "name" | "rootSecret" | "outputs">,
  signal: AbortSignal,
) {
  const headers = { [runTokenHeader]: runToken(conductorKey(await stack.rootSecret()), saveTokenName) };
  const post = async (route: string, content: object): Promise<unknown> => {
    const request = {
      method: "POST",
      path: `${savePath}/${route}`,
      headers,
      body: JSON.stringify(content),
      timeoutMs: sampleLimitMs + 30_000,
      signal,
    };
    const { status, body } = await sendProxiedRequest(config, conductorServicePort(namespace), request);
    if (status === 200) return JSON.parse(body.toString());
    if (status === 404)
      throw new EnvironmentError(
        `An earlier version of Orrery deployed ${stack.name}.`,
        "Run `orrery up` first, which keeps the data.",
      );
    throw new RunFailure(
      `the conductor in ${namespace} answered ${status} for the ${route}: ${body.toString().slice(0, 300)}`,
    );
  };
  const { depth = 0, isArchive } = systemOf(experiment.network).finality?.(experiment.network) ?? {};
  const planSpec = async () => {
    const endpoints = z.array(endpointSchema).parse((await stack.outputs()).members);
    const place = { namespace, endpoints, podSelector: {}, conductorUrl: "http://localhost" };
    return planRun({ ...experiment, faults: [], actions: [] }, "save", place);
  };
  return {
    renewLease: () => post("lease", {}),
    readSample: async () => sampleSchema.parse(await post("sample", { spec: await planSpec(), depth })),
    async checkSample({ savedAt, generation, sample }: SavedContent["manifest"]): Promise<SampleCheck> {
      if (sample.items.length === 0) return {};
      const saved = { savedAt, generation, sample, isArchive };
      return sampleCheckSchema.parse(
        await post("check", { spec: { ...(await planSpec()), saved }, waive: experiment.waive }),
      );
    },
  };
}
