import { basename, resolve } from "node:path";
import { createPatch } from "diff";
import { describe, expect, test } from "vitest";
import { loadExperiment } from "../../schema/load.ts";
import { sampleGraph } from "../../stacks/sample.ts";
import { targetTraits } from "../../targets/registry.ts";
import { examples } from "../support/examples.ts";
import { goldenGraph, goldenText } from "../support/golden.ts";

/** Returns the example that a variant is based on, such as `kv.yaml` for `kv-world.yaml`. */
const baseOf = (file: string): string | undefined =>
  examples.find((base) => file.startsWith(`${basename(base, ".yaml")}-`));

/** Renders an example with all defaults and all resources, optionally under another name. */
async function rendered(file: string, name?: string): Promise<{ readonly name: string; readonly text: string }> {
  const { experiment, warnings } = await loadExperiment(`examples/${file}`);
  expect(warnings).toEqual([]);
  const { network } = experiment;
  // Replaces a large connector with a placeholder, to keep bundled library code out of the golden file.
  if (network.system === "custom" && typeof network.connector === "string" && network.connector.length > 20_000) network.connector = "// bundled";
  const named = { ...experiment, name: name ?? experiment.name };
  const graph = await sampleGraph(named, { run: "sample", target: await targetTraits("local") });
  // The paths of an image's files are absolute, so they depend on the location of the checkout.
  const portable = JSON.stringify({ experiment: named, graph: goldenGraph(graph) }).replaceAll(`${process.cwd()}/`, "");
  return { name: experiment.name, text: goldenText(JSON.parse(portable)) };
}

describe("examples", () => {
  test("the list of examples includes kv.yaml", () => expect(examples).toContain("kv.yaml"));

  test.each(examples)("%s resolves and renders to match its golden file", async (file) => {
    const base = baseOf(file);
    if (base === undefined) {
      await expect((await rendered(file)).text).toMatchFileSnapshot(resolve(`test/golden/${file}.golden.yaml`));
      return;
    }
    const baseline = await rendered(base);
    const { name, text } = await rendered(file, baseline.name);
    const difference = createPatch(file, baseline.text, text, baseline.name, name, { context: 2 });
    await expect(difference).toMatchFileSnapshot(resolve(`test/golden/${file}.golden.diff`));
  });
});
