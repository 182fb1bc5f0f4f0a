import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestProject } from "vitest/node";
import { EnvironmentError } from "../../schema/errors.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { lineProgress } from "../../toolchain/progress.ts";
import { resolveTools } from "../../toolchain/toolchain.ts";

declare module "vitest" {
  interface ProvidedContext {
    browser: { readonly executable?: string; readonly reason?: string };
  }
}

/**
 * Finds a browser for the browser tests: ORRERY_CHROMIUM, the user's tool cache, PATH, or the distribution's package,
 * which is unpacked into that cache and never installed. If no browser is available, the tests are skipped and the
 * reason is printed. With ORRERY_REQUIRE_CLUSTER=1, they fail instead.
 */
export default async function setup(project: TestProject): Promise<void> {
  const configured = process.env.ORRERY_CHROMIUM;
  if (configured !== undefined && configured !== "") {
    project.provide("browser", { executable: configured });
    return;
  }
  const root = await mkdtemp(join(tmpdir(), "orrery-browser-"));
  const progress = lineProgress((line) => process.stderr.write(`${line}\n`));
  try {
    const home = new OrreryHome({ root, cache: OrreryHome.fromEnvironment().cache });
    const tools = await resolveTools(home, ["chromium"], { progress });
    project.provide("browser", { executable: tools.path("chromium") });
  } catch (error) {
    if (!(error instanceof EnvironmentError) || process.env.ORRERY_REQUIRE_CLUSTER === "1") {
      throw error;
    }
    process.stderr.write(`browser tests are skipped: ${error.message}\n`);
    project.provide("browser", { reason: error.message });
  } finally {
    await rm(root, { recursive: true, force: true });
  }
}
