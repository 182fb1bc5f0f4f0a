import { parquetWriteFile } from "hyparquet-writer";
import type { replicationColumns } from "../../../checkers/replication/columns.ts";
import type { eventColumns } from "../../../schema/results/run-files.ts";

type Column = (typeof eventColumns | typeof replicationColumns)[number];
type Row = Readonly<Record<string, unknown>>;

/** Writes a parquet file with the library that drivers use. */
export function writeRows(filename: string, columns: readonly Column[], rows: readonly Row[]): void {
  const dataOf = (name: string) => rows.map((row) => row[name]);
  parquetWriteFile({
    filename,
    columnData: columns.map(({ name, type, nullable }) => ({ name, type, nullable, data: dataOf(name) })),
  });
}
