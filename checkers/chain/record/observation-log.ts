import { writeParquet } from "../../../workloads/core/write-parquet.ts";
import { type ChainTableName, type ColumnOf, chainTables } from "../tables.ts";

const rowsPerChunk = 8_192;

type Row<Name extends ChainTableName> = {
  readonly [One in ColumnOf<Name> as Exclude<One["name"], "worker">]: One["type"] extends "STRING"
    ? string | null
    : number;
};

/** Buffers the rows of one table in a driver. Numbers are stored outside the JavaScript heap. */
export class RowBuffer<Name extends ChainTableName> {
  readonly #columns: readonly ColumnOf<ChainTableName>[];
  readonly #worker: number;
  readonly #chunks: (Float64Array | (string | null)[])[][] = [];
  #length = 0;

  constructor(name: Name, worker: number) {
    this.#columns = chainTables[name].columns;
    this.#worker = worker;
  }

  get length(): number {
    return this.#length;
  }

  add(row: Row<Name>): void {
    const at = this.#length++ % rowsPerChunk;
    if (at === 0)
      this.#chunks.push(this.#columns.map(({ type }) => (type === "STRING" ? [] : new Float64Array(rowsPerChunk))));
    this.#chunks.at(-1)?.forEach((values, index) => {
      const name = this.#columns[index]?.name;
      values[at] = name === "worker" ? this.#worker : (row[name as keyof Row<Name>] as never);
    });
  }

  write(path: string): Promise<void> {
    const groups = this.#chunks.map((chunk, number) => (name: string) => {
      const index = this.#columns.findIndex((column) => column.name === name);
      const values = (chunk[index] ?? []).slice(0, this.#length - number * rowsPerChunk);
      if (Array.isArray(values)) return values;
      return this.#columns[index]?.type === "INT32"
        ? Int32Array.from(values)
        : BigInt64Array.from(values, (value) => BigInt(Math.round(value)));
    });
    return writeParquet(path, this.#columns, groups);
  }
}

export type ChainLog = { readonly [Name in ChainTableName]: RowBuffer<Name> };

export const newChainLog = (worker: number): ChainLog =>
  Object.fromEntries(
    Object.keys(chainTables).map((name) => [name, new RowBuffer(name as ChainTableName, worker)]),
  ) as ChainLog;
