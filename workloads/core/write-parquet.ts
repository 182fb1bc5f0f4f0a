import type { DecodedArray } from "hyparquet";
import { fileWriter, ParquetWriter, schemaFromColumnData } from "hyparquet-writer";
import type { TableColumn } from "../../schema/systems/system.ts";

/** A system-specific result table. Each row maps column names to values. */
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

/** Writes a Parquet file one row group at a time. Each group is a function that returns a column's data by name. */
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
    await new Promise(setImmediate); // Yield, so that a stop signal can be handled between row groups.
  }
  await parquet.finish();
}
