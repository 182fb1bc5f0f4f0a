import { type Command, CommanderError } from "commander";
import { findConfigFile } from "../components/config-file.ts";
import { EnvironmentError, InputError, RunFailure } from "../schema/errors.ts";
import { exitCodes } from "../schema/exit-codes.ts";
import { fileError } from "../toolchain/file-errors.ts";
import { disableGlobalProxy } from "../toolchain/proxy.ts";
import { cliCommandNames } from "./command-list.ts";
import { createProgram } from "./program.ts";
import { withPagePaths } from "./terminal/help.ts";
import { Interrupted, interruptSignals } from "./terminal/interrupt.ts";
import { surviveClosedPipes } from "./terminal/pipes.ts";

surviveClosedPipes();
disableGlobalProxy();
const signals = interruptSignals();

const called = process.argv.slice(2).find((argument) => cliCommandNames.includes(argument));
/** The arguments after `--` belong to another program, as in `exec`. */
const ownArguments = process.argv.slice(2, process.argv.includes("--") ? process.argv.indexOf("--") : undefined);
let program: Command | undefined;

/** Registers the built-in checkers and presets. They are imported on demand, so that `--help` starts quickly. */
async function addBuiltIns(command?: string): Promise<void> {
  const { registerBuiltInCheckers } = await import("../checkers/index.ts");
  registerBuiltInCheckers();
  if (command === "results") return; // It reads no experiment, and the presets load the schemas of all systems.
  const { registerBuiltInPresets } = await import("../presets/index.ts");
  registerBuiltInPresets();
}

/** Registers the systems defined in the user's project. */
async function addSystems(): Promise<void> {
  const file = findConfigFile(process.cwd());
  if (file === undefined) return;
  const { loadConfig } = await import("../components/system-package.ts"); // Imported lazily, because it loads slowly.
  await addBuiltIns();
  await loadConfig(file);
}

/** Removes a help request that follows an unknown command, because the help text would hide the error. */
function withoutMisplacedHelp(root: Command, argv: readonly string[]): string[] {
  const words = argv.slice(2).filter((word, index) => !(word === "help" && index === 0));
  let command = root;
  for (const [index, word] of words.entries()) {
    const isGroup = command.commands.length > 0 && command.registeredArguments.length === 0;
    if (!isGroup || word.startsWith("-") || word === "help") break;
    const known = command.commands.find((one) => [one.name(), ...one.aliases()].includes(word));
    if (known === undefined) return [...argv.slice(0, 2), ...words.slice(0, index + 1)];
    command = known;
  }
  return [...argv];
}

/** Warns about misspelled variables, which would be ignored. Variables for tests and pods are exempt. */
function warnOfUnknownVariables(environment: NodeJS.ProcessEnv): void {
  const known = ["ORRERY_HOME", "ORRERY_CACHE", "ORRERY_OFFLINE", "ORRERY_BACKEND_URL"];
  const others = /^ORRERY_(REQUIRE_CLUSTER|CHROMIUM|SCREENSHOTS|TEST_|CONFORMANCE_)/;
  for (const name of Object.keys(environment)) {
    if (name.startsWith("ORRERY_") && !known.includes(name) && !others.test(name)) {
      process.stderr.write(`warning: unknown variable ${name}; supported variables are ${known.join(", ")}\n`);
    }
  }
}

function exitCodeOf(error: unknown): number {
  if (signals.command.aborted || error instanceof Interrupted) {
    return exitCodes.interrupted;
  }
  if (error instanceof CommanderError) {
    return error.exitCode === 0 ? exitCodes.pass : exitCodes.badInput;
  }
  return error instanceof InputError || error instanceof EnvironmentError
    ? exitCodes.badInput
    : exitCodes.infrastructure;
}

warnOfUnknownVariables(process.env);
try {
  await addSystems();
  if (called !== undefined) await addBuiltIns(called);
  const wantsAll = ownArguments.includes("--help-all");
  const argv = wantsAll ? process.argv.with(process.argv.indexOf("--help-all"), "--help") : process.argv;
  program = await createProgram(called, wantsAll);
  await program.parseAsync(withoutMisplacedHelp(program, argv));
} catch (thrown) {
  const error = fileError(thrown) ?? configError(thrown) ?? thrown;
  process.exitCode = exitCodeOf(error);
  if (process.exitCode === exitCodes.interrupted) {
    process.stderr.write(
      "\ninterrupted; `orrery destroy <experiment>` removes the resources created so far, including uncollected results\n",
    );
  } else if (!(error instanceof CommanderError)) {
    process.stderr.write(`\norrery: ${withPagePaths(await formatError(error))}\n`);
    if (error instanceof InputError) await suggestOtherCommand();
  }
}

async function suggestOtherCommand(): Promise<void> {
  const command = program?.commands.find((one) => one.name() === called);
  const [argument] = command?.args ?? [];
  if (command === undefined || argument === undefined) return;
  const { misplacedArgumentHint } = await import("./misplaced-argument.ts");
  const hint = await misplacedArgumentHint(command.name(), argument, command.getOptionValue("results"));
  if (hint !== undefined) process.stderr.write(`  ${hint}\n`);
}

/** Converts a component's `ConfigError` to an input error. It is recognized by name, because its class loads Pulumi. */
function configError(thrown: unknown): InputError | undefined {
  const isConfigError = thrown instanceof Error && thrown.name === "ConfigError";
  return isConfigError ? new InputError([{ path: "", rule: thrown.message }]) : undefined;
}

/** Formats an error for the user. Unexpected errors include the stack trace. */
async function formatError(error: unknown): Promise<string> {
  if (error instanceof InputError || error instanceof EnvironmentError || error instanceof RunFailure) {
    return error.message;
  }
  if (!(error instanceof Error)) return String(error);
  // Imported lazily, because the Kubernetes client loads slowly.
  const { isTransientClusterError } = await import("../engine/network/cluster/retry.ts");
  const [reason] = error.message.split("\n", 1);
  return isTransientClusterError(error)
    ? `the cluster did not respond: ${reason}. Retry when it is reachable.`
    : (error.stack ?? error.message);
}
