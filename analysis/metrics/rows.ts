/**
 * A read-only list of rows, such as an array. The implementations in this file create each row on access, so millions
 * of rows need little memory.
 */
export interface Rows<Row> extends Iterable<Row> {
  readonly length: number;
  at(index: number): Row | undefined;
}

export function lazyRows<Row>(length: number, make: (index: number) => Row | undefined): Rows<Row> {
  return {
    length,
    at: (index) => (index < -length || index >= length ? undefined : make(index < 0 ? index + length : index)),
    *[Symbol.iterator]() {
      for (let index = 0; index < length; index += 1) yield make(index) as Row;
    },
  };
}

/** Returns the rows at the given indexes, in that order. */
export const pickRows = <Row>(rows: Rows<Row>, indexes: ArrayLike<number>): Rows<Row> =>
  lazyRows(indexes.length, (index) => rows.at(indexes[index] ?? 0));

/** Returns the rows in ascending order of a numeric key. The sort is stable. */
export function sortRowsBy<Row>(rows: Rows<Row>, numberOf: (row: Row) => number): Rows<Row> {
  const numbers = new Float64Array(rows.length);
  // Unlike a typed array, a plain array sorts faster if it is almost in order, as logs are.
  const indexes = new Array<number>(rows.length);
  for (let index = 0; index < rows.length; index += 1) {
    numbers[index] = numberOf(rows.at(index) as Row);
    indexes[index] = index;
  }
  indexes.sort((one, other) => (numbers[one] ?? 0) - (numbers[other] ?? 0));
  return pickRows(rows, new Uint32Array(indexes));
}

/** Returns the rows that were scheduled at or after `fromMs`. The rows must be ordered by scheduled time. */
export function rowsScheduledFrom<Row extends { readonly intendedMs: number }>(
  rows: Rows<Row>,
  fromMs: number,
): Rows<Row> {
  let first = 0;
  let end = rows.length;
  while (first < end) {
    const middle = (first + end) >>> 1;
    if ((rows.at(middle)?.intendedMs ?? fromMs) < fromMs) first = middle + 1;
    else end = middle;
  }
  return lazyRows(rows.length - first, (index) => rows.at(first + index));
}
