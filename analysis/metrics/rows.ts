/** A list of rows. An array is one; the lists made here create a row when it is asked for, so that millions take little memory. */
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

/** The rows at these places, in this order. */
export const picked = <Row>(rows: Rows<Row>, places: ArrayLike<number>): Rows<Row> =>
  rowsOf(places.length, (place) => rows.at(places[place] ?? 0));

/** Rows in rising order of a number; equal ones keep their order. */
export function sortedBy<Row>(rows: Rows<Row>, numberOf: (row: Row) => number): Rows<Row> {
  const numbers = new Float64Array(rows.length);
  const places = new Array<number>(rows.length); // only a plain array sorts faster when it is nearly in order, as logs are
  for (let place = 0; place < rows.length; place += 1) {
    numbers[place] = numberOf(rows.at(place) as Row);
    places[place] = place;
  }
  places.sort((one, other) => (numbers[one] ?? 0) - (numbers[other] ?? 0));
  return picked(rows, new Uint32Array(places));
}

/** Of rows in order of intended time, those that were due at an instant or later. */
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
