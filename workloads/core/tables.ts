import type { DecodedArray } from "hyparquet";
import { fileWriter, ParquetWriter, schemaFromColumnData } from "hyparquet-writer";
import type { TableColumn } from "../../schema/systems/system.ts";

/** A table that only one system has; rows by the names of the columns. */
export interface Table {
  readonly columns: readonly TableColumn[];
  readonly rows: readonly Readonly<Record<string, unknown>>[];
}
export type Tables = Readonly<Record<string, Table>>;

export async function writeTable(file: string, { columns, rows }: Table): Promise<void> {
  await writeParquet(file, columns, [(name) => rows.map((row) => row[name] ?? null)]);
}

interface Column<Name> extends Pick<TableColumn, "nullable" | "type"> {
  readonly name: Name;
}

/** Writes a parquet file, one group of rows after the other. Each group gives the data of a column by its name. */
export async function writeParquet<Name extends string>(
  file: string,
  columns: readonly Column<Name>[],
  groups: Iterable<(column: Name) => DecodedArray>,
): Promise<void> {
  const dataOf = (group: (column: Name) => DecodedArray) =>
    columns.map(({ name, type, nullable }) => ({ name, type, nullable, data: group(name) }));
  const parquet = new ParquetWriter({
    writer: fileWriter(file),
    schema: schemaFromColumnData({ columnData: dataOf(() => []) }),
    createdBy: "orrery",
  });
  for (const group of groups) {
    const columnData = dataOf(group);
    await parquet.write({ columnData, rowGroupSize: Math.max(1, columnData[0]?.data.length ?? 0) });
    await new Promise(setImmediate); // lets a stop signal through between two groups
  }
  await parquet.finish();
}
