import { Command } from "commander";
import manifest from "../package.json" with { type: "json" };
import { commandGroups, loadCommand } from "./command-list.ts";
import { addHelp } from "./terminal/help.ts";

const description =
  "Test a blockchain or another peer-to-peer network under load and faults on Kubernetes, and get a verdict.";

/**
 * Creates the command line. Only the called command is loaded; the others are placeholders for the help text and for
 * suggestions.
 *
 * @param hasCompleteHelp Whether `--help` also describes the rarely used commands and options
 */
export async function createProgram(called: string | undefined, hasCompleteHelp: boolean): Promise<Command> {
  const program = new Command("orrery").description(description).version(manifest.version).showSuggestionAfterError();
  for (const [heading, commands] of Object.entries(commandGroups)) {
    program.commandsGroup(heading);
    for (const [line, purpose] of Object.entries(commands)) {
      const [name = "", ...usage] = line.split(" ");
      const command = name === called ? await loadCommand(name) : new Command(name).usage(usage.join(" "));
      program.addCommand(command.description(purpose));
    }
  }
  program.commandsGroup("Help:").helpCommand(true);
  for (const command of withSubcommands(program)) {
    command.exitOverride(); // A command throws instead of ending the process, so that one place decides the exit code.
    addHelp(command, hasCompleteHelp);
  }
  return program;
}

export const withSubcommands = (command: Command): Command[] => [command, ...command.commands.flatMap(withSubcommands)];
