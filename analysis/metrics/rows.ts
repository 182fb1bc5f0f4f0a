/**
 * A read-only list of rows, such as an array. The implementations in this file create each row on access, so millions
 * of rows need little memory.
 */
export interface Rows<Row> extends Iterable<Row> {
  readonly length: number;
  at(place: number): Row | undefined;
}

export function rowsOf<Row>(length: number, make: (place: number) => Row | undefined): Rows<Row> {
  return {
    length,
    at: (place) => (place < -length || place >= length ? undefined : make(place < 0 ? place + length : place)),
    *[Symbol.iterator]() {
      for (let place = 0; place < length; place += 1) yield make(place) as Row;
    },
  };
}

/** Returns the rows at the given indexes, in that order. */
export const picked = <Row>(rows: Rows<Row>, places: ArrayLike<number>): Rows<Row> =>
  rowsOf(places.length, (place) => rows.at(places[place] ?? 0));

/** Returns the rows in ascending order of a numeric key. The sort is stable. */
export function sortedBy<Row>(rows: Rows<Row>, numberOf: (row: Row) => number): Rows<Row> {
  const numbers = new Float64Array(rows.length);
  // Unlike a typed array, a plain array sorts faster if it is almost in order, as logs are.
  const places = new Array<number>(rows.length);
  for (let place = 0; place < rows.length; place += 1) {
    numbers[place] = numberOf(rows.at(place) as Row);
    places[place] = place;
  }
  places.sort((one, other) => (numbers[one] ?? 0) - (numbers[other] ?? 0));
  return picked(rows, new Uint32Array(places));
}

/** Returns the rows that were scheduled at or after `fromMs`. The rows must be ordered by scheduled time. */
export function dueFrom<Row extends { readonly intendedMs: number }>(rows: Rows<Row>, fromMs: number): Rows<Row> {
  let first = 0;
  let end = rows.length;
  while (first < end) {
    const middle = (first + end) >>> 1;
    if ((rows.at(middle)?.intendedMs ?? fromMs) < fromMs) first = middle + 1;
    else end = middle;
  }
  return rowsOf(rows.length - first, (place) => rows.at(first + place));
}
