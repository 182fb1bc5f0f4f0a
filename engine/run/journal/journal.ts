import { createWriteStream } from "node:fs";
import { join } from "node:path";
import { uncollectedSuffix } from "../../../analysis/results/run-folders.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import { type JournalLine, journalVersion } from "../../../schema/results/journal.ts";
import type { RunStatus } from "../../../schema/run/conductor-api.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import type { ProgressEvent, Reporter } from "../../events.ts";
import { createReporter } from "../../events.ts";
import type { Redaction } from "../../redaction/redacted-session.ts";
import { resultsName } from "../../studies/slots/slot-names.ts";
import { markUncollected } from "./uncollected.ts";

/** The maximum interval between journal writes, so that readers can detect that the command is still alive. */
const heartbeatMs = 5_000;

/** Returns the path of the journal of a run in progress. */
export const journalPath = (results: string, experiment: string, run: string): string =>
  join(results, experiment, `${run}${uncollectedSuffix}`, "journal.jsonl");

type JournalEntry = Omit<JournalLine, "schema" | "atMs">;

/** Records the progress of a run in a file that `orrery ui` reads. The run does not depend on the journal. */
export interface RunJournal {
  note(entry: JournalEntry): void;
  /** A reporter that also records every message in the journal. */
  readonly reporter: Reporter;
  close(): void;
}

/**
 * Marks a run as started, so that it can be collected even if the command is killed, and opens its journal.
 *
 * @throws EnvironmentError if the marker file cannot be written
 */
export async function openJournal(
  results: string,
  loaded: LoadedExperiment,
  run: string,
  reporter: Reporter,
): Promise<RunJournal> {
  await markUncollected(results, loaded, run);
  const file = createWriteStream(journalPath(results, resultsName(loaded), run), { flags: "a" });
  file.on("error", ({ message }) => reporter.warn(`\`orrery ui\` cannot show the progress of run ${run}: ${message}`));
  const write = (entry: object) => {
    if (file.writable) file.write(`${JSON.stringify({ atMs: Date.now(), ...entry })}\n`);
  };
  write({ schema: journalVersion });
  const heartbeat = setInterval(write, heartbeatMs, {}).unref();
  return {
    note: write,
    reporter: createReporter((event) => {
      const entry = entryOf(event);
      if (entry !== undefined) write(entry);
      reporter.emit(event);
    }),
    close() {
      clearInterval(heartbeat);
      file.end();
    },
  };
}

/** Returns a journal that records and reports only redacted texts. */
export const redactedJournal = (journal: RunJournal, redaction: Redaction): RunJournal => ({
  ...journal,
  note: (entry) => redaction.forward(entry, journal.note, entry.ended === undefined && entry.failed === undefined),
  reporter: redaction.reporter(journal.reporter),
});

function entryOf(event: ProgressEvent): JournalEntry | undefined {
  switch (event.type) {
    case "message":
      return { said: event.text };
    case "warning":
      return { warned: event.text };
    case "activity":
    case "pods":
      return { doing: event.text };
    case "task-started":
      return { doing: event.task };
    case "task-done":
      return { said: `${event.task}: done${event.detail === undefined ? "" : ` (${event.detail})`}` };
    case "task-failed":
      return { warned: `${event.task}: ${event.reason}` };
    default:
      return undefined;
  }
}

/**
 * Wraps a conductor client so that its responses are recorded in the journal. The fault list is recorded only when it
 * changes.
 */
export function journaledConductor(
  conductor: { status(): Promise<RunStatus | undefined>; spec(): Promise<RunSpec> },
  { note }: Pick<RunJournal, "note">,
): typeof conductor {
  let known = "";
  let notedAtMs = 0;
  return {
    async status() {
      const status = await conductor.status();
      if (status !== undefined && (status.nowMs - notedAtMs >= 900 || status.state === "complete")) {
        notedAtMs = status.nowMs;
        const { faults, ...rest } = status;
        const text = JSON.stringify(faults);
        note({ status: text === known ? rest : status });
        known = text;
      }
      return status;
    },
    async spec() {
      const spec = await conductor.spec();
      note({ spec });
      return spec;
    },
  };
}
