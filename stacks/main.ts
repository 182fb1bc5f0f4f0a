import { dirname, resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { registerBuiltInCheckers } from "../checkers/index.ts";
import { findConfigFile } from "../components/config-file.ts";
import { loadConfig } from "../components/system-package.ts";
import { registerBuiltInPresets } from "../presets/index.ts";
import { EnvironmentError, InputError } from "../schema/errors.ts";
import { type Changes, experimentFiles, type LoadedExperiment, loadExperiment } from "../schema/load.ts";
import { deployExperiment } from "./program.ts";

registerBuiltInCheckers();
registerBuiltInPresets();

/** The entry point for the `pulumi` CLI. It deploys one experiment to one cluster. README.md lists the configuration keys. */
const config = new pulumi.Config("orrery");
// Pulumi runs a program in the folder of its `main` file, which is <project>/stacks.
const project = dirname(process.cwd());

/** Reads the experiment that the configuration names. */
async function readExperiment(): Promise<LoadedExperiment> {
  const files = experimentFiles(config.get("experiment"));
  if (files.length === 0 || config.getSecret("rootSecret") === undefined) {
    throw new EnvironmentError(
      `Stack ${pulumi.getStack()} has no ${files.length === 0 ? "experiment" : "root secret"} in its configuration.`,
      "Create it with: npx orrery init <experiment file>",
    );
  }
  const paths = files.map((file) => resolve(project, file));
  for (const folder of [...paths.map(dirname), project]) {
    const systems = findConfigFile(folder);
    if (systems !== undefined) await loadConfig(systems);
  }
  const loaded = await loadExperiment(paths, config.getObject<Changes>("set"));
  for (const warning of loaded.warnings) {
    await pulumi.log.warn(`${warning.at} ${warning.path}: ${warning.rule} ${warning.fix ?? ""}`);
  }
  return loaded;
}

const outputs = await readExperiment()
  .then(deployExperiment)
  .catch((error: unknown) => {
    throw error instanceof EnvironmentError || error instanceof InputError ? new pulumi.RunError(error.message) : error;
  });

export const { namespace, endpoints, members, readyReplicas, conductor } = outputs;
