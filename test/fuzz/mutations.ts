import { uniformRandom } from "../support/random.ts";

/** Values that often break parsers: inherited property names, extreme numbers, YAML syntax and very long strings. */
const edgeCases = [
  ..."__proto__ constructor toString hasOwnProperty null ~ true -1 0 1e999 -0 .nan .inf".split(" "),
  ..."9007199254740993 0x7fffffff 1e-400 00 01234 '' \"\" {} [] [[]]".split(" "),
  ...["{a: {a: {}}}", "!!binary x", "!!set {a}", "!file x", "&a", "*a", "<<: *a", "? a", "- ", ": ", "#", "|", ">-"],
  ...["---\n", "...\n", "%YAML 1.1\n", "\t", "\u0000", "\ufeff", "\u2028", "\ud800", "💥", "é".normalize("NFD")],
  ...["999999999h", "1Ei", "-5s", "..", "/", "%2e%2e", "a".repeat(5_000), "(a+)+$", "{{", "$(x)", "'; DROP", "<b>"],
  ...["\\", "\r", "[".repeat(200), "{a: ".repeat(200)],
];

const numbers = ["0", "-1", "0.5", "1e21", "1e308", "4294967296", "9007199254740993", "18446744073709551616"];

/**
 * Returns one of the examples with a few mutations. The same seed produces the same result. Parts are deleted,
 * duplicated, moved, copied from another example or replaced with edge-case values.
 */
export function malformed(examples: readonly string[], seed: number): string {
  const random = uniformRandom(seed);
  const randomBelow = (limit: number): number => Math.floor(random() * limit);
  const pick = <Item>(items: readonly Item[]): Item => items[randomBelow(items.length)] as Item;
  let text = pick(examples);
  for (let changes = 1 + randomBelow(4); changes > 0; changes -= 1) {
    const [start, length] = randomSpan(text, randomBelow);
    const before = text.slice(0, start);
    const part = text.slice(start, start + length);
    const after = text.slice(start + length);
    const other = pick(examples);
    text = pick([
      () => before + after,
      () => before + part + part + after,
      () => before + pick(edgeCases) + after,
      () => before + pick(edgeCases) + part + after,
      () => before + String.fromCharCode(randomBelow(256)) + after,
      () => before + other.slice(...randomRange(other, randomBelow)) + after,
      () => after + part + before,
      () => text.slice(0, start),
      () => before + `${part}${after}`.replace(/\d+(\.\d+)?/, pick(numbers)),
    ])();
  }
  return text;
}

/** Returns the start and length of a random span of the text, usually a word or a line. */
function randomSpan(text: string, randomBelow: (limit: number) => number): [number, number] {
  const at = randomBelow(text.length + 1);
  const kind = randomBelow(4);
  const end = text.indexOf("\n", at);
  if (kind === 0) return [at, randomBelow(20)];
  if (kind === 1) return [at, end < 0 ? 1 : end + 1 - at];
  const pattern = kind === 2 ? /[\w.-]+/g : /[^\s{}[\],:"]+/g;
  pattern.lastIndex = at;
  const found = pattern.exec(text);
  return found === null ? [at, 1] : [found.index, found[0].length];
}

function randomRange(text: string, randomBelow: (limit: number) => number): [number, number] {
  const [start, length] = randomSpan(text, randomBelow);
  return [start, start + length];
}
