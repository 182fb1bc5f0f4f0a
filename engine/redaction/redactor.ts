import { minSecretLength, SecretFinder, toBinary } from "./secret-finder.ts";

/** The replacement has the length of what it replaces, so that offsets in a captured file stay valid. */
const filler = "5ec2e7";
const fillerOf = ({ length }: string): string => "".padEnd(length, filler);

/** Matches a value that can also be one of Orrery's own names: a word, a number, or the name of a pod. */
const ordinaryWord = /^([A-Z]?[a-z_-]+(-\d+)?|[A-Z]+|\d+)$/;
/** The fields whose values Orrery needs to read its records. */
const nameField =
  /^(schema|run|type|kind|name|namespace|node|pod|container|uid|file|item|state|status|phase|check|metric)$/;
/** The keys of this field are error codes, which come from members and connectors. */
const errorCodesField = "errors";

/** Replaces secret values in texts, files, records and errors. */
export class Redactor {
  readonly #values = new Set<string>();
  readonly #inTexts = new SecretFinder();
  readonly #inNames = new SecretFinder();
  readonly #ownWords = new Set<string>();
  /** The replacements in records, by length and by the replaced text. */
  readonly #pseudonyms = new Map<number, Map<string, string>>();

  /** @param images The names of secret images. Only a complete name counts, because public images share its start. */
  constructor(images: readonly string[] = []) {
    for (const image of images) this.#add(image, false);
  }

  add(values: readonly string[]): void {
    for (const value of values) this.#add(value, true);
  }

  /** Declares strings that Orrery itself writes. They are kept where they are a complete string of a record. */
  keep(words: Iterable<string>): void {
    for (const word of words) this.#ownWords.add(word);
  }

  text(text: string): string {
    return replaceInText(text, this.#inTexts, fillerOf);
  }

  /** Returns the same buffer if it has no secret. */
  bytes(content: Buffer): Buffer {
    const text = content.toString("latin1");
    const redacted = replaceSpans(text, this.#inTexts, fillerOf);
    return redacted === text ? content : Buffer.from(redacted, "latin1");
  }

  /**
   * Redacts plain data so that it can still be read and compared: its structure and Orrery's names stay intact, and
   * strings that differed still differ. Returns the same object if it has no secret.
   *
   * @param field The name of the field or column that has the data
   */
  record<Data>(data: Data, field = ""): Data {
    if (typeof data === "string") return this.#string(data, nameField.test(field)) as Data;
    if (Array.isArray(data)) {
      const items = data.map((item) => this.record(item, field));
      return items.every((item, index) => Object.is(item, data[index])) ? data : (items as Data);
    }
    if (typeof data !== "object" || data === null || Object.getPrototypeOf(data) !== Object.prototype) return data;
    let hasChanged = false;
    const entries = Object.entries(data).map(([key, value]) => {
      const entry = [this.#string(key, field !== errorCodesField), this.record(value, key)];
      hasChanged ||= entry[0] !== key || !Object.is(entry[1], value);
      return entry;
    });
    return hasChanged ? Object.fromEntries(entries) : data;
  }

  /** Redacts an error and its causes in place, because callers depend on its class and its identity. */
  error(error: unknown, visited = new Set<unknown>()): unknown {
    if (Array.isArray(error)) return error.map((one) => this.error(one, visited));
    if (typeof error === "string") return this.text(error);
    if (!(error instanceof Error) || visited.has(error)) return error;
    visited.add(error);
    for (const field of Object.getOwnPropertyNames(error).filter((one) => !nameField.test(one))) {
      const value = Reflect.get(error, field);
      Reflect.set(error, field, field === "problems" ? this.record(value) : this.error(value, visited));
    }
    return error;
  }

  #add(value: string, findsParts: boolean): void {
    if (value.length < minSecretLength || this.#values.has(value)) return;
    this.#values.add(value);
    this.#inTexts.add(value, findsParts);
    if (!ordinaryWord.test(value)) this.#inNames.add(value, findsParts);
  }

  #string(text: string, isName: boolean): string {
    if (this.#ownWords.has(text)) return text;
    return replaceInText(text, isName ? this.#inNames : this.#inTexts, (found) => this.#pseudonymOf(found));
  }

  /** Returns the filler, with a number at its end if another text of this length already has the plain filler. */
  #pseudonymOf(found: string): string {
    const known = this.#pseudonyms.get(found.length) ?? new Map<string, string>();
    this.#pseudonyms.set(found.length, known);
    const key = /^[0-9a-f]+$/i.test(found) ? found.toLowerCase() : found;
    const suffix = known.size === 0 ? "" : `f${known.size}`;
    const pseudonym = known.get(key) ?? fillerOf(found).slice(0, found.length - suffix.length) + suffix;
    known.set(key, pseudonym);
    return pseudonym;
  }
}

function replaceInText(text: string, finder: SecretFinder, replace: (found: string) => string): string {
  if (Buffer.byteLength(text) === text.length) return replaceSpans(text, finder, replace);
  const binary = toBinary(text);
  const redacted = replaceSpans(binary, finder, replace);
  return redacted === binary ? text : Buffer.from(redacted, "latin1").toString();
}

function replaceSpans(binary: string, finder: SecretFinder, replace: (found: string) => string): string {
  let result = "";
  let offset = 0;
  for (const { start, end } of finder.find(binary)) {
    result += binary.slice(offset, start) + replace(binary.slice(start, end));
    offset = end;
  }
  return result + binary.slice(offset);
}
