import { type FileHandle, open, stat } from "node:fs/promises";
import { messageOf } from "../../schema/errors.ts";
import { type JournalLine, journalLineSchema, type MemberPod } from "../../schema/results/journal.ts";
import type { RunStatus } from "../../schema/run/conductor-api.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import { ifMissing } from "../../toolchain/files.ts";
import { createTimeSeries } from "./time-series.ts";

/** If the journal is not written for this long, its command is presumed dead. */
const silentAfterMs = 30_000;
/** The number of messages to keep. Older messages remain visible in the command's terminal. */
const maxMessages = 30;

interface ConsoleMessage {
  readonly atMs: number;
  readonly text: string;
  readonly isWarning: boolean;
}

/** The progress of a run, as read from its journal. */
export interface JournalProgress {
  beganAtMs: number | null;
  doing: string;
  messages: ConsoleMessage[];
  pods: readonly MemberPod[];
  /** The containers that have exited, most recent first. */
  ended: NonNullable<JournalLine["ended"]>[];
  spec: RunSpec | undefined;
  status: RunStatus | undefined;
  failed: string | undefined;
}

/**
 * Returns the state of the command that writes a journal. `gone` means that there is no journal: the run was collected
 * or abandoned, or it predates journals.
 */
export async function journalLiveness(journal: string): Promise<"alive" | "silent" | "gone"> {
  const found = await ifMissing(stat(journal), undefined);
  if (found === undefined) return "gone";
  return Date.now() - found.mtimeMs < silentAfterMs ? "alive" : "silent";
}

/**
 * Reads a run's journal while it is being written. The file stays open, so its last lines remain readable after it is
 * deleted.
 */
export class JournalReader {
  readonly progress: JournalProgress = {
    beganAtMs: null,
    doing: "",
    messages: [],
    pods: [],
    ended: [],
    spec: undefined,
    status: undefined,
    failed: undefined,
  };
  readonly timeSeries = createTimeSeries();
  readonly #file: string;
  readonly #decoder = new TextDecoder();
  #handle: FileHandle | undefined;
  #rest = "";

  constructor(file: string) {
    this.#file = file;
  }

  /** Reads any new lines. It does nothing if the journal was deleted before the first read. */
  async read(): Promise<void> {
    this.#handle ??= await ifMissing(open(this.#file), undefined);
    if (this.#handle === undefined) return;
    for (;;) {
      const { bytesRead, buffer } = await this.#handle.read(Buffer.alloc(65_536));
      if (bytesRead === 0) return;
      this.#rest += this.#decoder.decode(buffer.subarray(0, bytesRead), { stream: true });
      const lines = this.#rest.split("\n");
      this.#rest = lines.pop() ?? "";
      for (const line of lines) this.#applyLine(line);
    }
  }

  async close(): Promise<void> {
    await this.#handle?.close();
  }

  #applyLine(text: string): void {
    const { success, data: line, error } = journalLineSchema.safeParse(JSON.parse(text));
    if (!success) throw new Error(`it was written by another version of Orrery: ${messageOf(error)}`);
    const { atMs, doing, said, warned, pods, ended, spec, status, failed } = line;
    const { progress } = this;
    progress.beganAtMs ??= atMs;
    const message = warned ?? said;
    if (message !== undefined) {
      progress.messages = [{ atMs, text: message, isWarning: warned !== undefined }, ...progress.messages].slice(
        0,
        maxMessages,
      );
    }
    progress.doing = doing ?? progress.doing;
    progress.pods = pods ?? progress.pods;
    if (ended !== undefined) progress.ended = [ended, ...progress.ended].slice(0, maxMessages);
    progress.spec = spec ?? progress.spec;
    progress.failed = failed ?? progress.failed;
    if (status !== undefined) {
      progress.status = { ...status, faults: status.faults ?? progress.status?.faults ?? [] };
      this.timeSeries.add(progress.status);
    }
  }
}
