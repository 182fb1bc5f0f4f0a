import { readFile, writeFile } from "node:fs/promises";
import { resultsReference } from "../analysis/sql/results-reference.ts";
import { registerBuiltInCheckers } from "../checkers/index.ts";
import { registerBuiltInPresets } from "../presets/index.ts";
import { experimentJsonSchema } from "../schema/json-schema.ts";
import { componentFiles } from "./component-types.ts";
import { fieldPages } from "./field-pages.ts";
import { compileContract } from "./solidity.ts";

registerBuiltInCheckers();
registerBuiltInPresets();

/** This script writes the generated files. With `--check`, it only reports whether they are up to date. */
const generated = new Map([
  ["schema/experiment.schema.json", `${JSON.stringify(experimentJsonSchema(), null, 2)}\n`],
  ...fieldPages(),
  ...componentFiles(),
  ["docs/reference/results-reference.md", resultsReference()],
  ["nodes/racecourse/contracts/Racecourse.json", await compileContract("nodes/racecourse/contracts/Racecourse.sol")],
  ["presets/evm/contracts/Storage.json", await compileContract("presets/evm/contracts/Storage.sol")],
  ["presets/evm/contracts/Token.json", await compileContract("presets/evm/contracts/Token.sol")],
]);

const stale: string[] = [];
for (const [file, text] of generated) {
  const present = await readFile(file, "utf8").catch(() => "");
  if (present === text) {
    continue;
  }
  stale.push(file);
  if (!process.argv.includes("--check")) {
    await writeFile(file, text);
  }
}
if (process.argv.includes("--check") && stale.length > 0) {
  console.error(`not fresh: ${stale.join(", ")}\n  run npm run generate and commit the result`);
  process.exitCode = 1;
}
