import { setTimeout as sleep } from "node:timers/promises";
import { log } from "../../../nodes/shared/log.ts";
import { messageOf } from "../../../schema/errors.ts";
import { inotifyExhausted } from "../../../schema/logs/inotify.ts";
import type { LogLine } from "../../../schema/logs/log-format.ts";
import type { PodRecord } from "../../../schema/network/member-pods.ts";
import type { LoggedLine, LogRequest } from "../kubernetes-objects.ts";
import { pause } from "../pause.ts";
import { LogCursor } from "./log-cursor.ts";
import { LogTail, type ReadLog } from "./log-tail.ts";

/** Time limit and number of attempts for a request that does not follow the log. */
const readTimeoutMs = 10_000;
const finalAttempts = 3;
/** A best-effort reader waits up to this many pauses while a log has no new lines, as in a crash loop. */
const maxIdlePauses = 16;
/**
 * The kubelet rotates a large log every 10 s, and a stream then continues with the newest file. A stream that is this far
 * behind can therefore skip a whole file, which shows only as a jump in the timestamps.
 */
const skippedFile = { minMs: 9_000, minCharacters: 2 ** 22 };

export interface LogSource {
  readonly lines: ReadLog;
  /**
   * Returns the UID of the pod that currently has this name. Logs are requested by name, and a replacement pod reuses
   * the name.
   */
  readonly uidOf: (pod: string) => Promise<string | undefined>;
  /** The delay before a request is retried. */
  readonly pauseMs: number;
  /** True if no objective or fault needs the lines. Requests are then retried less often. */
  readonly isBestEffort: boolean;
}

interface LogListener {
  readonly onLine: (line: LogLine) => void;
  /** Called after the last line of an instance of the container. */
  readonly onExit: () => void;
  /** Called for a period whose lines could not be read. */
  readonly onGap: (fromMs: number, toMs: number) => void;
}

/** Reads the log of one container of one pod across restarts and reconnects, and detects gaps in it. */
export class ContainerLog {
  readonly #record: PodRecord;
  readonly #container: string;
  readonly #fromMs: number;
  readonly #source: LogSource;
  readonly #listener: LogListener;
  readonly #cursor = new LogCursor();
  readonly #tail: LogTail;
  /** A line without a newline. The next response may contain more of it. */
  #unterminated: LoggedLine | undefined;
  /** Why the last attempt did not reach the end of the log. Undefined if it reached the end. */
  #failure: string | undefined = "the pod was gone before its log was requested";
  /** How the last stream stopped. Cleared when a later response shows that the log continues at the same line. */
  #interruption: "ended" | "broken" | undefined;
  /**
   * The number of times that a stream ended and a different log file followed. One change per container restart is
   * expected.
   */
  #fileChanges = 0;
  #hasGap = false;
  /** True if the kubelet refused to stream the log, so that it was only polled. */
  #lackedInotify = false;
  #lineCount = 0;
  /** The size of the lines since the last long pause or restart. */
  #characters = 0;
  #latest = { atMs: 0, lagMs: 0 };

  /** @param fromMs The time before which lines are ignored, in ms since the Unix epoch */
  constructor(record: PodRecord, container: string, fromMs: number, source: LogSource, listener: LogListener) {
    this.#record = record;
    this.#container = container;
    this.#fromMs = fromMs;
    this.#source = source;
    this.#listener = listener;
    this.#tail = new LogTail(record, container, source.lines, () => this.#cursor.newest);
  }

  /**
   * Follows the log until the pod is gone or the signal aborts.
   *
   * @returns the reason why lines may be missing, or undefined if the log is complete
   */
  async follow(over: AbortSignal): Promise<string | undefined> {
    let isGone = false;
    let pauses = 1;
    const { isBestEffort } = this.#source;
    const watchingExits = this.#tail.watch(this.#source.pauseMs, over);
    while (!isGone && !over.aborted) {
      const linesBefore = this.#lineCount;
      isGone = await this.#attempt(over);
      pauses = isBestEffort && this.#lineCount === linesBefore ? Math.min(2 * pauses, maxIdlePauses) : 1;
      if (!isGone) await this.#pauseUntilPodChanges(pauses, over);
    }
    await watchingExits;
    // An open stream may be stalled or behind. Only a response that ends proves that every line was read.
    const hasStarted = this.#hasStarted();
    for (let attempt = 1; !isGone; attempt += 1) {
      isGone = await this.#attempt();
      if (this.#failure === undefined || !hasStarted || isBestEffort || attempt === finalAttempts) break;
      await sleep(this.#source.pauseMs);
    }
    if (this.#failure !== undefined && !isGone && this.#lineCount > 0) await this.#tail.readNow();
    this.#addMissedLines(undefined);
    const problem = this.#findProblem(hasStarted, isGone);
    if (problem === undefined) return undefined;
    const cause = this.#lackedInotify ? `could not be streamed: ${inotifyExhausted}` : problem;
    return `the log of container ${this.#container} of ${this.#record.pod} ${cause}`;
  }

  #findProblem(hasStarted: boolean, isGone: boolean): string | undefined {
    if (this.#failure !== undefined && hasStarted) return `could not be read to its end: ${this.#failure}`;
    // The stream of a deleted pod ends with its container, and no later response can confirm that.
    if (this.#interruption === "broken" || (this.#interruption === "ended" && !isGone)) this.#noteFileChange();
    return this.#hasGap || this.#fileChanges > this.#restarts()
      ? "was rotated or replaced before it was read to its end"
      : undefined;
  }

  async #pauseUntilPodChanges(pauses: number, over: AbortSignal): Promise<void> {
    const before = JSON.stringify(this.#record);
    for (let left = pauses; left > 0 && JSON.stringify(this.#record) === before; left -= 1) {
      await pause(this.#source.pauseMs, over);
    }
  }

  /**
   * Reads the rest of the previous container's log, then the current log.
   *
   * @param following Keeps the request open until this signal aborts
   * @returns true if the pod is gone, so that no more lines can be read
   */
  async #attempt(following?: AbortSignal): Promise<boolean> {
    const { pod, uid } = this.#record;
    try {
      if ((await this.#source.uidOf(pod)) !== uid) return true;
      const attempt = { isContinuous: this.#cursor.isAtStart };
      const linesBefore = this.#lineCount;
      // This request fails if the container has not restarted. Any other failure is detected later, because the current
      // log then does not continue at the cursor.
      await this.#read("previous", attempt, AbortSignal.timeout(readTimeoutMs)).catch(() => undefined);
      if (this.#lineCount > linesBefore) this.#listener.onExit();
      await this.#read(following ? "follow" : "current", attempt, following ?? AbortSignal.timeout(readTimeoutMs));
      this.#failure = undefined;
      if (following === undefined || following.aborted) return false;
      this.#interruption ??= "ended";
      this.#listener.onExit();
      return this.#record.goneAtMs !== null;
    } catch (error) {
      if (following?.aborted) return false;
      const reason = messageOf(error);
      if (reason !== this.#failure)
        log("info", "a log cannot be read now", { pod, container: this.#container, reason });
      this.#failure = reason;
      this.#lackedInotify ||= reason.includes(inotifyExhausted);
      this.#interruption = "broken";
      return false;
    }
  }

  async #read(part: LogRequest["part"], attempt: { isContinuous: boolean }, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const replay = this.#cursor.replay();
    const fromMs = Math.max(this.#fromMs, this.#cursor.resumeAtMs);
    for await (const line of this.#source.lines(
      { pod: this.#record.pod, container: this.#container, fromMs, part },
      signal,
    )) {
      const isNew = replay.isNew(line);
      if (!isNew && !replay.isContinuous) continue;
      if (!replay.isContinuous && !attempt.isContinuous) {
        this.#noteFileChange();
        this.#addMissedLines(line.at);
      }
      attempt.isContinuous = true;
      this.#interruption = undefined;
      if (!isNew) continue;
      this.#hasGap ||= replay.isInconsistent && part !== "previous"; // The node's clock was set back.
      if (this.#unterminated?.at !== line.at) this.#flush();
      this.#unterminated = line;
      if (line.isUnterminated !== true) this.#flush();
    }
  }

  #flush(): void {
    const line = this.#unterminated;
    if (line === undefined) return;
    this.#unterminated = undefined;
    this.#deliver(line);
  }

  /** Delivers the last lines of instances that exited before the stream had reached their end. */
  #addMissedLines(beforeAt: string | undefined): void {
    if (this.#unterminated?.at !== beforeAt) this.#flush();
    const missed = this.#tail.missedBefore(beforeAt).filter(({ at }) => Date.parse(at) >= this.#fromMs);
    for (const [index, line] of missed.entries()) this.#deliver(line, index === 0);
    if (missed.length > 0) this.#listener.onExit();
    this.#characters = 0;
  }

  #deliver(line: LoggedLine, followsGap = false): void {
    const atMs = Date.parse(line.at);
    const hasSkippedFile =
      this.#characters > skippedFile.minCharacters &&
      Math.min(this.#latest.lagMs, atMs - this.#latest.atMs) > skippedFile.minMs;
    if (followsGap || hasSkippedFile) {
      this.#hasGap = true;
      this.#listener.onGap(Math.max(this.#fromMs, this.#latest.atMs), atMs);
    }
    this.#cursor.advance(line);
    this.#lineCount += 1;
    this.#characters = atMs - this.#latest.atMs > skippedFile.minMs ? 0 : this.#characters + line.text.length;
    this.#latest = { atMs, lagMs: Date.now() - atMs };
    if (atMs >= this.#fromMs)
      this.#listener.onLine({ atMs, pod: this.#record.pod, container: this.#container, text: line.text });
  }

  #noteFileChange(): void {
    if (this.#cursor.isAtStart) return;
    if (this.#interruption === "ended") this.#fileChanges += 1;
    else this.#hasGap = true;
  }

  #restarts(): number {
    return this.#record.ends.filter(({ container }) => container === this.#container).length;
  }

  /** Returns whether the container has ever started. A container that never started has no log. */
  #hasStarted(): boolean {
    const { readyAtMs, containers } = this.#record;
    const hasImage = containers.some(({ name, digest }) => name === this.#container && digest !== null);
    return readyAtMs !== null || hasImage || this.#restarts() > 0 || !this.#cursor.isAtStart;
  }
}
