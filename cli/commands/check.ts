import { resolve } from "node:path";
import { reportCardRows } from "../../analysis/study/report-card.ts";
import { writeScenarioFiles } from "../../engine/studies/scenario-files.ts";
import { enablingLine } from "../../schema/study/card-section.ts";
import { loadCheck } from "../../schema/study/load.ts";
import { disabledScenarios } from "../../schema/study/scenarios.ts";
import { parseListOption, parsePositiveInteger } from "../terminal/options.ts";
import { openSession } from "../terminal/session.ts";
import { runAndPrintStudy, type StudyCommandOptions, studyCommand } from "../terminal/study-command.ts";

interface CheckOptions extends StudyCommandOptions {
  readonly only?: readonly string[];
  readonly skip?: readonly string[];
  readonly scale?: number;
  readonly write?: string;
}

/** `orrery check <experiment>`: runs the standard scenarios on an experiment's network and load. */
export const command = studyCommand()
  .argument("<experiment>", "experiment file; the scenarios replace its faults and actions")
  .option("--only <scenarios>", "add only these scenarios to the card, such as wipe,restart-all", parseListOption)
  .option("--skip <scenarios>", "omit these scenarios", parseListOption)
  .option("--scale <factor>", "multiply all times by at least this factor, for a slow network", parsePositiveInteger)
  .option("--write <folder>", "write the scenarios as experiment files instead of running them; needs no cluster")
  .action(async (file: string, options: CheckOptions) => {
    const session = openSession(options);
    const study = await loadCheck(file, options.set ?? {}, options);
    if (study.base.experiment.actions?.length)
      session.console.info(
        `The scenarios omit the actions of ${file}, such as upgrades. Test those with \`orrery run\`.`,
      );
    if (options.write !== undefined) {
      const files = await writeScenarioFiles(study, file, { folder: options.write, results: resolve(options.results) });
      for (const { name, skipped } of options.only ? [] : (study.scenarios ?? []))
        if (skipped !== undefined) session.console.info(`${name} is not written: ${skipped}`);
      return session.console.result(files.join("\n"), files);
    }
    const record = await runAndPrintStudy(study, file, options, session);
    const { experiment } = study.base;
    if (experiment.card === undefined && disabledScenarios(experiment).length > 0 && options.only === undefined)
      session.console.info(`To test planned restarts too, add this line to ${file}:\n${enablingLine}`);
    const failed = reportCardRows(record).find(({ state }) => state === "fail");
    if (failed !== undefined)
      session.console.info(`To get a scenario as an experiment file, add: --only ${failed.name} --write scenarios`);
  });
