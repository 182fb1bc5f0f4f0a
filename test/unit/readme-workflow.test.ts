import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { commandsOf } from "../support/page-blocks.ts";

/** The suite `stack` runs these. */
const ofTutorial = commandsOf("docs/getting-started/first-stack.md");

test("a workflow runs the commands of the README on x64 and arm64, without sudo", () => {
  const text = readFileSync(".github/workflows/readme.yml", "utf8");
  const job = parse(text).jobs.user;
  const steps: { if?: string; run?: string }[] = job.steps;
  expect(steps.filter((step) => step.if?.includes("readme")).map(({ run }) => run)).toEqual(
    commandsOf("README.md").filter((line) => !line.startsWith("git clone") && !ofTutorial.includes(line)),
  );
  expect(job.strategy.matrix.runner).toEqual([expect.not.stringContaining("arm"), expect.stringContaining("arm")]);
  expect(text).not.toContain("sudo");
});
