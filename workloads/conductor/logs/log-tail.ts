import type { PodRecord } from "../../../schema/network/member-pods.ts";
import type { LoggedLine, LogRequest } from "../kubernetes-objects.ts";
import { pause } from "../pause.ts";

const tailLines = 2_000;
const maxCharacters = 2 ** 20;
const readTimeoutMs = 10_000;

export type ReadLog = (request: LogRequest, signal: AbortSignal) => AsyncIterable<LoggedLine>;

/**
 * Reads the last lines of a container as soon as it exits. The stream of a program that floods its log falls behind, and
 * the kubelet deletes the log at the next exit, before the stream has reached the lines that explain the first one.
 */
export class LogTail {
  readonly #record: PodRecord;
  readonly #container: string;
  readonly #read: ReadLog;
  readonly #newest: () => string;
  #lines: LoggedLine[] = [];

  /** @param newest Returns the timestamp of the newest line that the stream has delivered */
  constructor(record: PodRecord, container: string, read: ReadLog, newest: () => string) {
    this.#record = record;
    this.#container = container;
    this.#read = read;
    this.#newest = newest;
  }

  /** Reads the last lines whenever a container of the pod has exited, until the signal aborts. */
  async watch(pauseMs: number, over: AbortSignal): Promise<void> {
    const { ends } = this.#record;
    // The name of a deleted pod may already belong to its replacement.
    for (let known = ends.length; !over.aborted && this.#record.goneAtMs === null; await pause(pauseMs, over)) {
      if (ends.length === known) continue;
      known = ends.length;
      await this.readNow();
    }
  }

  async readNow(): Promise<void> {
    // In this order, one of the responses has the instance that exited, whenever the kubelet restarts it.
    const current = await this.#readPart("current");
    const previous = await this.#readPart("previous");
    for (const lines of [previous, current]) {
      const known = this.#undelivered().at(-1)?.at ?? this.#newest();
      this.#lines = [...this.#undelivered(), ...lines.filter(({ at }) => at > known)].slice(0, 2 * tailLines);
    }
  }

  /** Returns the lines that the stream has skipped if it continues at a timestamp, or if it has ended. */
  missedBefore(at: string | undefined): LoggedLine[] {
    return this.#undelivered().filter((line) => at === undefined || line.at < at);
  }

  #undelivered(): LoggedLine[] {
    return this.#lines.filter(({ at }) => at > this.#newest());
  }

  async #readPart(part: LogRequest["part"]): Promise<LoggedLine[]> {
    const request = { pod: this.#record.pod, container: this.#container, fromMs: 0, part, tailLines };
    const lines: LoggedLine[] = [];
    let characters = 0;
    try {
      for await (const line of this.#read(request, AbortSignal.timeout(readTimeoutMs))) {
        lines.push(line);
        characters += line.text.length;
        while (characters > maxCharacters) characters -= lines.shift()?.text.length ?? 0;
      }
    } catch {
      // A container need not have both logs. The stream reports a log that cannot be read at all.
    }
    return lines;
  }
}
