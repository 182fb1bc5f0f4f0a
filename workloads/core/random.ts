/** A seeded random number generator. The same seed gives the same sequence on every machine. */
export interface Random {
  /** Returns a uniform number in [0, 1) with 53 bits of precision. */
  next(): number;
  /** Returns a uniform integer in [0, limit). */
  below(limit: number): number;
}

/**
 * Mixes a number into a 32-bit state with the MurmurHash3 finalizer, so that every input bit affects every output bit.
 */
function mix(state: number, value: number): number {
  let hash = Math.imul(state ^ value, 0x9e3779b1);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}

/**
 * Creates an sfc32 generator (Chris Doty-Humphrey, PractRand). It has 128 bits of state, including a counter that keeps
 * its period above 2^32.
 *
 * @param seeds Integers. Their order matters, and bits beyond the first 32 are used too.
 */
export function seededRandom(...seeds: readonly number[]): Random {
  let state = 0x243f6a88;
  for (const seed of seeds) {
    state = mix(mix(state, seed >>> 0), Math.floor(seed / 2 ** 32) >>> 0);
  }
  let a = mix(state, 1);
  let b = mix(state, 2);
  let c = mix(state, 3);
  let counter = 1;
  const draw = (): number => {
    const sum = (a + b + counter) | 0;
    counter = (counter + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (((c << 21) | (c >>> 11)) + sum) | 0;
    return sum >>> 0;
  };
  for (let round = 0; round < 12; round += 1) {
    draw();
  }
  const next = (): number => ((draw() >>> 5) * 2 ** 26 + (draw() >>> 6)) / 2 ** 53;
  return { next, below: (limit) => Math.floor(next() * limit) };
}

/** Returns a copy of the items in random order. Any prefix is a random sample. */
export function shuffled<Item>(items: readonly Item[], random: Pick<Random, "below">): Item[] {
  const left = [...items];
  return items.flatMap(() => left.splice(random.below(left.length), 1));
}

/** Returns the 32-bit FNV-1a hash of a string. */
export function hashText(text: string): number {
  let hash = 0x811c9dc5;
  for (const byte of Buffer.from(text)) {
    hash = Math.imul(hash ^ byte, 0x01000193);
  }
  return hash >>> 0;
}
