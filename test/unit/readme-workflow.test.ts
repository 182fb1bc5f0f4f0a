import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { commandsOf } from "../support/page-blocks.ts";

test("a workflow runs the commands of the README on x64 and arm64, without sudo", () => {
  const text = readFileSync(".github/workflows/readme.yml", "utf8");
  const job = parse(text).jobs.user;
  const steps: { if?: string; run?: string }[] = job.steps;
  const commands = steps
    .filter((step) => step.if?.includes("readme"))
    .flatMap(({ run = "" }) => run.trim().split("\n"))
    .filter((line) => !line.endsWith("> testnet.yaml"))
    .map((line) => line.replace('"github:$GITHUB_REPOSITORY"', "github:OWNER/orrery"));
  expect(commands).toEqual(commandsOf("README.md").filter((line) => !line.startsWith("git clone")));
  expect(job.strategy.matrix.runner).toEqual([expect.not.stringContaining("arm"), expect.stringContaining("arm")]);
  expect(text).not.toContain("sudo");
});
