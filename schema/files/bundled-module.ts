import { spawnSync } from "node:child_process";
import { isBuiltin } from "node:module";
import { fileURLToPath } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { brotliCompressSync, constants } from "node:zlib";

const importedTypes = /\bimport\s+type\b[^;"']*["'][^"']+["']/g;
const imports = /\b(?:from|import)\s*\(?\s*["']([^"']+)["']/g;

/** Returns true if a module imports only Node.js built-in modules. */
export const importsOnlyBuiltins = (text: string): boolean =>
  [...text.replaceAll(importedTypes, "").matchAll(imports)].every(([, name = ""]) => isBuiltin(name));

/**
 * Bundles a module and all files and packages that it imports into one source string.
 *
 * @param external Packages to exclude because they are available at run time
 * @throws Error if an import cannot be resolved
 */
export function bundleModule(file: string, external: readonly string[] = [], { hasSourceMap = false } = {}): string {
  const rolldown = fileURLToPath(new URL("bin/cli.mjs", import.meta.resolve("rolldown/package.json")));
  const args = [rolldown, file, "--format", "esm", "--platform", "node", "--minify"];
  if (hasSourceMap) args.push("--sourcemap", "inline");
  const more = ["--no-codeSplitting", ...external.flatMap((name) => ["--external", name])];
  const { stdout, stderr, status } = spawnSync(process.execPath, [...args, ...more], {
    encoding: "utf8",
    maxBuffer: 2 ** 28,
  });
  const errorOutput = stripVTControlCharacters(stderr);
  const missing = [...new Set([...errorOutput.matchAll(/Could not resolve ('[^']+')/g)].map(([, name]) => name))];
  if (missing.length > 0) throw new Error(`${missing.join(", ")} cannot be found`);
  if (status !== 0) throw new Error(errorOutput.trim());
  return stdout;
}

/**
 * Wraps a bundled connector in a smaller module that extracts and imports it, so stored runs and drivers need no second format.
 * It extracts to a file because bundled CommonJS code calls `createRequire(import.meta.url)`, which rejects data URLs.
 */
export function compressModule(code: string): string {
  const params = { [constants.BROTLI_PARAM_QUALITY]: 9 }; // The default quality takes seconds per MiB.
  return `import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { pathToFileURL } from "node:url";
import { brotliDecompressSync } from "node:zlib";
const folder = mkdtempSync(tmpdir() + "/orrery-connector-");
const file = folder + "/connector.mjs";
writeFileSync(file, brotliDecompressSync(Buffer.from("${brotliCompressSync(code, { params }).toString("base64")}", "base64")));
export const { connect } = await import(pathToFileURL(file).href).finally(() => rmSync(folder, { recursive: true }));
`;
}
