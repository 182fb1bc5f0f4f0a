/** Returns the part of a message that suggests a name, or an empty string if there is none. */
export const suggestionText = (name: string | undefined): string =>
  name === undefined ? "" : ` (did you mean "${name}"?)`;

/** Returns the known name that is closest to a misspelled one, or undefined if none is close. */
export function closestName(written: string, names: Iterable<string>): string | undefined {
  const maxEdits = Math.min(3, Math.ceil(written.length / 4));
  const [closest] = [...names]
    .filter((name) => Math.abs(name.length - written.length) <= maxEdits)
    .map((name) => ({ name, edits: editDistance(written.toLowerCase(), name.toLowerCase()) }))
    .sort((one, other) => one.edits - other.edits);
  return closest !== undefined && closest.edits <= maxEdits ? closest.name : undefined;
}

/** Counts the insertions, deletions, substitutions and swaps of adjacent characters that turn one text into another. */
function editDistance(from: string, to: string): number {
  const table: number[][] = [];
  const at = (row: number, column: number): number =>
    row === 0 || column === 0 ? row + column : (table[row]?.[column] ?? Number.POSITIVE_INFINITY);
  for (let row = 1; row <= from.length; row += 1) {
    const cells: number[] = [];
    table[row] = cells;
    for (let column = 1; column <= to.length; column += 1) {
      const isSwap = row > 1 && column > 1 && from[row - 1] === to[column - 2] && from[row - 2] === to[column - 1];
      cells[column] = Math.min(
        at(row - 1, column) + 1,
        at(row, column - 1) + 1,
        at(row - 1, column - 1) + Number(from[row - 1] !== to[column - 1]),
        isSwap ? at(row - 2, column - 2) + 1 : Number.POSITIVE_INFINITY,
      );
    }
  }
  return at(from.length, to.length);
}
