/** Turns a release into objects with the real Helm or Kustomize. Loading an experiment is synchronous, so they run in a child process. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { extname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { stringifyExactJson } from "../files/exact-numbers.ts";
import { type ChartObject, parseObjects } from "./objects.ts";
import { isRemoteChart, type Release } from "./releases.ts";

/** The requests that toolchain/charts/main.ts reads from its standard input. */
export type RenderRequest =
  | { readonly kustomize: string }
  | { readonly pull: string; readonly repo: string | undefined; readonly version: string }
  | {
      readonly chart: string;
      readonly name: string;
      readonly namespace: string;
      /** The contents of the values files. */
      readonly values: readonly string[];
      /** The objects that `lookup` finds. They are present for an upgrade. */
      readonly existing: readonly ChartObject[] | undefined;
    };

/** The content of a release at the time when it was read. */
export interface ReleaseSource {
  readonly digest: string;
  /** The objects of manifests or of a kustomization. */
  readonly text?: string;
  /** The path of a Helm chart, and the contents of its values files. */
  readonly chart?: string;
  readonly values: readonly string[];
}

const renderer = fileURLToPath(new URL(`../../toolchain/charts/main${extname(import.meta.filename)}`, import.meta.url));

function runRenderer(request: RenderRequest): string {
  const { stdout, status, error } = spawnSync(process.execPath, [renderer], {
    input: JSON.stringify(request),
    encoding: "utf8",
    maxBuffer: 2 ** 28,
    stdio: ["pipe", "pipe", "inherit"], // The installation of a tool shows its progress.
  });
  if (status !== 0) throw new Error(stdout?.trim() || (error?.message ?? "the renderer was stopped"));
  return stdout;
}

function filesIn(path: string): string[] {
  if (!statSync(path).isDirectory()) return [path];
  const names = readdirSync(path).filter((name) => name !== ".git");
  return names.sort().flatMap((name) => filesIn(join(path, name)));
}

/** Nests the values of `set`, so that no value appears on a command line. */
const nested = ([path, value]: readonly [string, unknown]): unknown =>
  path.split(/(?<!\\)\./).reduceRight((inner, key) => ({ [key.replaceAll("\\.", ".")]: inner }), value);

/** The sources that this process has read, by their digests. A deployment uses the content that was validated. */
const sources = new Map<string, ReleaseSource>();

/** @throws Error if a file cannot be read, or a chart cannot be downloaded */
export function readRelease(release: Release): ReleaseSource {
  const { helm, kustomize, manifests = "", repo, version = "", set = {} } = release;
  const values = [...(release.values ?? []), ...Object.entries(set).map(nested)].map((one) =>
    typeof one === "string" ? readFileSync(one, "utf8") : stringifyExactJson(one),
  );
  let content: Pick<ReleaseSource, "chart" | "text">;
  if (helm !== undefined)
    content = { chart: isRemoteChart(release) ? runRenderer({ pull: helm, repo, version }) : resolve(helm) };
  else if (kustomize !== undefined) content = { text: runRenderer({ kustomize: resolve(kustomize) }) };
  else {
    const files = filesIn(manifests).filter((file) => file === manifests || /\.(ya?ml|json)$/.test(file));
    content = { text: files.map((file) => readFileSync(file, "utf8").replace(/^\uFEFF/, "")).join("\n---\n") };
  }
  const source = { ...content, values, digest: digestOf({ ...content, values }) };
  sources.set(source.digest, source);
  return source;
}

function digestOf({ chart, text, values }: Omit<ReleaseSource, "digest">): string {
  const hash = createHash("sha256").update(JSON.stringify([text, values]));
  for (const file of chart === undefined ? [] : filesIn(chart)) {
    const bytes = readFileSync(file);
    hash.update(`${relative(chart ?? "", file)}\0${bytes.length}\0`).update(bytes);
  }
  return hash.digest("hex").slice(0, 32);
}

/** @throws Error if the release no longer has the content with which its experiment was loaded */
export function sourceWithDigest(release: Release, digest: string | undefined): ReleaseSource {
  const source = sources.get(digest ?? "") ?? readRelease(release);
  if (digestOf(source) === digest) return source;
  throw new Error("its files have changed since the experiment was read; run the command again");
}

/** The renderings of this process. Every use of a release thus sees the same generated values. */
const renderings = new Map<string, string>();

export interface RenderOptions {
  readonly name: string;
  readonly namespace: string;
  /** The deployed objects, if the release is upgraded. */
  readonly existing?: readonly ChartObject[] | undefined;
}

/** @throws Error with Helm's message, or if the result is not a list of Kubernetes objects */
export function renderRelease(
  { chart = "", text, values, digest }: ReleaseSource,
  options: RenderOptions,
): ChartObject[] {
  if (text !== undefined) return parseObjects(text);
  const request = { chart, values, existing: undefined, ...options };
  const key = JSON.stringify([digest, request]);
  if (!renderings.has(key)) renderings.set(key, runRenderer(request));
  return parseObjects(renderings.get(key) ?? "");
}
