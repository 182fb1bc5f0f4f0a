import { existsSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { join, relative, resolve } from "node:path";
import { isSeq, visit } from "yaml";
import { upperFirst } from "../../analysis/report/format.ts";
import { findStudy, readStudy } from "../../analysis/study/folders.ts";
import { nextTimingOf, runsOfScenario } from "../../analysis/study/scenario-runs.ts";
import { fileInputError } from "../../schema/errors.ts";
import { documentsIn, readSource } from "../../schema/files/experiment-sources.ts";
import { standardInput } from "../../schema/files/text-file.ts";
import { readDocuments } from "../../schema/files/yaml-documents.ts";
import type { LoadedStudy } from "../../schema/study/load.ts";
import { timingIn } from "../../schema/study/scenarios.ts";
import { scenarioPlanOf } from "./scenario-study.ts";

/**
 * Writes each selected scenario as a file that extends the experiment. A scenario that the latest report card in
 * `results` has run gets the times of that run.
 *
 * @returns the paths of the files
 * @throws InputError if one of the files exists. Nothing is written then.
 */
export async function writeScenarioFiles(
  study: LoadedStudy,
  experimentFile: string,
  { folder, results }: { readonly folder: string; readonly results: string },
): Promise<string[]> {
  if (experimentFile === standardInput)
    throw fileInputError("--write", "a scenario file cannot extend standard input.", "Name the experiment's file.");
  const latest = await findStudy(results, `${study.base.experiment.name}/${study.name}`);
  const runs = latest === undefined ? [] : (await readStudy(latest)).runs;
  const [base] = documentsIn(await readSource(experimentFile));
  const plan = scenarioPlanOf(study);
  const files = new Map<string, string>();
  for (const scenario of plan.scenarios.filter(({ skipped }) => skipped === undefined)) {
    const file = join(folder, `${scenario.name}.yaml`);
    if (existsSync(file)) throw fileInputError(file, "it already exists.", "Remove it, or choose another folder.");
    const last = runsOfScenario(scenario.name, runs).at(-1);
    const earlier = last && timingIn(last.settings);
    const timing = earlier && earlier.scale >= plan.scale ? earlier : nextTimingOf(scenario, plan, runs);
    const [merged] = readDocuments(scenario.load(timing).source, experimentFile);
    if (base === undefined || merged === undefined) throw new Error(`${experimentFile}: the experiment is empty`);
    // Keramik's resources cannot be extended, so their scenarios are complete experiments.
    const isExtensible = base.valueAt(["schema"]) !== undefined;
    const document = isExtensible
      ? merged.asExtensionOf(base, relative(resolve(folder), resolve(experimentFile)))
      : merged.tree;
    visit(document, {
      Map: (_, mapping, parents) => {
        if (isSeq(parents.at(-1))) mapping.flow = true;
      },
    });
    files.set(
      file,
      `# ${upperFirst(scenario.description)}.\n${document.toString({ lineWidth: 0, flowCollectionPadding: false })}`,
    );
  }
  await mkdir(folder, { recursive: true });
  for (const [file, text] of files) await writeFile(file, text);
  return [...files.keys()];
}
