/** Redacts the files of a run as they are stored, and makes sure that this does not change its verdict. */

import { cp, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { z } from "zod";
import { checksumFile } from "../../analysis/results/checksums.ts";
import { hasSameResults, originalSummaryFile } from "../../analysis/stored-summary.ts";
import { writeAtomically } from "../../analysis/write-atomically.ts";
import { logFile } from "../../schema/logs/log-format.ts";
import { connectorLogFile } from "../../schema/results/connector-program.ts";
import { diagnosticsSchema } from "../../schema/results/diagnostics.ts";
import { conductorResultSchema, workerResultSchema } from "../../schema/results/run-files.ts";
import { summarySchema } from "../../schema/results/summary.ts";
import { metricsFileSchema } from "../../schema/results/telemetry-files.ts";
import { redactFile } from "./captured-files.ts";
import { redactLogs } from "./member-logs.ts";
import { Redactor } from "./redactor.ts";

/** Decides what is stored of a run's files. */
export interface FileFilter {
  /** Returns the content to store, or undefined if the file must not be stored. `spec.json` must come first. */
  file(path: string, content: Buffer): Promise<Buffer | undefined>;
  /** Is called once a folder has all files that the verdict depends on, before other commands can see that folder. */
  complete(folder: string): Promise<void>;
}

export const specFile = "spec.json";

/** Returns true for a file that consists of what members or connector programs wrote, and that is never judged. */
export const isRawOutput = (path: string): boolean => path.startsWith("captures/") || path.endsWith(connectorLogFile);

interface RunInputs {
  /** The patterns of the log objectives. */
  readonly patterns: readonly string[];
  readonly secretImages?: readonly string[] | undefined;
}

export class RunFolderRedactor implements FileFilter {
  readonly #redactor: Redactor;
  readonly #ofImages: Redactor;
  readonly #patterns: readonly string[];
  /** The original content of the judged files that have a secret. */
  readonly #originals = new Map<string, Buffer>();

  constructor(redactor: Redactor, { patterns, secretImages }: RunInputs) {
    this.#redactor = redactor;
    this.#ofImages = new Redactor(secretImages);
    this.#patterns = patterns;
    redactor.keep(formatConstants());
  }

  async file(path: string, content: Buffer): Promise<Buffer> {
    if (isRawOutput(path)) return redactFile(content, this.#redactor);
    // A file that cannot be parsed is stored nevertheless, because the analysis reports it as damaged.
    const redacted = await this.#redactResult(path, content).catch(() => this.#redactor.bytes(content));
    if (redacted !== content) this.#originals.set(path, content);
    return redacted;
  }

  /** Judges the original files too, and stores that summary if the redacted files do not lead to the same results. */
  async complete(folder: string): Promise<void> {
    if (this.#originals.size === 0) return;
    const { analyseRun } = await import("../../analysis/summary.ts");
    const original = await this.#withOriginals(folder, async (copy) => (await analyseRun(copy)).summary);
    if (hasSameResults(original, (await analyseRun(folder)).summary)) return;
    const text = `${JSON.stringify(this.#redactor.record(original), null, 2)}\n`;
    await writeAtomically(join(folder, originalSummaryFile), text);
  }

  async #redactResult(path: string, content: Buffer): Promise<Buffer> {
    // The inputs of a run refer to Secrets by name, but can contain secret images.
    if (path === specFile || path === "experiment.yaml") {
      const redacted = this.#ofImages.bytes(content);
      if (path === specFile) this.#redactor.keep(stringsIn(JSON.parse(redacted.toString())));
      return redacted;
    }
    if (path === logFile) return redactLogs(content, this.#redactor, this.#patterns);
    if (path.endsWith(".parquet")) return await (await import("./tables.ts")).redactTable(content, this.#redactor);
    if (!path.endsWith(".json")) return redactFile(content, this.#redactor);
    const document: unknown = JSON.parse(content.toString());
    // A release is deployed with the images that its run names, even if a Secret has the name of their registry.
    if (path === "environment.json") this.#redactor.keep(stringsIn(this.#ofImages.record(Object(document).images)));
    const redacted = this.#redactor.record(document);
    const indent = content.includes("\n ") ? 2 : 0;
    return redacted === document ? content : Buffer.from(`${JSON.stringify(redacted, null, indent)}\n`);
  }

  /** The analysis reads files, so the originals exist during `work` in a temporary folder that only this user can read. */
  async #withOriginals<Result>(folder: string, work: (copy: string) => Promise<Result>): Promise<Result> {
    const parent = await mkdtemp(join(tmpdir(), "orrery-judge-"));
    const copy = join(parent, "run");
    const skipped = [checksumFile, "captures", ...this.#originals.keys()].map((path) => join(folder, path));
    try {
      await cp(folder, copy, { recursive: true, filter: (path) => !skipped.includes(path) });
      for (const [path, content] of this.#originals) await writeFile(join(copy, path), content);
      return await work(copy);
    } finally {
      this.#originals.clear();
      await rm(parent, { recursive: true, force: true });
    }
  }
}

/** Returns the strings that the formats of a run's files prescribe, such as `measure` and `invalid`. */
function formatConstants(): string[] {
  const formats = [workerResultSchema, conductorResultSchema, metricsFileSchema, diagnosticsSchema, summarySchema];
  const constants: string[] = [];
  for (const format of formats) {
    z.toJSONSchema(format, {
      io: "input",
      unrepresentable: "any",
      override: ({ jsonSchema }) => void constants.push(...stringsIn([jsonSchema.enum, jsonSchema.const])),
    });
  }
  return constants;
}

function stringsIn(data: unknown): string[] {
  if (typeof data === "string") return [data];
  if (Array.isArray(data)) return data.flatMap(stringsIn);
  return typeof data === "object" && data !== null ? Object.entries(data).flatMap(stringsIn) : [];
}
