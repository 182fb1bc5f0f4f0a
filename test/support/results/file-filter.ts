import type { FileFilter } from "../../../engine/redaction/run-folder.ts";

/** A filter that stores the files of a run as they are. */
export const unfiltered: FileFilter = { file: async (_path, content) => content, complete: async () => {} };
