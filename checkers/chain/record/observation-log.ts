import { writeParquet } from "../../../workloads/core/write-parquet.ts";
import type { ChainTable } from "../read-observations.ts";
import { type ChainTableName, type ColumnOf, chainTables } from "../tables.ts";

const rowsPerGroup = 8_192;
const initialRows = 256;

type Row<Name extends ChainTableName> = {
  readonly [One in ColumnOf<Name> as Exclude<One["name"], "worker">]: One["type"] extends "STRING"
    ? string | null
    : number;
};

interface BufferedColumn {
  readonly name: string;
  readonly type: string;
  /** The numbers, or the indexes into `texts`. */
  values: Float64Array;
  readonly texts: string[];
  readonly indexes: Map<string, number>;
}

/** Buffers the rows of one table in a driver. Numbers are stored outside the JavaScript heap. */
export class RowBuffer<Name extends ChainTableName> {
  readonly #name: ChainTableName;
  readonly #columns: readonly BufferedColumn[];
  readonly #worker: number;
  #length = 0;

  constructor(table: Name, worker: number) {
    this.#name = table;
    this.#columns = chainTables[table].columns.map(({ name, type }) => ({
      name,
      type,
      values: new Float64Array(initialRows),
      texts: [],
      indexes: new Map(),
    }));
    this.#worker = worker;
  }

  get length(): number {
    return this.#length;
  }

  /** The rows so far, in the form in which the analysis reads them. The columns may be longer than `rows`. */
  get table(): ChainTable<Name> {
    const byName = (field: "values" | "texts") =>
      Object.fromEntries(this.#columns.map((one) => [one.name, one[field]]));
    return { rows: this.#length, data: byName("values"), texts: byName("texts") } as unknown as ChainTable<Name>;
  }

  add(row: Row<Name>): void {
    for (const column of this.#columns) {
      if (column.values.length === this.#length) {
        const larger = new Float64Array(2 * this.#length);
        larger.set(column.values);
        column.values = larger;
      }
      const value =
        column.name === "worker" ? this.#worker : (row[column.name as keyof Row<Name>] as string | number | null);
      column.values[this.#length] = typeof value === "string" ? indexOf(column, value) : Math.round(value ?? -1);
    }
    this.#length += 1;
  }

  write(path: string): Promise<void> {
    const groups = Array.from({ length: Math.ceil(this.#length / rowsPerGroup) }, (_, group) => (name: string) => {
      const { type, values, texts } = this.#columns.find((column) => column.name === name) as BufferedColumn;
      const own = values.subarray(group * rowsPerGroup, Math.min(this.#length, (group + 1) * rowsPerGroup));
      if (type === "STRING") return Array.from(own, (index) => texts[index] ?? null);
      return type === "INT32" ? Int32Array.from(own) : BigInt64Array.from(own, (value) => BigInt(value));
    });
    return writeParquet<string>(path, chainTables[this.#name].columns, groups);
  }
}

function indexOf({ name, texts, indexes }: BufferedColumn, text: string): number {
  const index = indexes.get(text) ?? texts.push(text) - 1;
  // The IDs of transactions hardly ever repeat, so an index of them would only cost memory.
  if (name !== "id") indexes.set(text, index);
  return index;
}

export type ChainLog = { readonly [Name in ChainTableName]: RowBuffer<Name> };

export const newChainLog = (worker: number): ChainLog =>
  Object.fromEntries(
    Object.keys(chainTables).map((name) => [name, new RowBuffer(name as ChainTableName, worker)]),
  ) as ChainLog;
