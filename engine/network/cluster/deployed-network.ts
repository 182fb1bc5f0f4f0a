import { relative, resolve } from "node:path";
import { fileInputError } from "../../../schema/errors.ts";
import { isNetworkField } from "../../../schema/keramik/overrides.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import { preparePulumi } from "../../run/prepare/target.ts";
import type { Session, TargetOptions } from "../../session.ts";
import { stackName } from "../pulumi/find-stack.ts";
import { projectFolder } from "../pulumi/project.ts";
import { ExperimentStack } from "../pulumi/stack.ts";
import { storedSettings } from "../pulumi/stack-file.ts";

/**
 * Returns the file that a Keramik network was deployed from, and the `--set` overrides that it was deployed with.
 *
 * @throws InputError if no such network is deployed
 */
export async function deployedNetwork(
  network: string,
  options: TargetOptions,
  session: Session,
): Promise<Pick<LoadedExperiment, "files" | "changes">> {
  const name = stackName(network, options);
  const { experiment, set: changes } = await storedSettings(name);
  const [file] = experiment; // The first file defines the Network.
  const pulumi = file === undefined ? undefined : await preparePulumi(session);
  const stack = pulumi && (await ExperimentStack.open(name, pulumi, session.reporter));
  const outputs = await stack?.outputs();
  if (file === undefined || outputs?.namespace === undefined) {
    const rule = `the network "${network}" is not deployed: there is no stack ${name}.`;
    const fix = "Pass the Network file too: orrery run small.yaml basic.yaml.";
    throw fileInputError("metadata.namespace", rule, fix);
  }
  session.reporter.info(`the Simulation runs on the deployed network ${network}`);
  return {
    files: [relative(process.cwd(), resolve(projectFolder, file))],
    changes: Object.fromEntries(Object.entries(changes).filter(([path]) => isNetworkField(path))),
  };
}
