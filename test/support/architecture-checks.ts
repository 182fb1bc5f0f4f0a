import type { V1Node } from "@kubernetes/client-node";
import { loadExperiment } from "../../schema/load.ts";
import { imageArchitectureChecks } from "../../targets/preflight/image-architectures.ts";

const { experiment } = await loadExperiment("examples/kv.yaml");

/** Returns the statuses of the preflight checks of one image. */
export async function statuses(image: string, architectures: readonly string[], isLocal = false): Promise<string[]> {
  const conditions = [{ type: "Ready", status: "True" }];
  const nodes = architectures.map((architecture) => ({ status: { nodeInfo: { architecture }, conditions } }) as V1Node);
  return (await imageArchitectureChecks(experiment, [image], { nodes, isLocal })).map(({ status }) => status);
}
