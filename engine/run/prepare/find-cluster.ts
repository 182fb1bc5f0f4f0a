import { EnvironmentError } from "../../../schema/errors.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import type { Reporter } from "../../events.ts";
import { stackName, withStoredOptions } from "../../network/pulumi/find-stack.ts";
import { requireWritableProject } from "../../network/pulumi/project.ts";
import { storedSettings } from "../../network/pulumi/stack-file.ts";
import type { TargetOptions } from "../../session.ts";
import { type ChosenTarget, chooseTarget, defaultTarget } from "./target.ts";

/** Selects the target and the stack name, and finds the target's cluster if it is running. Starts nothing. */
export async function findCluster(loaded: LoadedExperiment, given: TargetOptions, reporter: Reporter) {
  const options = await withStoredOptions(loaded.experiment.name, given);
  const chosen = await chooseTarget(options);
  const name = stackName(loaded.experiment.name, options);
  if ((await storedSettings(name)).target === undefined) await requireWritableProject();
  if (options.target === undefined && options.context === undefined) {
    reporter.info(`deploying to ${defaultTarget().reason}; use --target or --context to change this`);
  }
  const running = await chosen.module.find(chosen.settings).catch(async (error: unknown) => {
    await requirePrerequisites(chosen); // This reports all missing prerequisites, not only the first.
    throw error;
  });
  if (running === undefined) await requirePrerequisites(chosen);
  return { chosen, name, running };
}

/**
 * Checks this machine's prerequisites for running the cluster, like `orrery doctor`.
 *
 * @throws EnvironmentError that lists every missing prerequisite
 */
export async function requirePrerequisites({ name, module, settings }: ChosenTarget): Promise<void> {
  if (!module.takesImages) return; // The target's cluster does not run on this machine.
  const failed = (await module.preflight(settings)).filter(({ status }) => status === "fail");
  if (failed.length === 0) return;
  throw new EnvironmentError(
    `This machine cannot deploy to the target ${name}: ${failed.map((check) => `${check.name}: ${check.found}`).join("; ")}.`,
    [...new Set(failed.map(({ fix }) => fix))].join("\n  "),
  );
}
