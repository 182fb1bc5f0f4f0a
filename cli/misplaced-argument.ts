/** Names the right command if a command has refused an argument that is meant for another one. */

import { existsSync, statSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { InputError } from "../schema/errors.ts";
import { nameOfExperiment } from "../schema/load.ts";
import { isStudy } from "../schema/study/study.ts";
import { exampleNames } from "./examples.ts";

const readsExperiment = ["run", "check", "up", "preview", "render", "doctor", "bisect", "init"];
const readsRun = ["logs", "report", "sql", "rerun", "ui"];
const readsPod = ["pods", "exec"];
const readsDeployment = ["status", "watch", "destroy"];

const statOf = (path: string) => (existsSync(path) ? statSync(path) : undefined);

/** Returns one sentence with the command that accepts the argument, or undefined if there is no such command. */
export async function misplacedArgumentHint(
  command: string,
  argument: string,
  results = "results",
): Promise<string | undefined> {
  if (statOf(argument)?.isFile()) return await fileHint(command, argument);
  const isRun = [argument, join(results, argument)].some((folder) => existsSync(join(folder, "spec.json")));
  if (isRun) {
    const isMisplaced = [...readsExperiment, ...readsPod, ...readsDeployment].includes(command);
    return isMisplaced
      ? `This is a run: \`orrery report ${argument}\` shows it, and \`orrery rerun\` repeats it.`
      : undefined;
  }
  if (readsExperiment.includes(command) || command === "study") return missingFileHint(command, argument);
  const isExperiment = existsSync(join(results, argument)) || existsSync(`${argument}.yaml`);
  if (isExperiment) return readsPod.includes(command) ? podsOf(argument) : undefined;
  if (!/^[a-z][a-z0-9-]*-\d+$|^conductor$/.test(argument)) return undefined;
  const livePod = `\`orrery pods ${argument}\` prints the state and the logs of a deployed pod`;
  if (command === "logs") return `${livePod}; for its logs in a run, use \`orrery logs <run> --member ${argument}\`.`;
  return command === "status" || command === "watch" ? `${livePod}.` : undefined;
}

const podsOf = (experiment: string): string =>
  `This is an experiment: \`orrery pods -e ${experiment}\` lists its pods.`;

async function fileHint(command: string, file: string): Promise<string | undefined> {
  const isCandidate = [...readsRun, ...readsPod, "study"].includes(command) && /\.ya?ml$/.test(file);
  if (!isCandidate) return undefined;
  try {
    const name = await nameOfExperiment(file);
    if (isStudy(await readFile(file, "utf8"))) return undefined;
    if (readsRun.includes(command))
      return `This is an experiment file. For its runs, use \`orrery ${command} ${name}\`.`;
    if (readsPod.includes(command)) return podsOf(file);
    return `This is an experiment, not a study: \`orrery run ${file}\` runs it.`;
  } catch (error) {
    if (error instanceof InputError) return undefined; // The file is no experiment.
    throw error;
  }
}

function missingFileHint(command: string, argument: string): string | undefined {
  if (statOf(`${argument}.yaml`)?.isFile()) return `Name the file: \`orrery ${command} ${argument}.yaml\`.`;
  if (statOf(argument)?.isDirectory())
    return `For a Helm chart or a folder of manifests, \`orrery new ${argument}\` writes an experiment.`;
  const example = argument.replace(/^(\.\/)?examples\//, "").replace(/\.yaml$/, "");
  return exampleNames.includes(example) ? `\`orrery new ${example}\` copies the example of that name.` : undefined;
}
