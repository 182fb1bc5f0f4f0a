import { existsSync } from "node:fs";
import type { TargetConnection } from "../../../components/cluster-target.ts";
import { fileInputError } from "../../../schema/errors.ts";
import { standardInput } from "../../../schema/files/text-file.ts";
import { loadExperiment, nameOfExperiment } from "../../../schema/load.ts";
import { runningCluster } from "../../../targets/registry.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { preparePulumi, targetName } from "../../run/prepare/target.ts";
import type { Session, TargetOptions } from "../../session.ts";
import { ExperimentStack } from "./stack.ts";
import { storedSettings } from "./stack-file.ts";

/** Returns the stack name: `<experiment>-<target>`, or `<experiment>-context-<context>` for a kubeconfig context. */
export function stackName(experiment: string, options: TargetOptions): string {
  return `${experiment}${stackSuffix({ target: targetName(options), context: options.context })}`;
}

/**
 * Returns the command's options, with the images and target options defaulting to those stored in the experiment's
 * stack.
 */
export async function withStoredOptions<Options extends TargetOptions>(
  experiment: string,
  options: Options,
): Promise<Options> {
  const { images: image, options: targetOption } = await storedSettings(stackName(experiment, options));
  return { image, targetOption, ...options };
}

/**
 * Returns true if an argument is an experiment file rather than a name. A dot is not sufficient, because stack names
 * can include context names with dots.
 */
const isFile = (argument: string): boolean =>
  argument === standardInput || argument.includes("/") || (argument.includes(".") && existsSync(argument));

/**
 * Resolves a file argument to its experiment's name, and returns a name argument unchanged. With `--set`, the entire
 * experiment is validated as for `run`, so that a misspelled `--set name=…` does not select the stack with the name
 * from the file.
 */
async function resolveName(argument: string, { set }: TargetOptions): Promise<string> {
  if (isFile(argument)) {
    return set === undefined ? await nameOfExperiment(argument) : (await loadExperiment(argument, set)).experiment.name;
  }
  if (set === undefined) return argument;
  throw fileInputError(
    "--set",
    `applies to a file, but "${argument}" is a name.`,
    "Give the experiment file, or omit --set.",
  );
}

/**
 * Resolves an argument that is an experiment file, an experiment name or a stack name.
 *
 * @returns the experiment's name and the options that select its cluster
 */
export async function findExperiment<Options extends TargetOptions>(
  argument: string,
  options: Options,
): Promise<{ readonly name: string; readonly options: Options }> {
  const name = await resolveName(argument, options);
  const stack = await storedSettings(name);
  const isStack = stack.target !== undefined && (await storedSettings(stackName(name, options))).target === undefined;
  if (!isStack) return { name, options: await withStoredOptions(name, options) };
  const { target = "local", context } = stack;
  const experiment = name.slice(0, -stackSuffix({ target, context }).length);
  const own = { ...options, target, ...(context === undefined ? {} : { context }) };
  return { name: experiment, options: await withStoredOptions(experiment, own) };
}

/** Returns the part of a stack name that follows the experiment name. */
function stackSuffix({ target, context }: { readonly target: string; readonly context: string | undefined }): string {
  return target === "context" ? `-context-${context?.replaceAll(/[^\w.-]+/g, "-")}` : `-${target}`;
}

/**
 * Returns a stack's experiment name and cluster connection, based on the stack's configuration.
 *
 * @throws EnvironmentError if the cluster is not running
 */
export async function locateStack(
  stack: ExperimentStack,
): Promise<{ readonly experiment: string; readonly connection: TargetConnection }> {
  const { target = "local", context, options } = await storedSettings(stack.name);
  const settings = { images: {}, options, ...(context === undefined ? {} : { context }) };
  return {
    experiment: stack.name.slice(0, -stackSuffix({ target, context }).length),
    connection: await runningCluster(targetName({ target }), settings),
  };
}

/** Opens a stack without touching a cluster, or returns undefined if there is none of this name. */
export const openStack = async (name: string, session: Session): Promise<ExperimentStack | undefined> =>
  await ExperimentStack.open(name, await preparePulumi(session), session.reporter);

/** Returns the only existing stack, for commands whose experiment argument is optional. Copies in slots do not count. */
export async function onlyStack(session: Session): Promise<ExperimentStack> {
  const pulumi = await preparePulumi(session);
  const originals = (await ExperimentStack.names(pulumi)).map(async (one) => (await storedSettings(one)).slotOf ?? one);
  const [name, ...others] = new Set(await Promise.all(originals));
  const stack = name === undefined ? undefined : await ExperimentStack.open(name, pulumi, session.reporter);
  if (stack === undefined) throw fileInputError("", "there is no stack here.", "`orrery run` creates one.");
  if (others.length === 0) return stack;
  const rule = `there are the stacks ${[name, ...others].join(", ")}.`;
  throw fileInputError("", rule, "Specify one by stack name or experiment file.");
}

/** Opens the stack for an argument that is an experiment file, an experiment name or a stack name. */
export async function findStack(argument: string, options: TargetOptions, session: Session): Promise<ExperimentStack> {
  const ignoredOptions = { "--image": options.image, "--target-option": options.targetOption };
  for (const [flag, given] of Object.entries(ignoredOptions)) {
    if (given !== undefined) session.reporter.warn(`${flag} is ignored: the stack keeps its deployed settings`);
  }
  const ofExperiment = stackName(await resolveName(argument, options), options);
  const pulumi = await preparePulumi(session);
  const open = async (name: string) => await ExperimentStack.open(name, pulumi, session.reporter);
  const isKnown = async (name: string) => (await storedSettings(name)).target !== undefined;
  const isOfExperiment = await isKnown(ofExperiment);
  const isName = !isFile(argument) && (!isOfExperiment || (await isKnown(argument)));
  const named = isName ? await open(argument) : undefined;
  const own = isOfExperiment || named === undefined ? await open(ofExperiment) : undefined;
  if (named !== undefined && own !== undefined && !(await own.isEmpty())) {
    const rule = "this is the stack of one experiment and the name of another, and both are deployed.";
    const fix = `Name the stack ${own.name}, or give the file of the experiment that you mean.`;
    throw fileInputError(argument, rule, fix);
  }
  const stack = named ?? own;
  if (stack === undefined) {
    const names = await ExperimentStack.names(pulumi);
    const name = isFile(argument) ? ofExperiment : argument;
    const others = names.length === 0 ? "" : ` There are ${names.join(", ")}: specify one of them.`;
    throw fileInputError(
      "",
      `there is no stack "${name}" here.`,
      `\`orrery up\` creates one; ORRERY_HOME is ${OrreryHome.fromEnvironment().root}.${others}`,
    );
  }
  return stack;
}
