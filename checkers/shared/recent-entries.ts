/** A map with bounded memory. It keeps two generations of entries, and drops the older one when the newer one is full. */
export class RecentEntries<Key, Value> {
  readonly #generationSize: number;
  #older = new Map<Key, Value>();
  #newer = new Map<Key, Value>();

  constructor(generationSize: number) {
    this.#generationSize = generationSize;
  }

  get(key: Key): Value | undefined {
    return this.#newer.get(key) ?? this.#older.get(key);
  }

  set(key: Key, value: Value): void {
    this.#newer.set(key, value);
    if (this.#newer.size < this.#generationSize) return;
    this.#older = this.#newer;
    this.#newer = new Map();
  }
}
