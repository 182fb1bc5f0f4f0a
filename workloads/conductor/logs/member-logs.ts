import { setMaxListeners } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { log } from "../../../nodes/shared/log.ts";
import { messageOf } from "../../../schema/errors.ts";
import type { LogLine } from "../../../schema/logs/log-format.ts";
import { isDamagedPod, type PodRecord } from "../../../schema/network/member-pods.ts";
import type { OmittedLines } from "../../../schema/results/diagnostics.ts";
import { mapLimited } from "../../core/map-limited.ts";
import type { LogRequest } from "../kubernetes-objects.ts";
import { pause } from "../pause.ts";
import { ContainerLog, type LogSource } from "./container-log.ts";
import type { LogSpool } from "./log-spool.ts";

/**
 * The number of poll intervals for which lines are still collected after the load, because a member may log its last
 * operations late.
 */
const finalPollIntervals = 4;
/** The limits for the lines from before the run: the beginning of a log, and the end of an earlier instance's log. */
const earlierLimits = { characters: 65_536, tailLines: 300, timeMs: 3_000 };
/** The limits for reading the logs that were not streamed. */
const finalReads = { concurrency: 8, timeMs: 15_000 };

export interface MemberLogsDependencies extends LogSource {
  /** The records of the network's pods. The array grows during the run. */
  readonly pods: readonly PodRecord[];
  /** Returns false for a pod whose log is read only once, at the end. */
  readonly isStreamed: (record: PodRecord) => boolean;
  readonly spool: Pick<LogSpool, "add" | "markExit">;
  /** Called with each line of the run. */
  readonly notice: (line: LogLine) => void;
}

/** Reads the logs of the network's containers during a run, including the logs of containers that are killed. */
export class MemberLogs {
  /** The stretches that were skipped before the run, or that the kubelet deleted before they were read. */
  readonly unread: OmittedLines[] = [];
  readonly #fromMs: number;
  readonly #dependencies: MemberLogsDependencies;
  readonly #over = new AbortController();
  readonly #followed = new Map<string, Promise<unknown>>();
  readonly #watching: Promise<void>;
  #problem: string | undefined;

  /** @param fromMs The time from which every line is read, in ms since the Unix epoch */
  constructor(fromMs: number, dependencies: MemberLogsDependencies) {
    this.#fromMs = fromMs;
    this.#dependencies = dependencies;
    setMaxListeners(0, this.#over.signal);
    this.#watching = this.#watch();
  }

  /**
   * Waits for the last lines.
   *
   * @returns the reason why lines may be missing, or undefined if the logs are complete
   */
  async end(): Promise<string | undefined> {
    const { pods, pauseMs, isBestEffort } = this.#dependencies;
    if (!isBestEffort) await sleep(finalPollIntervals * pauseMs);
    this.#over.abort();
    await this.#watching;
    await Promise.all(this.#followed.values());
    const others = pods.filter(({ uid }) => !this.#followed.has(uid));
    others.sort((one, other) => Number(isDamagedPod(other)) - Number(isDamagedPod(one)));
    const late = AbortSignal.timeout(finalReads.timeMs);
    const read = async (record: PodRecord) => {
      if (late.aborted) this.#problem ??= `the log of ${record.pod} was not read within ${finalReads.timeMs / 1000} s`;
      else await this.#followPod(record);
    };
    await mapLimited(others, read, finalReads.concurrency);
    return this.#problem;
  }

  async #watch(): Promise<void> {
    const { pods, isStreamed, pauseMs } = this.#dependencies;
    const { signal } = this.#over;
    for (;;) {
      for (const record of pods) {
        if (!this.#followed.has(record.uid) && isStreamed(record))
          this.#followed.set(record.uid, this.#followPod(record));
      }
      if (signal.aborted) return;
      await pause(pauseMs, signal);
    }
  }

  #followPod(record: PodRecord): Promise<unknown> {
    return Promise.all(record.containers.map((container) => this.#follow(record, container)));
  }

  async #follow(record: PodRecord, { name: container, endedBefore }: PodRecord["containers"][number]): Promise<void> {
    const { spool, notice } = this.#dependencies;
    const source = { pod: record.pod, container };
    if (record.seenAtMs <= this.#fromMs) {
      if (endedBefore > 0) await this.#readEarlier({ ...source, part: "previous", tailLines: earlierLimits.tailLines });
      await this.#readEarlier({ ...source, part: "current" });
    }
    const containerLog = new ContainerLog(record, container, this.#fromMs, this.#dependencies, {
      onLine: (line) => {
        notice(line);
        spool.add(line);
      },
      onExit: () => spool.markExit(source),
      onGap: (fromMs, toMs) => this.unread.push({ ...source, fromMs, toMs, lines: null }),
    });
    const problem = await containerLog.follow(this.#over.signal);
    this.#problem ??= problem;
  }

  /** Reads lines from before the run, which show a program's version and settings. No objective counts them. */
  async #readEarlier(request: Omit<LogRequest, "fromMs">): Promise<void> {
    const { lines, spool } = this.#dependencies;
    const { pod, container } = request;
    let characters = 0;
    try {
      for await (const { at, text } of lines({ ...request, fromMs: 0 }, AbortSignal.timeout(earlierLimits.timeMs))) {
        const atMs = Date.parse(at);
        if (atMs >= this.#fromMs) return;
        characters += at.length + text.length;
        if (request.tailLines === undefined && characters > earlierLimits.characters) {
          this.unread.push({ pod, container, fromMs: atMs, toMs: this.#fromMs, lines: null });
          return;
        }
        spool.add({ atMs, pod, container, text });
      }
    } catch (error) {
      log("info", "the lines from before the run cannot be read", { pod, container, reason: messageOf(error) });
    }
  }
}
