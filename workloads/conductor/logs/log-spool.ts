import { createWriteStream, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { setImmediate as yieldToEventLoop } from "node:timers/promises";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import { messageOf } from "../../../schema/errors.ts";
import type { LogLine } from "../../../schema/logs/log-format.ts";
import type { OmittedLines } from "../../../schema/results/diagnostics.ts";
import { fairShare, selectSegments } from "./retention.ts";

export interface SpoolOptions {
  /** An empty folder for the compressed segments, and the space that they may take. */
  readonly folder: string;
  readonly diskBytes: number;
  readonly segmentBytes: number;
  /** The limits for the selected lines of the run and of one container. */
  readonly limitBytes: number;
  readonly containerLimitBytes: number;
  /** Returns the lines that the verdict depends on. They are kept wherever they are, up to another `limitBytes`. */
  readonly judged: (lines: readonly LogLine[]) => readonly LogLine[];
}

type Source = Pick<LogLine, "pod" | "container">;

interface StoredSegment {
  readonly id: number;
  readonly fromMs: number;
  readonly toMs: number;
  readonly lines: number;
  readonly bytes: number;
  precedesExit: boolean;
  diskBytes: number;
  /** Only the judged lines of the segment are left. */
  isEvicted: boolean;
  /** Undefined until the lines have been matched. */
  judgedLines?: number;
}

interface SpooledLog extends Source {
  segments: StoredSegment[];
  open: { readonly texts: string[]; bytes: number; readonly fromMs: number; toMs: number } | undefined;
}

const diskBlockBytes = 4096;
/** A full spool is reduced to this share of its content. */
const shareAfterEviction = 0.75;

const entryOf = (line: LogLine): string => `${JSON.stringify(line)}\n`;
const totalBytes = (segments: readonly StoredSegment[]): number => segments.reduce((sum, { bytes }) => sum + bytes, 0);
const intactSegments = ({ segments }: SpooledLog): StoredSegment[] => segments.filter(({ isEvicted }) => !isEvicted);

/** Joins adjacent segments that have no lines left, so that the memory does not grow with the length of a run. */
function mergeEmptySegments(segments: readonly StoredSegment[]): StoredSegment[] {
  const merged: StoredSegment[] = [];
  for (const segment of segments) {
    const last = merged.at(-1);
    if (last?.diskBytes === 0 && segment.diskBytes === 0) {
      merged[merged.length - 1] = { ...last, toMs: segment.toMs, lines: last.lines + segment.lines };
    } else {
      merged.push(segment);
    }
  }
  return merged;
}

/**
 * Holds the logs of a run on disk until the verdict shows which parts matter. Many violations are found only by the
 * analysis, long after their lines were written.
 */
export class LogSpool {
  /** The reason why judged lines may be missing. */
  problem: string | undefined;
  /** The times around which lines are kept, in addition to the exits. */
  readonly momentsMs: number[] = [];
  readonly #options: SpoolOptions;
  readonly #logs = new Map<string, SpooledLog>();
  #segmentCount = 0;
  #diskBytes = 0;
  #judgedBytes = 0;
  #eviction: Promise<void> | undefined;

  constructor(options: SpoolOptions) {
    this.#options = options;
  }

  add(line: LogLine): void {
    const log = this.#logOf(line);
    const text = entryOf(line);
    log.open ??= { texts: [], bytes: 0, fromMs: line.atMs, toMs: line.atMs };
    log.open.texts.push(text);
    log.open.bytes += Buffer.byteLength(text);
    log.open.toMs = line.atMs;
    if (log.open.bytes >= this.#options.segmentBytes) this.#seal(log);
  }

  /** Records that a container exited after its latest line. */
  markExit(source: Source): void {
    const log = this.#logOf(source);
    this.#seal(log);
    const last = log.segments.at(-1);
    if (last !== undefined) last.precedesExit = true;
  }

  /** Writes the selected lines to a file, one container after the other, and returns the stretches that it omitted. */
  async writeTo(file: string): Promise<OmittedLines[]> {
    for (const log of this.#logs.values()) this.#seal(log);
    await this.#eviction;
    const omitted: OmittedLines[] = [];
    await pipeline(this.#selectedText(omitted), createWriteStream(file, { flush: true }));
    return omitted;
  }

  async *#selectedText(omitted: OmittedLines[]): AsyncGenerator<string> {
    const { limitBytes, containerLimitBytes } = this.#options;
    const shareBytes = Math.min(containerLimitBytes, fairShare(this.#sizes(), limitBytes));
    for (const log of this.#logs.values()) {
      const selected = selectSegments(intactSegments(log), this.momentsMs, shareBytes);
      let stretch: (OmittedLines & { lines: number }) | undefined;
      for (const segment of log.segments) {
        yield selected.has(segment) ? this.#read(segment) : await this.#judgedText(segment);
        const lines = selected.has(segment) ? 0 : segment.lines - (segment.judgedLines ?? 0);
        if (lines === 0) {
          stretch = undefined;
        } else if (stretch === undefined) {
          stretch = { pod: log.pod, container: log.container, fromMs: segment.fromMs, toMs: segment.toMs, lines };
          omitted.push(stretch);
        } else {
          stretch.toMs = segment.toMs;
          stretch.lines += lines;
        }
      }
    }
  }

  #sizes(): number[] {
    return [...this.#logs.values()].map((log) => totalBytes(intactSegments(log)));
  }

  #logOf({ pod, container }: Source): SpooledLog {
    const key = `${pod}/${container}`;
    const log = this.#logs.get(key) ?? { pod, container, segments: [], open: undefined };
    this.#logs.set(key, log);
    return log;
  }

  #seal(log: SpooledLog): void {
    if (log.open === undefined) return;
    const { texts, ...extent } = log.open;
    log.open = undefined;
    this.#segmentCount += 1;
    const segment: StoredSegment = {
      ...extent,
      id: this.#segmentCount,
      lines: texts.length,
      precedesExit: false,
      diskBytes: 0,
      isEvicted: false,
    };
    log.segments.push(segment);
    this.#write(segment, texts.join(""));
    if (this.#diskBytes <= this.#options.diskBytes) return;
    this.#eviction ??= this.#evict().finally(() => {
      this.#eviction = undefined;
    });
  }

  /** Frees space by the same rule that selects the lines at the end. */
  async #evict(): Promise<void> {
    const sizes = this.#sizes();
    const shareBytes = fairShare(sizes, shareAfterEviction * sizes.reduce((sum, size) => sum + size, 0));
    for (const log of this.#logs.values()) {
      const segments = intactSegments(log);
      const selected = selectSegments(segments, this.momentsMs, shareBytes);
      for (const segment of segments.filter((one) => !selected.has(one))) {
        this.#write(segment, await this.#judgedText(segment));
        segment.isEvicted = true;
      }
      log.segments = mergeEmptySegments(log.segments);
    }
  }

  async #judgedText(segment: StoredSegment): Promise<string> {
    if (segment.judgedLines === 0) return "";
    await yieldToEventLoop();
    const { judged, limitBytes } = this.#options;
    try {
      const entries = this.#read(segment).trimEnd().split("\n");
      const lines = judged(entries.map((entry) => JSON.parse(entry) as LogLine));
      const text = lines.map(entryOf).join("");
      if (segment.judgedLines === undefined) {
        this.#judgedBytes += Buffer.byteLength(text);
        if (this.#judgedBytes > limitBytes) throw new Error(`more than ${limitBytes / 2 ** 20} MiB of them match`);
      }
      segment.judgedLines = lines.length;
      return text;
    } catch (error) {
      this.problem ??= `the lines beyond the size limit could not be counted: ${messageOf(error)}`;
      segment.judgedLines = 0;
      return "";
    }
  }

  #read(segment: StoredSegment): string {
    return inflateRawSync(readFileSync(this.#fileOf(segment))).toString();
  }

  /** The write is synchronous, so that a slow disk slows down the reading of logs instead of filling the memory. */
  #write(segment: StoredSegment, text: string): void {
    this.#diskBytes -= segment.diskBytes;
    segment.diskBytes = 0;
    try {
      if (text === "") {
        rmSync(this.#fileOf(segment));
        return;
      }
      const compressed = deflateRawSync(text, { level: 1 });
      writeFileSync(this.#fileOf(segment), compressed);
      segment.diskBytes = diskBlockBytes * Math.ceil(compressed.length / diskBlockBytes);
      this.#diskBytes += segment.diskBytes;
    } catch (error) {
      this.problem ??= `they could not be stored: ${messageOf(error)}`;
      segment.isEvicted = true;
      segment.judgedLines = 0;
    }
  }

  #fileOf({ id }: StoredSegment): string {
    return join(this.#options.folder, String(id));
  }
}
