import { expect, test } from "vitest";
import { cliCommandNames, mainCommands } from "../../../cli/command-list.ts";
import { createProgram, withSubcommands } from "../../../cli/program.ts";
import { orrery } from "../../support/cli.ts";

/** Returns the help texts of a command and its subcommands, as they are written to a pipe. */
async function helpTextsOf(name: string, isComplete: boolean): Promise<string[]> {
  const program = await createProgram(name, isComplete);
  const commands = program.commands.filter((command) => command.name() === name).flatMap(withSubcommands);
  return commands.map((command) => {
    const parts: string[] = [];
    command.configureOutput({ writeOut: (text) => parts.push(text), getOutHelpWidth: () => 80 }).outputHelp();
    return parts.join("");
  });
}

const longLinesOf = (text: string): string[] => text.split("\n").filter((line) => line.length > 80);

test.each(cliCommandNames)("the help of `%s` fits 80 columns, and its examples have known options", async (name) => {
  const texts = await helpTextsOf(name, true);
  expect(texts.flatMap(longLinesOf)).toEqual([]);
  const [described = "", examples] = texts[0]?.split("\nExamples:\n") ?? [];
  expect(examples !== undefined).toBe(name in mainCommands);
  for (const option of examples?.match(/--[a-z-]+/g) ?? []) expect(described).toContain(option);
});

test("--help has the main commands and the way to Pulumi, and --help-all has every command", async () => {
  const [first, all] = await Promise.all([orrery(["--help"]), orrery(["--help-all"])]);
  const listedIn = (text: string) => cliCommandNames.filter((name) => new RegExp(`^  ${name}  +\\w`, "m").test(text));
  expect(listedIn(first.stdout).sort()).toEqual(Object.keys(mainCommands).sort());
  expect(listedIn(all.stdout)).toEqual(cliCommandNames);
  expect(first.stdout).toMatch(/orrery new \w+ --pulumi.*Manual: docs\/README\.md/s);
  expect(longLinesOf(first.stdout + all.stdout)).toEqual([]);
});

test("a rarely used option is named by --help, described by --help-all, and suggested for a typing error", async () => {
  const [first, all, typed] = await Promise.all(
    ["--help", "--help-all", "--imgae"].map((one) => orrery(["up", "x", one])),
  );
  expect(first?.stdout).toMatch(/--help-all also describes:\n {2}--image/);
  expect(first?.stdout).not.toContain("--image <");
  expect(all?.stdout).toContain("--image <");
  expect(typed?.stderr).toContain("Did you mean --image?");
});

test("`logs` with the name of a pod names the command for that pod", async () => {
  const { code, stderr } = await orrery(["logs", "member-0"]);
  expect(code).toBe(3);
  expect(stderr).toMatch(/there is no such run.*\n {2}`orrery pods member-0`/);
});
