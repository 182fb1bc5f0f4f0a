import { createReadStream } from "node:fs";
import { join } from "node:path";
import { type LogLine, logFile, logLineSchema } from "../../schema/logs/log-format.ts";

/** A period in Unix milliseconds that includes both ends. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

export const wholeRun: Period = { fromMs: -Infinity, toMs: Infinity };

/** Quotes are escaped inside a JSON string, so a member's text cannot match. */
const timeField = /"atMs":([\d.]+)[,}]/;

/**
 * Visits the log lines of a period in the order of the file, which is chronological only within each container. Lines
 * outside the period are not parsed.
 *
 * @returns the number of damaged records, which were skipped
 * @throws Error if the file is missing or unreadable
 */
export async function scanLines(folder: string, period: Period, visit: (line: LogLine) => void): Promise<number> {
  const isOutside = (atMs: number): boolean => atMs < period.fromMs || atMs > period.toMs;
  let damaged = 0;
  const read = (record: string): void => {
    if (record === "" || isOutside(Number(timeField.exec(record)?.[1]))) return;
    const line = parseRecord(record);
    if (line === undefined) damaged += 1;
    else if (!isOutside(line.atMs)) visit(line);
  };
  let rest = "";
  for await (const chunk of createReadStream(join(folder, logFile), { encoding: "utf8", highWaterMark: 2 ** 20 })) {
    const records = `${rest}${chunk}`.split("\n");
    rest = records.pop() ?? "";
    records.forEach(read);
  }
  read(rest);
  return damaged;
}

/** Returns undefined for a damaged record. */
function parseRecord(record: string): LogLine | undefined {
  try {
    return logLineSchema.parse(JSON.parse(record));
  } catch {
    return undefined;
  }
}
