import { formatProblem } from "../schema/errors.ts";
import { type LoadedExperiment, loadExperiment, networkNeededBy } from "../schema/load.ts";
import type { CommandSession, CommonOptions } from "./terminal/session.ts";

/**
 * Reads an experiment and prints its warnings. A Keramik Simulation without a Network file runs on the deployed network
 * that it names.
 */
export async function readExperiment(
  files: readonly string[],
  session: CommandSession,
  options: CommonOptions = {},
): Promise<LoadedExperiment> {
  const network = await networkNeededBy(files);
  const deployed =
    network === undefined
      ? { files: [], changes: {} }
      : await (await import("../engine/network/cluster/deployed-network.ts")).deployedNetwork(
          network,
          options,
          session,
        );
  const loaded = await loadExperiment([...deployed.files, ...files], { ...deployed.changes, ...options.set });
  const imageWarnings =
    options.image === undefined
      ? []
      : (await import("../engine/run/prepare/unused-images.ts")).unusedImages(options.image, loaded);
  for (const warning of [...loaded.warnings, ...imageWarnings]) {
    session.console.warn(formatProblem(warning));
  }
  return loaded;
}
