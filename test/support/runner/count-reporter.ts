import { relative } from "node:path";
import type { Reporter, TestModule } from "vitest/node";
import { addToTally, emptyTally, type Tally, tallyText, tallyVariable, withSkipFailures } from "./tally.ts";

type Errors = readonly { readonly message: string }[];

/** Adds the results of a run to the tally of test/run.ts, or prints them if vitest was started directly. */
export default class CountReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: Errors): void {
    const results = tallyOf(modules, unhandledErrors);
    const file = process.env[tallyVariable];
    if (file !== undefined) {
      addToTally(file, results);
      return;
    }
    const tally = withSkipFailures(results, false);
    if (tally.failures.length > 0) process.exitCode = 1;
    process.once("exit", () => process.stdout.write(tallyText(tally)));
  }
}

function tallyOf(modules: readonly TestModule[], unhandledErrors: Errors): Tally {
  const fileOf = (module: TestModule): string => relative(process.cwd(), module.moduleId);
  const tests = modules.flatMap((module) =>
    [...module.children.allTests()].map((test) => ({
      name: `${fileOf(module)}: ${test.fullName}`,
      result: test.result(),
      repeatedFor: test.diagnostic()?.flaky === true ? "The first attempt failed." : test.meta().discarded,
    })),
  );
  const hooks = modules.flatMap((module) => [
    { name: `${fileOf(module)}, before its tests`, errors: module.errors() },
    ...[...module.children.allSuites()].map((suite) => ({
      name: `${fileOf(module)}: ${suite.fullName}, before or after its tests`,
      errors: suite.errors(),
    })),
  ]);
  return {
    ...emptyTally,
    passed: tests.filter(({ result }) => result.state === "passed").length,
    failures: [
      ...unhandledErrors.map((error) => failure("outside of the tests", [error])),
      ...hooks.flatMap(({ name, errors }) => (errors.length > 0 ? failure(name, errors) : [])),
      ...tests.flatMap(({ name, result }) => (result.state === "failed" ? failure(name, result.errors) : [])),
      ...tests.flatMap(({ name, result }) => (result.state === "pending" ? `${name}\nThe test did not finish.` : [])),
    ],
    skips: tests.flatMap(({ name, result }) =>
      result.state === "skipped" ? { name, reason: result.note ?? "not selected, or a prerequisite is missing" } : [],
    ),
    retried: tests.flatMap(({ name, repeatedFor }) => (repeatedFor === undefined ? [] : `${name}: ${repeatedFor}`)),
    files: modules.map((module) => ({
      name: fileOf(module),
      ms: module.diagnostic().collectDuration + module.diagnostic().duration,
    })),
  };
}

/** Keeps the last 40 lines of each message, because programs with long output report the cause at the end. */
const failure = (name: string, errors: Errors): string =>
  [name, ...errors.flatMap(({ message }) => message.trimEnd().split("\n").slice(-40))].join("\n");
