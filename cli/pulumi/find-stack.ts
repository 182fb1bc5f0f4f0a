import { existsSync } from "node:fs";
import type { TargetConnection } from "../../components/cluster-target.ts";
import { refusal } from "../../schema/errors.ts";
import { standardInput } from "../../schema/files/text-file.ts";
import { loadExperiment, nameOfExperiment } from "../../schema/load.ts";
import { runningCluster } from "../../targets/registry.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { preparePulumi, targetName } from "../stages/prepare/target.ts";
import type { CommonOptions, Session } from "../terminal/session.ts";
import { ExperimentStack } from "./stack.ts";
import { storedSettings } from "./stack-file.ts";

/** `<experiment>-<target>`, and `<experiment>-context-<context>` for clusters that only a kubeconfig names. */
export function stackName(experiment: string, options: CommonOptions): string {
  return `${experiment}${stackSuffix({ target: targetName(options), context: options.context })}`;
}

/** Options of a command, with the images and target options that the experiment's stack has where none are given. */
export async function withStoredOptions<Options extends CommonOptions>(
  experiment: string,
  options: Options,
): Promise<Options> {
  const { images: image, options: targetOption } = await storedSettings(stackName(experiment, options));
  return { image, targetOption, ...options };
}

/** True for an argument that is an experiment file, not a name. Names of stacks may have dots, as contexts do. */
const isFile = (argument: string): boolean =>
  argument === standardInput || argument.includes("/") || (argument.includes(".") && existsSync(argument));

/**
 * Returns the name that an argument stands for. With `--set` the whole experiment is validated as for `run`, so that a
 * misspelled `--set name=…` does not select the stack with the file's own name.
 */
async function nameIn(argument: string, { set }: CommonOptions): Promise<string> {
  if (isFile(argument)) {
    return set === undefined ? await nameOfExperiment(argument) : (await loadExperiment(argument, set)).experiment.name;
  }
  if (set === undefined) return argument;
  throw refusal("--set", `applies to a file, but "${argument}" is a name.`, "Give the experiment file, or omit --set.");
}

/**
 * The experiment that an argument means: a file, the experiment's own name, or that of its stack.
 *
 * @returns its name, and the options that lead to its cluster
 */
export async function findExperiment<Options extends CommonOptions>(
  argument: string,
  options: Options,
): Promise<{ readonly name: string; readonly options: Options }> {
  const name = await nameIn(argument, options);
  const stack = await storedSettings(name);
  const isStack = stack.target !== undefined && (await storedSettings(stackName(name, options))).target === undefined;
  if (!isStack) return { name, options: await withStoredOptions(name, options) };
  const { target = "local", context } = stack;
  const experiment = name.slice(0, -stackSuffix({ target, context }).length);
  const own = { ...options, target, ...(context === undefined ? {} : { context }) };
  return { name: experiment, options: await withStoredOptions(experiment, own) };
}

/** Suffix of a stack's name after the experiment's. */
function stackSuffix({ target, context }: { readonly target: string; readonly context: string | undefined }): string {
  return target === "context" ? `-context-${context?.replaceAll(/[^\w.-]+/g, "-")}` : `-${target}`;
}

/**
 * The experiment and the cluster of a stack, by the stack's own configuration.
 *
 * @throws EnvironmentError when the cluster does not run
 */
export async function placeOf(
  stack: ExperimentStack,
): Promise<{ readonly experiment: string; readonly connection: TargetConnection }> {
  const { target = "local", context, options } = await storedSettings(stack.name);
  const settings = { images: {}, options, ...(context === undefined ? {} : { context }) };
  return {
    experiment: stack.name.slice(0, -stackSuffix({ target, context }).length),
    connection: await runningCluster(targetName({ target }), settings),
  };
}

/** The one stack there is, for commands that need not be told which. */
export async function onlyStack(session: Session): Promise<ExperimentStack> {
  const pulumi = await preparePulumi(session);
  const [name, ...others] = await ExperimentStack.names(pulumi);
  const stack = name === undefined ? undefined : await ExperimentStack.open(name, pulumi, session.console);
  if (stack === undefined) throw refusal("", "there is no stack here.", "`orrery run` creates one.");
  if (others.length === 0) return stack;
  const rule = `there are the stacks ${[name, ...others].join(", ")}.`;
  throw refusal("", rule, "Specify one by stack name or experiment file.");
}

/** The stack that an argument means: an experiment file, the experiment's name, or the stack's own. */
export async function findStack(argument: string, options: CommonOptions, session: Session): Promise<ExperimentStack> {
  const idle = { "--image": options.image, "--target-option": options.targetOption };
  for (const [flag, given] of Object.entries(idle)) {
    if (given !== undefined) session.console.warn(`${flag} is ignored: the stack keeps its deployed settings`);
  }
  const ofExperiment = stackName(await nameIn(argument, options), options);
  const pulumi = await preparePulumi(session);
  const open = async (name: string) => await ExperimentStack.open(name, pulumi, session.console);
  const isKnown = async (name: string) => (await storedSettings(name)).target !== undefined;
  const isOfExperiment = await isKnown(ofExperiment);
  const isName = !isFile(argument) && (!isOfExperiment || (await isKnown(argument)));
  const named = isName ? await open(argument) : undefined;
  const own = isOfExperiment || named === undefined ? await open(ofExperiment) : undefined;
  if (named !== undefined && own !== undefined && !(await own.isEmpty())) {
    const rule = "this is the stack of one experiment and the name of another, and both are deployed.";
    const fix = `Name the stack ${own.name}, or give the file of the experiment that you mean.`;
    throw refusal(argument, rule, fix);
  }
  const stack = named ?? own;
  if (stack === undefined) {
    const names = await ExperimentStack.names(pulumi);
    const name = isFile(argument) ? ofExperiment : argument;
    const others = names.length === 0 ? "" : ` There are ${names.join(", ")}: specify one of them.`;
    throw refusal(
      "",
      `there is no stack "${name}" here.`,
      `\`orrery up\` creates one; ORRERY_HOME is ${OrreryHome.fromEnvironment().root}.${others}`,
    );
  }
  return stack;
}
