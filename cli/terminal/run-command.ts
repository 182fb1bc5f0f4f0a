/** The output that `orrery run` and `orrery rerun` share. */

import { resolve } from "node:path";
import { createReporter } from "../../engine/events.ts";
import { withStackLocks } from "../../engine/network/locks.ts";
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
): Promise<RunOutcome> {
  let closePage: ReturnType<typeof serveRunPage> | undefined;
  let hasVerdict = false;
  const reporter = createReporter((event) => {
    if (event.type === "run-started" && options.ui === true) {
      closePage = serveRunPage(resolve(options.results), `${loaded.experiment.name}/${event.run}`, session);
    } else if (event.type === "verdict") {
      printVerdict(event.outcome, session.console);
      process.exitCode = exitCodes[event.outcome.summary.verdict];
      hasVerdict = true;
    } else session.reporter.emit(event);
  });
  try {
    return await withStackLocks((locks) => runOnce(loaded, options, locks, { ...session, reporter }));
  } finally {
    await closePage?.(hasVerdict);
  }
}
