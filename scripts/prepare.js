// npm runs this before it packs the project, also for an installation from git, and after an installation of the
// checkout, which needs nothing compiled. Plain JavaScript: any Node runs it.
import { spawnSync } from "node:child_process";
import { rmSync } from "node:fs";
import { vendorSdks } from "./vendor-sdks.js";

const isPacked = process.env.npm_package_resolved !== undefined;
const isLinked = process.env.npm_package_dev !== undefined; // as npx does with a checkout
if (isPacked && !isLinked) {
  rmSync("dist", { recursive: true, force: true });
  const compiler = ["node_modules/@typescript/native/bin/tsc", "--project", "tsconfig.package.json"];
  process.exitCode = spawnSync(process.execPath, compiler, { stdio: "inherit" }).status ?? 1;
  if (process.exitCode === 0) vendorSdks("dist");
}
