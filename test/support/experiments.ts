import { resolve } from "node:path";
import type { ExperimentOf } from "../../schema/experiment.ts";
import { loadExperiment } from "../../schema/load.ts";
import type { SystemName } from "../../schema/systems/index.ts";

/** Loads an experiment from examples/ and checks that it uses the given system. */
export async function loadExample<Name extends SystemName>(system: Name, file: string): Promise<ExperimentOf<Name>> {
  const { experiment } = await loadExperiment(resolve("examples", file));
  if (experiment.network.system !== system) {
    throw new Error(`examples/${file} uses the system ${experiment.network.system}, not ${system}`);
  }
  return experiment as ExperimentOf<Name>;
}
