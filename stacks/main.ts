import { dirname, resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { registerBuiltInCheckers } from "../checkers/index.ts";
import { findConfigFile } from "../components/config-file.ts";
import { loadConfig } from "../components/system-package.ts";
import { chooseTarget } from "../engine/run/prepare/target.ts";
import { JudgedSimulation } from "../library/pulumi/simulation.ts";
import { registerBuiltInPresets } from "../presets/index.ts";
import { EnvironmentError } from "../schema/errors.ts";
import { type Changes, experimentFiles, type LoadedExperiment, loadExperiment } from "../schema/load.ts";
import { throwForPulumi } from "./component/async-component.ts";
import { configuredNetwork, configuredSettings, ownKeys } from "./program.ts";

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

const run = config.get("run");
const loaded = await readExperiment().catch(throwForPulumi);
const request = await configuredNetwork(loaded).catch(throwForPulumi);
const { images: image, options: targetOption, ...context } = configuredSettings(ownKeys);
const checked = {
  targetOf: () => chooseTarget({ ...context, target: config.get("target") ?? "local", image, targetOption }, false),
  newNetworkAdvice: "use `orrery up --fresh`, which destroys the deployed experiment with all its data",
};
const simulation = new JudgedSimulation(
  "simulation",
  {
    ...(run !== undefined && { run }),
    requirePass: config.getBoolean("requirePass") ?? false,
    results: resolve(project, "results"),
  },
  async () => ({ request, loaded, checked }),
);

export const { namespace, endpoints, members, readyReplicas, conductor, urls, ingressAddress } = simulation;
export const { verdict, conclusion, metrics, report } = simulation;
