/** The output that `orrery run` and `orrery rerun` share. */

import { resolve } from "node:path";
import type { RunOutcome } from "../../engine/run/judge/judge.ts";
import type { RunOnceOptions } from "../../engine/run/run.ts";
import { runOnce } from "../../engine/run/run.ts";
import { exitCodes } from "../../schema/exit-codes.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { serveRunPage } from "../ui/serve-run.ts";
import type { CommandSession, CommonOptions } from "./session.ts";
import { printVerdict } from "./verdict.ts";

export interface RunCommandOptions extends CommonOptions, RunOnceOptions {
  /** Serves the web UI for this run. */
  readonly ui?: boolean;
}

/** Runs an experiment, prints the verdict and sets the exit code. */
export async function runAndPrint(
  loaded: LoadedExperiment,
  options: RunCommandOptions,
  session: CommandSession,
): Promise<void> {
  let closePage: ReturnType<typeof serveRunPage> | undefined;
  let hasVerdict = false;
  const onStart = (run: string): void => {
    if (options.ui === true)
      closePage = serveRunPage(resolve(options.results), `${loaded.experiment.name}/${run}`, session);
  };
  const onVerdict = (outcome: RunOutcome): void => {
    printVerdict(outcome, session.console);
    options.onVerdict?.(outcome);
    process.exitCode = exitCodes[outcome.summary.verdict];
    hasVerdict = true;
  };
  try {
    await runOnce(loaded, { ...options, onStart, onVerdict }, session);
  } finally {
    await closePage?.(hasVerdict);
  }
}
