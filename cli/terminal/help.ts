/** The two levels of help: `--help` has the main commands and options, and `--help-all` has all of them. */

import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { type Command, Help, type Option } from "commander";
import { sourceRoot } from "../../toolchain/source-root.ts";
import { mainCommands } from "../command-list.ts";

const rareOptions = ["--image", "--target-option", "--drift", "--results", "--baselines"];

const firstSteps = `
Get a verdict from Pulumi:
  orrery new cometbft --pulumi
  eval "$(npx orrery env)" && pulumi stack init kind && pulumi up

Get a report card:
  orrery new cometbft
  orrery check cometbft.yaml`;

const exitCodes = "Exit codes: 0 pass, 1 fail, 2 invalid, 3 bad input, 4 error, 5 inconclusive";

/** Replaces each page of the manual that a text names with its path from the working directory. */
export function withPagePaths(text: string): string {
  return text.replaceAll(/(?<![\w./-])docs\/[\w/-]+\.md/g, (page) => {
    const file = join(sourceRoot, page);
    return existsSync(file) ? relative(process.cwd(), file) : page;
  });
}

/** Wraps a text at the width of the help, and indents all its lines. */
export const wrapHelp = (text: string, indent = 2): string =>
  new Help().boxWrap(text, 80 - indent).replaceAll(/^/gm, " ".repeat(indent));

/**
 * Gives a command its examples and its help.
 *
 * @param isComplete Whether the help also has the rarely used commands and options
 */
export function addHelp(command: Command, isComplete: boolean): void {
  const isRoot = command.parent === null;
  const isRareOption = ({ long = "" }: Option) => rareOptions.includes(long);
  const isRareCommand = (one: Command) => isRoot && !Object.hasOwn(mainCommands, one.name());

  command.configureHelp({
    minWidthToWrap: 20,
    subcommandTerm: (one) => (isRoot ? one.name() : `${one.name()} ${one.usage()}`),
    // Commands and options are hidden only while the text is formatted, so that typing errors get all suggestions.
    formatHelp(_, helper) {
      const shown: Help = Object.create(helper);
      if (!isComplete) {
        shown.visibleOptions = (one) => helper.visibleOptions(one).filter((option) => !isRareOption(option));
        shown.visibleCommands = (one) => helper.visibleCommands(one).filter((other) => !isRareCommand(other));
      }
      return withPagePaths(Help.prototype.formatHelp.call(shown, command, shown));
    },
  });
  command.addHelpText("after", () => {
    const hidden = [
      ...command.commands.filter(isRareCommand).map((one) => one.name()),
      ...command.options.filter(isRareOption).map(({ long }) => long),
    ];
    const more =
      isComplete || hidden.length === 0 ? [] : [`\n--help-all also describes:\n${wrapHelp(hidden.join(", "))}`];
    const parts = isRoot
      ? [...more, firstSteps, `\n${exitCodes}\nManual: docs/README.md`]
      : [...more, ...examplesOf(command)];
    return withPagePaths(parts.join("\n"));
  });
}

function examplesOf(command: Command): string[] {
  const examples = command.parent?.parent === null ? mainCommands[command.name()] : undefined;
  return examples === undefined ? [] : ["\nExamples:", ...examples.map((args) => `  orrery ${command.name()} ${args}`)];
}
