import { writeFileSync } from "node:fs";
import { parquetWriteBuffer } from "hyparquet-writer";
import type { replicationColumns } from "../../../checkers/replication/columns.ts";
import type { eventColumns } from "../../../schema/results/run-files.ts";

type Column = (typeof eventColumns | typeof replicationColumns)[number];
type Row = Readonly<Record<string, unknown>>;

/** Encodes rows as a Parquet file, with the library that drivers use. */
export function parquetOf(columns: readonly Column[], rows: readonly Row[]): Uint8Array {
  const dataOf = (name: string) => rows.map((row) => row[name]);
  const columnData = columns.map(({ name, type, nullable }) => ({ name, type, nullable, data: dataOf(name) }));
  return new Uint8Array(parquetWriteBuffer({ columnData }));
}

/** Writes rows to a Parquet file. */
export function writeRows(filename: string, columns: readonly Column[], rows: readonly Row[]): void {
  writeFileSync(filename, parquetOf(columns, rows));
}
