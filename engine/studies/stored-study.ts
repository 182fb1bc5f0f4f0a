import { isDeepStrictEqual } from "node:util";
import pLimit from "p-limit";
import { studyFolder, writeStudy } from "../../analysis/study/folders.ts";
import type { StudyRecord } from "../../schema/study/record.ts";

/** A study's record and its file. Slots change it at any time, so writes happen one at a time and cover all changes so far. */
export class StoredStudy {
  readonly folder: string;
  #record: StudyRecord;
  #written: StudyRecord | undefined;
  readonly #inOrder = pLimit(1);

  constructor(results: string, record: StudyRecord) {
    this.folder = studyFolder(results, record);
    this.#record = record;
  }

  get record(): StudyRecord {
    return this.#record;
  }

  /** Resolves when the file contains the changes. */
  async update(changes: Partial<StudyRecord>): Promise<void> {
    this.#record = { ...this.#record, ...changes };
    await this.#inOrder(async () => {
      const record = this.#record;
      if (!isDeepStrictEqual(record, this.#written)) await writeStudy(this.folder, record);
      this.#written = record;
    });
  }
}
