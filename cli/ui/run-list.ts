import { readFile, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { z } from "zod";
import { type KeyFigure, keyFigures } from "../../analysis/report/headline.ts";
import { failureNamesOf } from "../../analysis/report/requirements.ts";
import {
  experimentNames,
  foldersIn,
  runFolders,
  studiesFolder,
  uncollectedRuns,
} from "../../analysis/results/run-folders.ts";
import { readStudy } from "../../analysis/study/folders.ts";
import { type StudyOutcome, studyHeadline, studyOutcome } from "../../analysis/study/outcome.ts";
import { journalPath } from "../../engine/run/journal/journal.ts";
import { messageOf } from "../../schema/errors.ts";
import { type Summary, summarySchema } from "../../schema/results/summary.ts";
import { journalLiveness } from "./follow-journal.ts";

/** A run in the results folder. */
export interface StoredRun {
  readonly run: string;
  /** Undefined if the run has no readable summary. */
  readonly found: RunFigures | undefined;
}

interface RunFigures extends Pick<Summary, "verdict" | "started" | "target"> {
  /** The properties, objectives or validity checks that kept the run from passing. */
  readonly why: string;
  readonly figures: readonly KeyFigure[];
}

export interface StoredStudy {
  readonly study: string;
  readonly id: string;
  readonly outcome: StudyOutcome;
  readonly lead: string;
}

export interface ListedExperiment {
  readonly experiment: string;
  /** Newest first. */
  readonly runs: readonly StoredRun[];
  readonly studies: readonly StoredStudy[];
  /** The runs that are in progress or whose command was killed. */
  readonly uncollected: readonly { readonly run: string; readonly isAlive: boolean }[];
}

/** The summary fields that the run list needs. Parsing all fields takes several times as long. */
const listedSummarySchema = summarySchema
  .pick({
    verdict: true,
    started: true,
    target: true,
    valid: true,
    metrics: true,
    operations: true,
    objectives: true,
    properties: true,
    reasons: true,
  })
  .extend({ faults: z.array(z.object({ leaderBefore: z.string().nullable(), leaderAfter: z.string().nullable() })) })
  .strip();

/** Lists the contents of a results folder. A file is read again only after it has changed. */
export class RunList {
  readonly #results: string;
  readonly #warn: (text: string) => void;
  readonly #read = new Map<string, { readonly stamp: string; readonly content: unknown }>();

  /** @param warn Called for each file that cannot be read */
  constructor(results: string, warn: (text: string) => void) {
    this.#results = results;
    this.#warn = warn;
  }

  async experiments(): Promise<ListedExperiment[]> {
    const names = await experimentNames(this.#results);
    const all = await Promise.all(names.map((name) => this.#experiment(name)));
    return all.filter(({ runs, studies, uncollected }) => runs.length + studies.length + uncollected.length > 0);
  }

  async #experiment(experiment: string): Promise<ListedExperiment> {
    const [folders, studies, uncollected] = await Promise.all([
      runFolders(this.#results, experiment),
      this.#studies(experiment),
      uncollectedRuns(this.#results, experiment),
    ]);
    return {
      experiment,
      studies,
      runs: (await Promise.all(folders.map((folder) => this.#run(folder)))).reverse(),
      uncollected: await Promise.all(
        uncollected.map(async (run) => {
          return { run, isAlive: (await journalLiveness(journalPath(this.#results, experiment, run))) === "alive" };
        }),
      ),
    };
  }

  async #run(folder: string): Promise<StoredRun> {
    const found = await this.#readCached(join(folder, "summary.json"), async (file) =>
      figuresOf(JSON.parse(await readFile(file, "utf8"))),
    );
    return { run: basename(folder), found };
  }

  async #studies(experiment: string): Promise<StoredStudy[]> {
    const root = join(this.#results, experiment, studiesFolder);
    const found = (await foldersIn(root)).map(async (study) =>
      (await foldersIn(join(root, study))).map((id) =>
        this.#readCached(join(root, study, id, "study.json"), async (): Promise<StoredStudy> => {
          const record = await readStudy(join(root, study, id));
          return { study, id, outcome: studyOutcome(record), lead: studyHeadline(record) };
        }),
      ),
    );
    const all = await Promise.all((await Promise.all(found)).flat());
    return all.filter((one) => one !== undefined).reverse();
  }

  /**
   * Reads a file, using the cached content if the file is unchanged. Returns undefined if the file is missing or
   * unreadable.
   */
  async #readCached<Content>(file: string, read: (file: string) => Promise<Content>): Promise<Content | undefined> {
    const found = await stat(file).catch(() => undefined);
    if (found === undefined) return undefined;
    const stamp = `${found.mtimeMs} ${found.size}`;
    const known = this.#read.get(file);
    if (known?.stamp === stamp) return known.content as Content;
    const content = await read(file).catch((error: unknown) => {
      this.#warn(`${file} cannot be read: ${messageOf(error)}`);
      return undefined;
    });
    this.#read.set(file, { stamp, content });
    return content;
  }
}

function figuresOf(summary: unknown): RunFigures {
  const parsed = listedSummarySchema.parse(summary);
  const { verdict, started, target } = parsed;
  return { verdict, started, target, why: failureNamesOf(parsed).join(", "), figures: keyFigures(parsed) };
}
