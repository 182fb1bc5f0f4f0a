import { isUtf8 } from "node:buffer";
import { lstatSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { dirname, isAbsolute, normalize, resolve } from "node:path";
import { type Document, isMap, isPair, isScalar, isSeq, type Pair, type Scalar, visit } from "yaml";
import { fileInputError, InputError, messageOf } from "../errors.ts";
import { isGoFolder } from "../images/assembled-image.ts";
import { builtInSystems } from "../systems/index.ts";
import { bundleModule, compressModule, importsOnlyBuiltins } from "./bundled-module.ts";
import { rememberConnectorSource } from "./connector-sources.ts";
import { decodeText } from "./yaml-syntax-errors.ts";

/** The size limit of a ConfigMap. */
const maxIncludedBytes = 2 ** 20;
/** The size limit for a connector module. Its ConfigMap must also hold the run specification. */
const maxModuleBytes = 512 * 2 ** 10;
/** Larger bundles are rejected without an attempt to compress them. */
const maxBundleBytes = 4 * 2 ** 20;

/** The connector modules that have been prepared, by path. Bundling takes up to seconds, and a study loads a file often. */
export type PreparedConnectors = Map<string, string>;

const writtenPaths = new Map<string, string>();

/** Returns an absolute path of an experiment as it was written, which is the same in every checkout. */
export const writtenPathOf = (path: string): string => writtenPaths.get(path) ?? resolve(path);

/**
 * Inlines the files that a document includes (`connector: !file redis.ts`), and makes the paths of image sources,
 * releases and initial data absolute. Paths are relative to the document's file.
 *
 * @param locate Returns the location of an offset, for error messages
 * @param baseSystem The system of the file that the document extends
 * @returns Whether the document was changed
 * @throws InputError if a file cannot be read or is too large
 */
export function includeFiles(
  document: Document,
  file: string,
  locate: (offset: number) => string,
  connectors: PreparedConnectors = new Map(),
  baseSystem?: unknown,
): boolean {
  let isChanged = false;
  visit(document, {
    Pair: (_, pair, parents) => {
      for (const path of localPathsIn(pair, keysOf(parents), baseSystem)) {
        if (!isScalar(path) || typeof path.value !== "string" || path.value === "" || isAbsolute(path.value)) continue;
        writtenPaths.set(resolve(dirname(file), path.value), normalize(path.value).replace(/\/$/, ""));
        path.value = resolve(dirname(file), path.value);
        isChanged = true;
      }
    },
    Scalar: (_, node, parents) => {
      if (node.tag !== "!file") return;
      const field = parents.at(-1);
      const isModule = isPair(field) && isScalar(field.key) && field.key.value === "connector";
      const path = resolve(dirname(file), String(node.value));
      const at = locate(node.range?.[0] ?? 0);
      isChanged = true;
      const asProgram = `To run it with its packages as they are installed, write \`connector: {module: ${node.value}}\`.`;
      const bytes = readIncluded(path, at, isModule ? asProgram : useImageHint);
      if (!isModule && !isUtf8(bytes)) return document.createNode({ base64: bytes.toString("base64") });
      if (isModule && !connectors.has(path)) connectors.set(path, prepareConnectorModule(path, bytes, at, asProgram));
      node.value = isModule ? connectors.get(path) : bytes.toString();
      // A block literal would lose carriage returns.
      node.type = bytes.includes("\r") ? "QUOTE_DOUBLE" : "BLOCK_LITERAL";
      delete (node as Partial<Scalar>).tag;
      return undefined;
    },
  });
  return isChanged;
}

const keysOf = (parents: readonly unknown[]): string =>
  parents.flatMap((parent) => (isPair(parent) && isScalar(parent.key) ? String(parent.key.value) : [])).join(".");

/** The values of a chart have the chart's own meaning, even under a key such as `image`. */
const chartValues = /^(network\.deploy|actions\.upgrade|faults\.to)\.(set|values)\b/;

/**
 * Returns the nodes in a field that name local files.
 *
 * @param section The keys that lead to the field, without the positions in lists
 */
function localPathsIn({ key, value }: Pair, section: string, baseSystem: unknown): unknown[] {
  if (!isScalar(key) || !isMap(value) || chartValues.test(section)) return [];
  if (key.value === "network") {
    // The system of a package may give these fields another meaning.
    const system = value.get("system") ?? baseSystem;
    if (system !== undefined && !builtInSystems.some((name) => name === system)) return [];
    const sections = [value, ...valuesOf(value.get("groups", true))].filter(isMap);
    const files = value.getIn(["connector", "files"], true);
    return [
      value.get("from", true),
      ...sections.map((section) => section.getIn(["volume", "from"], true)),
      value.getIn(["connector", "module"], true),
      ...itemsOf(files),
      ...itemsOf(value.get("deploy", true)).flatMap(releasePathsIn),
      ...valuesOf(value.get("images", true)).flatMap(imagePathsIn),
    ];
  }
  if (["actions.upgrade", "faults.to"].includes(`${section}.${key.value}`)) return releasePathsIn(value);
  return key.value === "image" ? imagePathsIn(value) : [];
}

function imagePathsIn(image: unknown): unknown[] {
  if (!isMap(image)) return [];
  const goFolders = isGoFolder(String(image.get("go"))) ? [image.get("go", true)] : [];
  return [image.get("build", true), ...goFolders, ...valuesOf(image.get("files", true))];
}

function releasePathsIn(release: unknown): unknown[] {
  if (!isMap(release)) return [];
  const isRemote = release.has("repo") || String(release.get("helm")).startsWith("oci://");
  const fields = [...(isRemote ? [] : ["helm"]), "kustomize", "manifests"];
  return [...fields.map((field) => release.get(field, true)), ...itemsOf(release.get("values", true))];
}

const itemsOf = (node: unknown): unknown[] => (isSeq(node) ? node.items : []);
const valuesOf = (node: unknown): unknown[] => (isMap(node) ? node.items.map(({ value }) => value) : []);

const useImageHint =
  "Put it into an image: `image: {files: {/path: ./file}}`, or `image: {build: ./folder}` with a Dockerfile.";

function readIncluded(path: string, at: string, fixOfSize: string): Buffer {
  let bytes: Buffer;
  try {
    const found = statSync(path);
    if (found.isDirectory())
      throw fileInputError(at, `${path} is a folder; !file takes one file.`, `Name each file. ${useImageHint}`);
    if (!found.isFile()) throw fileInputError(at, `${path} is not a regular file.`, "Name a regular file.");
    if (found.size > maxIncludedBytes) throw tooLargeError(path, found.size, at, fixOfSize);
    bytes = readFileSync(path);
  } catch (error) {
    if (error instanceof InputError) throw error;
    const link = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink()
      ? ` It is a link to ${readlinkSync(path)}.`
      : "";
    const rule = `!file names a file that cannot be read: ${messageOf(error)}.${link}`;
    throw fileInputError(at, rule, "Paths are relative to the experiment's folder.");
  }
  if (bytes.length <= maxIncludedBytes) return bytes;
  throw tooLargeError(path, bytes.length, at, fixOfSize);
}

const tooLargeError = (path: string, bytes: number, at: string, fix: string): InputError =>
  fileInputError(at, `${path} has ${bytes} bytes; the limit for !file is ${maxIncludedBytes}.`, fix);

/** Returns the source of a connector module, bundled with its imports and compressed if necessary. */
function prepareConnectorModule(path: string, bytes: Buffer, at: string, asProgram: string): string {
  if (/\.(py|go|rs|rb|pl|php|java|sh)$/.test(path)) {
    const fix =
      "Run it as a program, with `connector: {image, command}`. `orrery new connector-python` writes an example.";
    throw fileInputError(at, `${path} is not a JavaScript or TypeScript module.`, fix);
  }
  try {
    const text = decodeText(bytes, path);
    const isBundled = !importsOnlyBuiltins(text) || text.length > maxModuleBytes;
    const module = withinSizeLimit(isBundled ? bundleModule(path) : text, path, at, asProgram);
    rememberConnectorSource(module, { path, isBundled });
    return module;
  } catch (error) {
    if (error instanceof InputError) throw error;
    const fix = `Fix its imports, or install the packages next to it. ${asProgram}`;
    throw fileInputError(at, `cannot bundle ${path} for the drivers: ${messageOf(error)}.`, fix);
  }
}

/** Returns a module, compressed if it would otherwise exceed the size limit. */
function withinSizeLimit(bundle: string, path: string, at: string, fix: string): string {
  if (bundle.length <= maxModuleBytes) return bundle;
  const size = Buffer.byteLength(bundle);
  if (size > maxBundleBytes)
    throw fileInputError(at, `${path} has ${size} bytes with its imports; the limit is ${maxBundleBytes}.`, fix);
  const compressed = compressModule(bundle);
  if (compressed.length <= maxModuleBytes) return compressed;
  const rule = `${path} has ${compressed.length} bytes after compression; the limit is ${maxModuleBytes}.`;
  throw fileInputError(at, rule, fix);
}
