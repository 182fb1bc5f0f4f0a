import { expect, test } from "vitest";
import { loadExperiment } from "../../../schema/load.ts";
import { sampleGraph } from "../../../stacks/sample.ts";

test.each([
  ["by default", {}, {}, true],
  ["if logs are off", { "observe.logs": "false" }, {}, false],
  ["if the deploying user cannot grant it", {}, { forbidsLogs: true }, false],
  ["if the experiment asks for logs", { "observe.logs": "true" }, { forbidsLogs: true }, true],
] as const)("the conductor's permission to read logs %s", async (_, changes, target, isGranted) => {
  const { experiment } = await loadExperiment("examples/kv.yaml", changes);
  const roles = (await sampleGraph(experiment, { target })).filter(({ inputs }) => inputs.kind === "Role");
  expect(JSON.stringify(roles).includes("pods/log")).toBe(isGranted);
});
