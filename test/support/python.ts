import { existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { run } from "../../toolchain/exec.ts";
import { OrreryHome } from "../../toolchain/home.ts";

/** Installs pinned packages from PyPI into a virtual environment in the cache, and returns the folder of its programs. */
export async function pythonPrograms(requirements: readonly string[]): Promise<string> {
  const name = requirements.join("-").replaceAll(/[^\w.]+/g, "-");
  const folder = join(OrreryHome.fromEnvironment().cache, "python-tests", name);
  const marker = join(folder, "complete");
  if (!existsSync(marker)) {
    await rm(folder, { recursive: true, force: true });
    await run("python3", ["-m", "venv", folder]);
    await run(join(folder, "bin/pip"), ["install", "--no-cache-dir", ...requirements]);
    await writeFile(marker, "");
  }
  return join(folder, "bin");
}
