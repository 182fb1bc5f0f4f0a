import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { basename, dirname, join, relative, resolve } from "node:path";
import { z } from "zod";
import { run } from "../../toolchain/exec.ts";
import { type CommandOutcome, execute } from "./cli.ts";
import { goEnvironment } from "./go.ts";

/** A problem that a linter or a formatter reports. */
export interface Finding {
  /** Path relative to the repository. */
  readonly file: string;
  readonly tool: "clippy" | "rustfmt" | "go vet" | "gofmt";
  readonly message: string;
}

interface LintOptions {
  /** Root of a git repository. */
  readonly root: string;
  /** Files whose findings are ignored. */
  readonly exempt: ReadonlySet<string>;
  /** Folder for Cargo's target directories. */
  readonly targets: string;
}

/**
 * Lints the Rust and Go files of a repository that are not exempt, including tests and untracked files. Crates and
 * packages that consist only of exempt files are not compiled, because none of their findings would count.
 *
 * @throws Error if a tool is missing or the code does not compile
 */
export async function lintNative({ root, exempt, targets }: LintOptions): Promise<Finding[]> {
  const listed = await run("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], { cwd: root });
  const files = listed.split("\0").filter((file) => !exempt.has(file) && existsSync(join(root, file)));
  const crates = Map.groupBy(
    files.filter((file) => file.endsWith(".rs")),
    (file) => crateOf(root, file),
  );
  const packages = Map.groupBy(
    files.filter((file) => file.endsWith(".go")),
    (file) => dirname(file),
  );
  const findings: Finding[] = [];
  for (const [crate, sources] of crates) {
    for (const file of sources) findings.push(...(await rustfmt(root, crate, file)));
    findings.push(...(await clippy(root, crate, targets)));
  }
  for (const [folder, sources] of packages)
    findings.push(...(await gofmt(root, sources)), ...(await vet(root, folder)));
  return findings.filter(({ file }) => files.includes(file));
}

function crateOf(root: string, file: string): string {
  for (let folder = dirname(file); ; folder = dirname(folder)) {
    if (existsSync(join(root, folder, "Cargo.toml"))) return folder;
    if (folder === ".") throw new Error(`${file} cannot be linted: no folder above it has a Cargo.toml.`);
  }
}

/** Returns the standard output of a tool that succeeded. */
function outputOf(description: string, { code, stdout, stderr }: CommandOutcome, details = ""): string {
  if (code !== 0) throw new Error(`${description} failed with exit code ${code}:\n${details}${stderr}`);
  return stdout;
}

/** Formats standard input, because rustfmt would follow the `mod` declarations of a named file into exempt files. */
async function rustfmt(root: string, crate: string, file: string): Promise<Finding[]> {
  const cwd = join(root, crate);
  const edition = /^edition = "(\d+)"$/m.exec(await readFile(join(cwd, "Cargo.toml"), "utf8"))?.[1] ?? "2015";
  const input = await readFile(join(root, file), "utf8");
  const formatted = outputOf(`rustfmt of ${file}`, await execute("rustfmt", ["--edition", edition], { cwd, input }));
  const message = `the file is not formatted; run \`rustfmt --edition ${edition} ${file}\``;
  return formatted === input ? [] : [{ file, tool: "rustfmt", message }];
}

const diagnosticSchema = z.object({
  reason: z.literal("compiler-message"),
  message: z.object({
    rendered: z.string(),
    spans: z.array(z.object({ file_name: z.string(), is_primary: z.boolean() })),
  }),
});

async function clippy(root: string, crate: string, targets: string): Promise<Finding[]> {
  const cargo = ["clippy", "--locked", "--all-targets", "--all-features", "--message-format=json"];
  // Without --cap-lints, a lint error in an exempt file would stop Cargo before it checks the dependent targets.
  // No code reads the --cfg value. It makes Cargo recheck the crate if another checkout shares the target directory.
  const compiler = ["--cap-lints=warn", `--cfg=checkout=${JSON.stringify(resolve(root))}`];
  const env = { CARGO_TARGET_DIR: join(targets, basename(crate)) };
  const outcome = await execute("cargo", [...cargo, "--", ...compiler], { cwd: join(root, crate), env });
  const diagnostics = outcome.stdout
    .split("\n")
    .flatMap((line) => (line === "" ? [] : (diagnosticSchema.safeParse(JSON.parse(line)).data?.message ?? [])));
  outputOf(`cargo clippy in ${crate}`, outcome, diagnostics.map(({ rendered }) => rendered).join(""));
  // A file that belongs to several targets is reported once for each of them.
  const distinct = new Map(diagnostics.map(({ rendered, spans }) => [rendered, spans]));
  return [...distinct].flatMap(([message, spans]) => {
    const files = new Set(spans.filter((span) => span.is_primary).map((span) => join(crate, span.file_name)));
    return [...files].map((file) => ({ file, tool: "clippy" as const, message }));
  });
}

async function gofmt(root: string, files: readonly string[]): Promise<Finding[]> {
  const goRoot = (await run("go", ["env", "GOROOT"], { env: goEnvironment })).trim();
  const unformatted = outputOf("gofmt", await execute(join(goRoot, "bin/gofmt"), ["-l", ...files], { cwd: root }));
  return files
    .filter((file) => unformatted.split("\n").includes(file))
    .map((file) => ({ file, tool: "gofmt", message: `the file is not formatted; run \`gofmt -w ${file}\`` }));
}

async function vet(root: string, folder: string): Promise<Finding[]> {
  const cwd = join(root, folder);
  // With -trimpath, Go may reuse cached findings from another checkout, and print them with that checkout's paths.
  const outcome = await execute("go", ["vet", "-trimpath=false", "."], { cwd, env: goEnvironment });
  const findings = [...outcome.stderr.matchAll(/^(\S+\.go):\d+:\d+: .*$/gm)].map(([message, file = ""]) => ({
    file: relative(root, resolve(cwd, file)),
    tool: "go vet" as const,
    message,
  }));
  // go vet exits with 1 both for findings and for compile errors. A compile error either starts with "vet:" or
  // refers to a file in another folder (an imported package).
  const isAnalyzed =
    findings.length > 0 && !/^vet: /m.test(outcome.stderr) && findings.every(({ file }) => dirname(file) === folder);
  if (!isAnalyzed) outputOf(`go vet in ${folder}`, outcome);
  return findings;
}
