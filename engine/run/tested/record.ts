/** Defines what a run tests. Its fingerprint is the only key for a stored verdict. */

import type { Experiment } from "../../../schema/experiment.ts";
import { fingerprintOf } from "../../../schema/files/canonical-json.ts";
import type { Tested } from "../../../schema/results/environment.ts";
import type { DriftPolicy } from "../../session.ts";
import type { ChosenTarget } from "../prepare/target.ts";
import { portableExperiment } from "./portable-experiment.ts";
import { digestsOf } from "./program-digests.ts";

interface TestSettings {
  readonly drift?: DriftPolicy | undefined;
  /** True if the run must start on a new network. */
  readonly fresh?: boolean | undefined;
  /** Values that the experiment does not contain, such as secret variables. */
  readonly inputs?: unknown;
  /** Keeps secrets from being guessed from a hash. It is needed if the experiment or `inputs` have any. */
  readonly key?: string;
}

/** Describes the content that a run is going to test. The result is the same in every checkout. */
export async function describeTested(
  experiment: Experiment,
  chosen: ChosenTarget,
  { drift, fresh = false, inputs, key }: TestSettings,
): Promise<Tested> {
  return {
    experiment: fingerprintOf(portableExperiment(experiment), key),
    programs: await digestsOf(experiment, chosen),
    ...(inputs !== undefined && { inputs: fingerprintOf(inputs, key) }),
    drift: drift ?? "refuse",
    fresh,
  };
}

/** Identifies the programs under test. It omits the driver, so that it outlasts an update of Orrery. */
export function programsFingerprint({ programs: { "image driver": _, ...programs } }: Tested): string {
  return fingerprintOf(programs);
}
