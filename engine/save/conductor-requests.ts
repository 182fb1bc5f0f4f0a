import type { SampleCheck } from "../../schema/saved/api.ts";
import { sampleCheckSchema, sampleLimitMs, savePath, saveTokenName } from "../../schema/saved/api.ts";
import { sampleSchema } from "../../schema/saved/sample.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { conductorPoster, type DeployedStack, planIdleRun } from "../network/conductor-commands.ts";
import type { DeployedNetwork } from "./network-state.ts";
import type { SavedContent } from "./saved-file.ts";

/** Returns a client for the routes that schema/saved/api.ts specifies. */
export async function connectToConductor(network: DeployedNetwork, stack: DeployedStack, signal: AbortSignal) {
  const { experiment } = network;
  const options = { tokenName: saveTokenName, timeoutMs: sampleLimitMs + 30_000, signal };
  const postTo = await conductorPoster(network, stack, options);
  const post = (route: string, content: object) => postTo(`${savePath}/${route}`, content);
  const { depth = 0, isArchive } = systemOf(experiment.network).finality?.(experiment.network) ?? {};
  const planSpec = () => planIdleRun(network, stack, "save");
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
