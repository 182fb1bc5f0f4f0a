/** Measures how often the verdict is wrong, on simulated networks. test/support/verdicts/README.md has the method. */
import { appendFile, mkdir, mkdtemp, rm } from "node:fs/promises";
import { availableParallelism } from "node:os";
import { basename, dirname, join } from "node:path";
import { Command, InvalidArgumentError, Option } from "commander";
import fc from "fast-check";
import { formatMs } from "../analysis/report/format.ts";
import { messageOf } from "../schema/errors.ts";
import { exitCodes } from "../schema/exit-codes.ts";
import { drawCases, type JudgedCase, judgeInFolder, type Quotas } from "../test/support/verdicts/cases.ts";
import { describeTimeline } from "../test/support/verdicts/describe.ts";
import { isWrong, statesFalseChange } from "../test/support/verdicts/grading.ts";
import { hasWrongHeadline } from "../test/support/verdicts/headlines.ts";
import { type Law, laws, propertyOf } from "../test/support/verdicts/laws.ts";
import { mishandledSuffix, withRestartDefect } from "../test/support/verdicts/restart-defects.ts";
import { blamesSoundRestart, statesCause } from "../test/support/verdicts/restart-grading.ts";
import { readScenarios, repeatCommand, writeScenarios } from "../test/support/verdicts/scenario-files.ts";
import { drawScenario } from "../test/support/verdicts/scenarios.ts";
import { slowedSuffix, withSlowdown } from "../test/support/verdicts/slowdowns.ts";
import { timelineOf } from "../test/support/verdicts/timeline.ts";
import { classes, isOpinion, opinions, truthOf, truths } from "../test/support/verdicts/truth.ts";
import { judgeCases } from "./benchmark-verdicts/judge-cases.ts";
import { renderTables } from "./benchmark-verdicts/tables.ts";

interface Options {
  readonly seed: number;
  readonly count: number;
  readonly classes?: Quotas;
  readonly jobs: number;
  readonly results: string;
  readonly repeat?: string;
  readonly law?: string;
  readonly seconds: number;
}

const wholeNumber =
  (min: number, max: number) =>
  (text: string): number => {
    if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`Use a whole number from ${min} to ${max}.`);
  };

function parseQuotas(text: string): Quotas {
  const quotas = text.split(",").map((entry) => {
    const [name, count = ""] = entry.split("=");
    if (!classes.some((one) => one === name))
      throw new InvalidArgumentError(
        `Write a list such as sound=100,unsafe=50. The classes are ${classes.join(", ")}.`,
      );
    return [name, wholeNumber(0, 20_000)(count)];
  });
  return Object.fromEntries(quotas);
}

export async function benchmarkVerdicts(args: readonly string[]): Promise<void> {
  const command = new Command("npm run benchmark -- verdicts")
    .description("Judges simulated networks whose truth is known, and prints how often the verdict is wrong.")
    .option("--seed <number>", "seed of the networks", wholeNumber(0, 999_999_999), 1)
    .option("--count <number>", "number of networks in each class, or of checks of a law", wholeNumber(0, 20_000), 100)
    .option("--classes <list>", "other numbers for some classes, such as sound=1000,unsafe=500", parseQuotas)
    .option("--jobs <number>", "number of threads", wholeNumber(1, 256), availableParallelism())
    .option("--results <folder>", "folder for the wrong cases and the repeated runs", "results/verdicts")
    .addOption(
      new Option(
        "--repeat <case>",
        "judge one case, such as 1-42, or a scenario file, and keep its run folder",
      ).conflicts(["seed", "count", "law"]),
    )
    .addOption(
      new Option("--law <name>", "search for a counterexample to a law, and shrink it").choices(
        laws.map(({ name }) => name),
      ),
    )
    .option("--seconds <number>", "time limit for that search and the shrinking", wholeNumber(1, 86_400), 600)
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : exitCodes.badInput))
    .parse(args, { from: "user" });
  const options = command.opts<Options>();
  const law = laws.find(({ name }) => name === options.law);
  try {
    if (options.repeat !== undefined) await repeat(options.repeat, options.results);
    else if (law !== undefined) await checkLaw(law, options);
    else await measureErrorRates(options);
  } catch (error) {
    command.error(`error: ${messageOf(error)}`);
  }
}

/** Returns a function that counts a step, and prints the count every few seconds. */
function progressCounter(textOf: (steps: number, elapsedMs: number) => string): () => void {
  const startMs = performance.now();
  let printedMs = Number.NEGATIVE_INFINITY;
  let steps = 0;
  return () => {
    steps += 1;
    if (performance.now() - printedMs < 5_000) return;
    printedMs = performance.now();
    console.error(textOf(steps, printedMs - startMs));
  };
}

/** Returns true for a wrong verdict, caveat or headline, and for a missing verdict where one is expected. */
const needsReview = (judged: JudgedCase): boolean =>
  isWrong(judged) ||
  statesFalseChange(judged) ||
  hasWrongHeadline(judged) ||
  blamesSoundRestart(judged) ||
  (judged.truth === "mishandled" && !statesCause(judged)) ||
  (judged.verdict === "invalid" && judged.truth !== "busy" && !isOpinion(judged.truth));

async function measureErrorRates({ seed, count, classes: quotas, jobs, results }: Options): Promise<void> {
  console.error(`Drawing networks with seed ${seed}.`);
  const { cases, drawn } = drawCases(seed, { ...Object.fromEntries(classes.map((name) => [name, count])), ...quotas });
  const folder = join(results, `seed-${seed}-count-${count}`);
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  const step = progressCounter(
    (done, ms) => `judged ${done} of ${cases.length}, about ${formatMs((ms / done) * (cases.length - done))} left`,
  );
  const judged = await judgeCases(cases, jobs, async (one) => {
    await appendFile(join(folder, "cases.jsonl"), `${JSON.stringify(one)}\n`);
    if (needsReview(one)) await writeScenarios(join(folder, `${one.id}.json`), [one.scenario]);
    step();
  });
  const { user, system } = process.cpuUsage();
  console.log(`${renderTables(judged, drawn)}\n\nSeed ${seed}; ${formatMs((user + system) / 1000)} of CPU time.`);
  if (judged.length < cases.length)
    throw new Error(`the tables lack ${cases.length - judged.length} of the cases, which ended with the errors above.`);
  const wrong = judged.find(needsReview);
  if (wrong === undefined) return;
  console.log(`${folder} has a file for each case that needs a review. To repeat one:`);
  console.log(repeatCommand(join(folder, `${wrong.id}.json`)));
}

async function repeat(source: string, results: string): Promise<void> {
  const id = new RegExp(`^(\\d+)-(\\d+)(${slowedSuffix}|${mishandledSuffix})?$`).exec(source);
  const drawn = id === null ? await readScenarios(source) : [drawScenario(Number(id[1]), Number(id[2]))];
  const scenarios =
    id?.[3] === undefined ? drawn : drawn.map(id[3] === slowedSuffix ? withSlowdown : withRestartDefect);
  for (const scenario of scenarios) {
    const timeline = timelineOf(scenario);
    const truth = truthOf(timeline);
    console.log(describeTimeline(timeline).join("\n"));
    console.log(`Class: ${truth}. ${{ ...truths, ...opinions }[truth]}`);
    await mkdir(results, { recursive: true });
    const folder = await mkdtemp(join(results, `${basename(source, ".json")}-`));
    const { verdict, headline, reasons, caveats, facts, waitedMs } = await judgeInFolder(scenario, folder);
    console.log(
      [`Actual verdict: ${verdict}, ${formatMs(waitedMs)} after the load`, headline, ...reasons, ...caveats].join(
        "\n  ",
      ),
    );
    console.log(`Facts: ${JSON.stringify(facts)}`);
    console.log(`Details: npx orrery report ${folder} --results ${dirname(results)}\n`);
  }
}

async function checkLaw(law: Law, { seed, count, seconds, results }: Options): Promise<void> {
  const step = progressCounter((done) => `check ${done}, including those that shrink a counterexample`);
  const { counterexample, numRuns, numShrinks, errorInstance } = await fc.check(propertyOf(law).beforeEach(step), {
    seed,
    numRuns: count,
    unbiased: true,
    interruptAfterTimeLimit: 1000 * seconds,
  });
  if (counterexample === null) return console.log(`Held in ${numRuns} checks: ${law.statement}.`);
  const file = join(results, `${law.name}-seed-${seed}.json`);
  await writeScenarios(file, counterexample[0]);
  console.log(`Broken in check ${numRuns}: ${law.statement} (${messageOf(errorInstance)}).`);
  console.log(`The counterexample was shrunk ${numShrinks} times. To repeat it:\n${repeatCommand(file)}`);
}
