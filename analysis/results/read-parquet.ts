import { readFile } from "node:fs/promises";
import { parquetMetadata } from "hyparquet";
import { readColumn } from "./parquet-pages.ts";

/** The expected name, type and nullability of a Parquet column. */
interface ColumnSpec {
  readonly name: string;
  readonly type: string;
  readonly nullable: boolean;
}

/** An integer column in the narrowest type that fits, because a run may have tens of millions of rows. */
export type IntegerColumn = Int8Array | Int16Array | Int32Array;

/** The columns of a Parquet file, by name. */
interface Table<Of extends ColumnSpec> {
  readonly rows: number;
  /**
   * The values of each column, with NaN for null. String columns hold indexes into `texts`, with -1 for null. A column
   * that the file lacks is absent.
   */
  readonly data: { readonly [One in Of as One["name"]]: One["type"] extends "INT64" ? Float64Array : IntegerColumn };
  /** The distinct values of each string column. */
  readonly texts: { readonly [One in Of as One["type"] extends "STRING" ? One["name"] : never]: readonly string[] };
}

/**
 * Reads and validates the columns of a worker's Parquet file. Each column must be present, complete and of the expected
 * type, and may contain nulls only if it is nullable. All rows must belong to this worker.
 *
 * @param added The columns that older files may lack.
 * @throws Error describing the problem, which the caller reports as a reason why the run is invalid.
 */
export async function readTable<const Of extends ColumnSpec>(
  file: string,
  all: readonly Of[],
  worker: number,
  added: readonly Of["name"][] = [],
): Promise<Table<Of>> {
  const { buffer, byteOffset, length } = await readFile(file);
  const bytes = length === buffer.byteLength ? buffer : buffer.slice(byteOffset, byteOffset + length);
  const metadata = parquetMetadata(bytes);
  const rows = Number(metadata.num_rows);
  // Check the row count before allocating memory for it.
  if (rows > length) throw new Error(`it declares ${rows} rows in ${length} bytes`);
  const present = all.filter((column) => {
    const found = metadata.schema.find(({ name }) => name === column.name);
    if (found === undefined && added.includes(column.name)) return false;
    if (found === undefined) throw new Error(`column ${column.name} is missing`);
    const isText = found.converted_type === "UTF8" || found.logical_type?.type === "STRING";
    const type = found.type === "BYTE_ARRAY" && isText ? "STRING" : found.type;
    if (type !== column.type) throw new Error(`column ${column.name} is ${type ?? "a group"}, not ${column.type}`);
    return true;
  });
  const data: Record<string, Float64Array | IntegerColumn> = {};
  const texts: Record<string, readonly string[]> = {};
  for (const { name, type, nullable } of present) {
    const values = type === "INT64" ? new Float64Array(rows) : new Int32Array(rows);
    const column = readColumn(bytes, metadata, name, values);
    const { filled, firstNull } = column;
    if (filled !== rows) throw new Error(`column ${name} holds ${filled} values, the file declares ${rows} rows`);
    if (firstNull !== undefined && !nullable) throw new Error(`row ${firstNull} has no ${name}`);
    texts[name] = column.texts;
    data[name] = values instanceof Int32Array ? toNarrowestArray(values) : values;
  }
  const otherWorker = data.worker?.find((value) => value !== worker);
  if (otherWorker !== undefined) throw new Error(`it holds rows of worker ${otherWorker}`);
  return { rows, data, texts } as unknown as Table<Of>;
}

function toNarrowestArray(values: Int32Array): IntegerColumn {
  let maxMagnitude = 0;
  for (let row = 0; row < values.length; row += 1) {
    const value = values[row] ?? 0;
    maxMagnitude = Math.max(maxMagnitude, value, ~value);
  }
  return maxMagnitude < 2 ** 7 ? new Int8Array(values) : maxMagnitude < 2 ** 15 ? new Int16Array(values) : values;
}
