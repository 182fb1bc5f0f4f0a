import { readFileSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { loadExperiment, parseExperiment } from "../../../../schema/load.ts";

const example = readFileSync("examples/custom.yaml", "utf8");

test("embeds files included with !file, along with their imports, so that the recorded experiment loads from any directory", async () => {
  const folder = await mkdtemp(join(tmpdir(), "orrery-included-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, "own.yaml");
  const code = "export const connect = () => ({ get: () => null });\n// {braces}: and colons\n";
  await writeFile(join(folder, "own.js"), code);
  const operations = /operations:\n {4}put:[\s\S]*?(?=workload:)/;
  const text = example.replace(
    operations,
    "connector: !file own.js\n  operations: { get: { call: get, reads: body } }\n",
  );
  await writeFile(file, text.replace("put: 1, get: 4", "get: 1").replace(/ {2}- \{ metric: l.*\n/g, ""));
  const { experiment, source } = await loadExperiment(file);
  expect(experiment.network).toMatchObject({ connector: code });
  expect(parseExperiment(source, "elsewhere.yaml").experiment).toEqual(experiment);
  await writeFile(join(folder, "other.js"), 'export * from "./own.js";\n');
  const changed = await loadExperiment(file, { "network.connector": "!file other.js" });
  expect(changed.experiment.network).toMatchObject({ connector: expect.stringMatching(/^(?!.*other).*get:/s) });
  await writeFile(join(folder, "other.js"), 'export * from "not-installed";\n');
  await expect(loadExperiment(file, { "network.connector": "!file other.js" })).rejects.toThrow(
    /--set: cannot bundle .*other\.js for the drivers: 'not-installed' cannot be found/,
  );
  await writeFile(join(folder, "other.py"), "import json\n");
  await expect(loadExperiment(file, { "network.connector": "!file other.py" })).rejects.toThrow(
    /other\.py is not a JavaScript or TypeScript module\. Run it as a program/,
  );
  await rm(join(folder, "own.js"));
  await expect(loadExperiment(file)).rejects.toThrow(/own\.yaml:\d+: !file names a file that cannot be read: ENOENT/);
});
