import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { isStudy } from "../schema/study/study.ts";
import { run } from "../toolchain/exec.ts";
import { recordDeployments, writeCompressed } from "./release/record-deployments.ts";

/**
 * Runs a version once and records its user-visible behavior in test/releases/:
 *
 *     node scripts/record-release.ts <commit>
 *
 * Compatibility tests check every later version against these records, so they must never be modified.
 */
const [commit] = process.argv.slice(2);
if (commit === undefined) throw new Error("usage: node scripts/record-release.ts <commit>");
const project = fileURLToPath(new URL("..", import.meta.url));
const name = (await run("git", ["rev-parse", "--short=7", `${commit}^{commit}`], { cwd: project })).trim();
const output = join(project, "test/releases", name);
const scratch = await mkdtemp(join(tmpdir(), "orrery-release-"));
const checkout = join(scratch, "checkout");
await mkdir(checkout);
await run("git", ["archive", "--output", join(scratch, "files.tar"), commit], { cwd: project });
await run("tar", ["--extract", "--file", join(scratch, "files.tar"), "--directory", checkout]);
await run("npm", ["ci", "--no-audit", "--no-fund"], { cwd: checkout });
await recordInterface(checkout, output);
await recordDeployments({ checkout, output, home: join(scratch, "home") });
await rm(scratch, { recursive: true });
process.stderr.write(`test/releases/${name} has the records of ${name}\n`);

/**
 * Records the parts of a version's interface that need no cluster: its examples and their resources, valid variations
 * of the examples, its commands, and the fields of its results.
 */
async function recordInterface(checkout: string, output: string): Promise<void> {
  const inspectScript = join(project, "scripts/release/ask-checkout.ts");
  const inspect = async (question: string) => await run(process.execPath, [inspectScript, checkout, question]);
  const files = (await readdir(join(checkout, "examples"))).filter((name) => name.endsWith(".yaml"));
  const texts = await Promise.all(files.map((name) => readFile(join(checkout, "examples", name), "utf8")));
  const examples = files.filter((_, index) => !isStudy(texts[index] ?? ""));
  await mkdir(join(output, "examples"), { recursive: true });
  for (const name of [...examples, "connectors", "setup"]) // The examples include files from the two folders.
    await cp(join(checkout, "examples", name), join(output, "examples", name), { recursive: true });
  // Older releases have the guide and the reference on one page.
  const pages = (await readdir(join(checkout, "docs"), { recursive: true })).filter((name) =>
    /^(reference\/)?results(-reference)?\.md$/.test(name),
  );
  const pageTexts = await Promise.all(pages.map((name) => readFile(join(checkout, "docs", name), "utf8")));
  await writeFile(join(output, "results.md"), pageTexts.join("\n"));
  await writeFile(join(output, "commands.json"), await inspect("commands"));
  await writeFile(join(output, "summary-fields.json"), await inspect("summary"));
  await writeCompressed(join(output, "accepted.json.gz"), JSON.parse(await inspect("accepted")));
  const graphs: Record<string, unknown> = {};
  for (const name of examples) {
    const args = ["cli/orrery.js", "render", join("examples", name), "--target", "local", "--json"];
    graphs[name] = JSON.parse(await run(process.execPath, args, { cwd: checkout }));
  }
  await writeCompressed(join(output, "graphs.json.gz"), graphs);
}
