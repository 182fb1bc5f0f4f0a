import { type FileHandle, open, stat } from "node:fs/promises";
import { messageOf } from "../../schema/errors.ts";
import { type JournalLine, journalLineSchema, type MemberPod } from "../../schema/results/journal.ts";
import type { RunSpec, RunStatus } from "../../schema/run/spec.ts";
import { ifMissing } from "../../toolchain/files.ts";
import { secondsOf } from "./time-series.ts";

/** A command that has written nothing for so long is gone, or the machine is. */
const silentMs = 30_000;
/** Older remarks of the command are in its terminal. */
const mostRemarks = 30;

interface Remark {
  readonly atMs: number;
  readonly text: string;
  readonly isWarning: boolean;
}

/** The progress of a run, as its journal tells it. */
export interface Progress {
  beganAtMs: number | null;
  doing: string;
  remarks: Remark[];
  pods: readonly MemberPod[];
  /** Programs that have ended, the last one first. */
  ended: NonNullable<JournalLine["ended"]>[];
  spec: RunSpec | undefined;
  status: RunStatus | undefined;
  failed: string | undefined;
}

/** State of the command that keeps a journal; `gone` where the run is collected or given up, or older than journals. */
export async function pulse(journal: string): Promise<"alive" | "silent" | "gone"> {
  const found = await ifMissing(stat(journal), undefined);
  if (found === undefined) return "gone";
  return Date.now() - found.mtimeMs < silentMs ? "alive" : "silent";
}

/** Reads the journal of a run while it is written. Its last lines can be read after it was removed. */
export class JournalReader {
  readonly progress: Progress = {
    beganAtMs: null,
    doing: "",
    remarks: [],
    pods: [],
    ended: [],
    spec: undefined,
    status: undefined,
    failed: undefined,
  };
  readonly seconds = secondsOf();
  readonly #file: string;
  readonly #decoder = new TextDecoder();
  #handle: FileHandle | undefined;
  #rest = "";

  constructor(file: string) {
    this.#file = file;
  }

  /** Takes in what is new; nothing where the journal is gone, and was not read before. */
  async read(): Promise<void> {
    this.#handle ??= await ifMissing(open(this.#file), undefined);
    if (this.#handle === undefined) return;
    for (;;) {
      const { bytesRead, buffer } = await this.#handle.read(Buffer.alloc(65_536));
      if (bytesRead === 0) return;
      this.#rest += this.#decoder.decode(buffer.subarray(0, bytesRead), { stream: true });
      const lines = this.#rest.split("\n");
      this.#rest = lines.pop() ?? "";
      for (const line of lines) this.#take(line);
    }
  }

  async close(): Promise<void> {
    await this.#handle?.close();
  }

  #take(text: string): void {
    const { success, data: line, error } = journalLineSchema.safeParse(JSON.parse(text));
    if (!success) throw new Error(`it was written by another version of Orrery: ${messageOf(error)}`);
    const { atMs, doing, said, warned, pods, ended, spec, status, failed } = line;
    const { progress } = this;
    progress.beganAtMs ??= atMs;
    const remark = warned ?? said;
    if (remark !== undefined) {
      progress.remarks = [{ atMs, text: remark, isWarning: warned !== undefined }, ...progress.remarks].slice(
        0,
        mostRemarks,
      );
    }
    progress.doing = doing ?? progress.doing;
    progress.pods = pods ?? progress.pods;
    if (ended !== undefined) progress.ended = [ended, ...progress.ended].slice(0, mostRemarks);
    progress.spec = spec ?? progress.spec;
    progress.failed = failed ?? progress.failed;
    if (status !== undefined) {
      progress.status = { ...status, faults: status.faults ?? progress.status?.faults ?? [] };
      this.seconds.add(progress.status);
    }
  }
}
