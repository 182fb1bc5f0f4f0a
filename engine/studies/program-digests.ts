/** Compares the programs of a study's runs, so that a study never mixes two builds. */

import { versionsOf } from "../../schema/actions/upgrades.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { withStoredOptions } from "../network/pulumi/find-stack.ts";
import { chooseTarget } from "../run/prepare/target.ts";
import { type ProgramDigests, programsOf } from "../run/tested/program-digests.ts";
import type { TargetOptions } from "../session.ts";

/**
 * Returns the digests of the programs of experiments that share a stack, by their sources.
 *
 * @throws InputError if a file of an image cannot be read
 */
export async function programDigests(
  experiments: readonly [LoadedExperiment, ...LoadedExperiment[]],
  options: TargetOptions,
): Promise<ProgramDigests> {
  const chosen = await chooseTarget(await withStoredOptions(experiments[0].experiment.name, options));
  const digests: Record<string, string> = {};
  const byNetwork = new Map(experiments.map(({ experiment }) => [JSON.stringify(versionsOf(experiment)), experiment]));
  for (const experiment of byNetwork.values())
    for (const { source, digest } of await programsOf(experiment, chosen)) digests[source] = digest;
  return digests;
}

/** Describes the programs that both sides have with different content, or returns undefined if there are none. */
export function changedProgramsText(before: ProgramDigests, now: ProgramDigests): string | undefined {
  const changed = Object.keys(now).filter((name) => name in before && before[name] !== now[name]);
  return changed.length === 0 ? undefined : `the ${changed.join(" and the ")} changed`;
}
