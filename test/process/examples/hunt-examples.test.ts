import { globSync } from "node:fs";
import { expect, test } from "vitest";
import { loadExperiment } from "../../../schema/load.ts";
import { planLogs } from "../../../schema/logs/log-format.ts";
import { loadStudy } from "../../../schema/study/load.ts";

test.each(globSync("examples/hunt/*.yaml"))("%s loads as a fault search with faults to choose from", async (file) => {
  const { break: search } = await loadStudy(file);
  expect(search?.choices.length).toBeGreaterThan(0);
});

test.each(globSync("examples/findings/*.yaml"))("%s is valid and keeps the members' logs", async (file) => {
  const { experiment } = await loadExperiment(file);
  expect(planLogs(experiment)).toBeDefined();
});
