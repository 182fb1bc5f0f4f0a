import { randomInt } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Command, InvalidArgumentError, Option } from "commander";
import { messageOf } from "../schema/errors.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { withLock } from "../toolchain/lock.ts";
import { type SuiteName, suiteNames, suiteOf } from "./suites.ts";
import { type Level, levels, testSeed, variables } from "./support/level.ts";
import { latestRelease } from "./support/releases.ts";
import {
  changedFiles,
  changedOptionalSuites,
  projectFiles,
  type Selection,
  selectTests,
} from "./support/runner/changed.ts";
import { runSuite } from "./support/runner/suite-process.ts";
import { readTally, tallyText, tallyVariable, withSkipFailures } from "./support/runner/tally.ts";
import { shareTestHome } from "./support/runner/test-home.ts";

/** The runner behind `npm test`, `npm run test:all`, `npm run test:changed` and `.ci/run`. */
interface Options {
  readonly level: Level;
  readonly except?: readonly SuiteName[];
  readonly changed?: true;
  readonly since?: string;
  readonly skipUnchanged?: true;
  readonly optionalWithin?: number;
  readonly fullLength?: true;
  readonly seed?: number;
  readonly list?: true;
}

const remainingTests = [
  "These were the unit tests. To run the rest, as root on Linux: npm run test:all",
  "That takes hours; test/README.md has shorter selections, such as .ci/run.",
];

const lateNotes = (late: readonly SuiteName[]): string[] =>
  late.length === 0
    ? []
    : [`No time was left for these optional suites. To run them: npm run test:all -- --level ci ${late.join(" ")}`];

const print = (text: string): void => void process.stdout.write(`${text}\n`);

const command = new Command("npm run test:all --")
  .description("Runs test suites one at a time on one cluster, and prints the time of each.")
  .argument("[suites...]", `suites to run: ${suiteNames.join(", ")} (default: all of the level)`, addSuites)
  .addOption(new Option("--level <level>", "run only the tests of this level").choices(levels).default("all"))
  .option("--except <suites>", "comma-separated suites to leave out", addSuites)
  .option("--changed", "run only the tests that the changed files affect")
  .addOption(
    new Option("--since <commit>", "compare with this commit instead of origin/main").implies({ changed: true }),
  )
  .option("--skip-unchanged", "leave out the optional suites whose files have not changed since the latest release")
  .option("--optional-within <minutes>", "start no optional suite after this many minutes", parseWholeNumber)
  .option("--full-length", "run endurance suites at their full length, which takes hours")
  .option(
    "--seed <number>",
    "seed of generated cases and of slices (default: random at level all, otherwise the date)",
    parseWholeNumber,
  )
  .option("--list", "print the selected suites and files, and run nothing")
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 3))
  .parse();

const options = command.opts<Options>();
const selected = await select(command.processedArgs[0] ?? []);
if (options.list) {
  for (const [name, files] of selected) print([name, ...files].join("\n  "));
} else if (selected.size === 0) {
  if (!options.changed) command.error("error: the options select no suite.");
  print("No changed file selects a suite, so no test ran. Use --since <commit> to include earlier commits.");
} else {
  // Two test runs on one machine would make each other's measurements invalid.
  const onWait = (holder: string) => print(`Waiting for the tests of ${holder}.`);
  await withLock(join(OrreryHome.fromEnvironment().locks, "tests"), () => runAll(selected), { onWait });
}

function addSuites(text: string, previous: readonly SuiteName[] = []): SuiteName[] {
  const names = text.split(",").map((name) => {
    const suite = suiteNames.find((known) => known === name);
    if (suite === undefined) throw new InvalidArgumentError(`The suites are ${suiteNames.join(", ")}.`);
    return suite;
  });
  return [...previous, ...names];
}

function parseWholeNumber(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError("Use a whole number of at most nine digits.");
  return Number(text);
}

async function select(named: readonly SuiteName[]): Promise<Selection> {
  const isInLevel = (name: SuiteName) => levels.indexOf(suiteOf(name).level) <= levels.indexOf(options.level);
  const outside = named.filter((name) => !isInLevel(name));
  if (outside.length > 0) command.error(`error: level ${options.level} does not include ${outside.join(", ")}.`);
  const cannotCompare = (error: Error) => command.error(`error: cannot list the changed files: ${error.message}`);
  const candidates: Selection = options.changed
    ? selectTests(await changedFiles(options.since).catch(cannotCompare), await projectFiles())
    : new Map(suiteNames.map((name) => [name, []]));
  const isWanted = (name: SuiteName) =>
    isInLevel(name) && (named.length === 0 || named.includes(name)) && !options.except?.includes(name);
  const ordered = options.skipUnchanged ? await withoutUnchangedSuites() : suiteNames;
  const wanted = ordered.filter((name) => candidates.has(name) && isWanted(name));
  return new Map(wanted.map((name) => [name, candidates.get(name) ?? []]));
}

/** Returns the required suites, and then the changed optional ones. Those with the latest changes come first. */
async function withoutUnchangedSuites(): Promise<SuiteName[]> {
  const required = suiteNames.filter((name) => !suiteOf(name).onlyIfChanged);
  const optional = suiteNames.filter((name) => suiteOf(name).onlyIfChanged);
  try {
    const changed = changedOptionalSuites(await changedFiles(latestRelease));
    const unchanged = optional.filter((name) => !changed.includes(name));
    process.stderr.write(
      `Unchanged since release ${latestRelease}, and left out: ${unchanged.join(", ") || "none"}.\n`,
    );
    return [...required, ...changed];
  } catch (error) {
    // A shallow clone does not have the commit of the release.
    process.stderr.write(`No suite is left out, because the changes are unknown: ${messageOf(error)}\n`);
    return [...required, ...optional];
  }
}

async function runAll(selection: Selection): Promise<void> {
  process.env[variables.level] = options.level;
  if (options.fullLength) process.env[variables.fullLength] = "1";
  const isExhaustive = options.level === "all" && !options.changed;
  if (isExhaustive) process.env[variables.exhaustive] = "1";
  const isRandom = isExhaustive && process.env[variables.seed] === undefined;
  const seed = options.seed ?? (isRandom ? randomInt(1e9) : testSeed);
  process.env[variables.seed] = String(seed);
  const interrupt = new AbortController();
  for (const kind of ["SIGINT", "SIGTERM"] as const) process.on(kind, () => interrupt.abort());
  const folder = mkdtempSync(join(tmpdir(), "orrery-tests-"));
  const file = process.env[tallyVariable] ?? join(folder, "tally");
  const optionalEndMs = performance.now() + (options.optionalWithin ?? Number.POSITIVE_INFINITY) * 60_000;
  const late: SuiteName[] = [];
  const home = await shareTestHome();
  try {
    for (const [index, [name, files]] of [...selection].entries()) {
      const { isEndurance, isIndependent, onlyIfChanged } = suiteOf(name);
      if (onlyIfChanged && performance.now() >= optionalEndMs) {
        late.push(name);
        continue;
      }
      const seedFlag = isEndurance || isIndependent ? `, --seed ${seed}` : "";
      if (!interrupt.signal.aborted) print(`\n== ${name} (${index + 1} of ${selection.size}${seedFlag})`);
      await runSuite({ name, args: ["--project", name, ...files], tally: file, interrupt: interrupt.signal });
    }
  } finally {
    await home.end();
  }
  const tally = withSkipFailures(readTally(file), process.env.ORRERY_REQUIRE_CLUSTER === "1");
  rmSync(folder, { recursive: true });
  const notes = options.level === "quick" ? remainingTests : lateNotes(late);
  process.stdout.write(`\n${tallyText(tally, notes)}`);
  process.exitCode = tally.failures.length > 0 ? 1 : 0;
}
