import { dirname, resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { registerBuiltInCheckers } from "../checkers/index.ts";
import { configAbove } from "../components/config-file.ts";
import { loadConfig } from "../components/system-package.ts";
import { EnvironmentError, InputError } from "../schema/errors.ts";
import { type Changes, experimentFiles, type LoadedExperiment, loadExperiment } from "../schema/load.ts";
import { deployExperiment } from "./program.ts";

registerBuiltInCheckers();

/**
 * The Pulumi program that plain `pulumi` runs: one experiment on one cluster target. Configuration, all below `orrery:`:
 * `experiment` (path of the file, or several in JSON), `set` (other values of its fields, by path), `target` (a name of
 * targets/registry.ts), `context`, `images` (name to reference), `options` (of the target), `rootSecret` (secret, made by
 * `orrery init`), `run` (id of the run to carry out; absent: network only) and `expires` (when the network's `ttl` is over).
 */
const config = new pulumi.Config("orrery");
const project = dirname(process.cwd()); // the engine starts programs in the folder of `main`, which is <project>/stacks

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
    const systems = configAbove(folder);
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
