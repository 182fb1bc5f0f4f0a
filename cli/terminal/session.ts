import { type Command, InvalidArgumentError, Option } from "commander";
import type { RunOptions, Session, TargetOptions } from "../../engine/session.ts";
import type { Changes } from "../../schema/load.ts";
import { targetNames } from "../../targets/registry.ts";
import { type Console, createConsole } from "./console.ts";
import { interruptSignals } from "./interrupt.ts";
import { createPairParser, PairsCommand } from "./options.ts";

/** The console, and the session with the engine whose events it displays. */
export interface CommandSession extends Session {
  readonly console: Console;
}

/** Options that many commands share. */
export interface CommonOptions extends TargetOptions {
  readonly json?: boolean;
}

/** Options of commands that read or write results. */
export interface ResultsOptions extends CommonOptions, RunOptions {}

/** Creates a command with the options that select a cluster. */
export function targetCommand(name?: string): Command {
  return new PairsCommand(name, ["-i", "--image", "-T", "--target-option"])
    .option("-t, --target <name>", `cluster target: ${targetNames.join(", ")}`)
    .option("-c, --context <name>", "kubeconfig context of an existing cluster")
    .option(
      "-i, --image <name=reference ...>",
      "override an image, for clusters that cannot run locally built images",
      createPairParser("Expected --image kv=<reference>."),
    )
    .option(
      "-T, --target-option <key=value ...>",
      "setting of the cluster target; see docs/guides/clusters.md",
      createPairParser("Expected <key>=<value>."),
    )
    .option("--json", "print the result as JSON");
}

/** The help text for an argument that identifies a deployed experiment. */
export const deployedArgumentHelp = "experiment file, or the name of the experiment or its stack";

/** The `--experiment` option of commands whose argument is a pod. */
export const experimentOption = [
  "-e, --experiment <experiment>",
  `${deployedArgumentHelp}; required if several have the pod`,
] as const;

/** The argument of commands that read an experiment. */
export const filesArgument = [
  "<experiment...>",
  "experiment file, or - for standard input; or two files with the Network and Simulation resources of the Keramik operator",
] as const;

/** The `--set` option of commands that read an experiment file. */
export const setOption = [
  "-s, --set <path=value>",
  "override a field, such as workload.arrival.rate=50/s (repeatable)",
  parseSetOption,
] as const;

/**
 * Creates a command that acts on a deployed experiment. Like `run`, it accepts `--set`, which can change the
 * experiment's name.
 */
export const deployedCommand = (): Command => targetCommand().option(...setOption);

export const freshOption = ["--fresh", "start a new network: first destroy the deployed one and all its data"] as const;

export const driftOption = (): Option =>
  new Option("--drift <action>", "undo or allow changes that were made by hand in the cluster").choices([
    "restore",
    "allow",
  ]);

/** Creates a command that deploys an experiment or previews its deployment. */
export function deploymentCommand(): Command {
  return targetCommand()
    .argument(...filesArgument)
    .option(...setOption)
    .option(
      "--discard-data",
      "if the change is incompatible with stored data, first destroy the deployed network and all its data",
    );
}

function parseSetOption(text: string, before: Changes = {}): Changes {
  const [, path, value] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
  if (path === undefined || value === undefined)
    throw new InvalidArgumentError("Expected path=value, such as workload.arrival.rate=50/s.");
  if (Object.hasOwn(before, path))
    throw new InvalidArgumentError(`${path} is already set to ${before[path]}; set it once.`);
  return { ...before, [path]: value };
}

/** Creates the console and interrupt signals for a command. */
export function openSession({ json = false }: CommonOptions): CommandSession {
  const console = createConsole(json);
  return { console, reporter: console, signals: interruptSignals() };
}
