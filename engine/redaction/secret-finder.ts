/**
 * Finds secret values in a text, also if they are encoded or cut off. All texts here are binary strings, which have one
 * character for each byte.
 */

/** A range of a text. `end` is exclusive. */
interface Span {
  readonly start: number;
  readonly end: number;
}

/** One spelling of a value. */
interface Form {
  readonly text: string;
  /** The length from which its start is recognized anywhere, and the length from which it is recognized before a cut. */
  readonly minPrefix: number;
  readonly minCutPrefix: number;
  /** If `text` is only the end of a value: the characters before it, any number of which may be present. */
  readonly before?: string;
}

/** A shorter value occurs by chance, and replacing it would show what it is. */
export const minSecretLength = 6;
const minPartBytes = 12;
/** A prefix with fewer different characters, such as a run of zeros, identifies no value. */
const minDistinctCharacters = 5;
/** Texts are cut off without an ellipsis only at this length or later. */
const minCutTextLength = 100;
/** An example of three levels is a percent-encoded URL in JSON that is quoted in JSON. */
const maxEscapeLevels = 3;
/** The `base64` command wraps its output at this column. */
const base64LineLength = 76;
/** Matches the start that a value shares with public texts: the scheme of a URL, or the first name in a JSON object. */
const commonStart = /^(\w+:\/\/|\{\s*"[^"]*":\s*"?)/;

export const toBinary = (text: string): string => Buffer.from(text).toString("latin1");

/** Makes characters equal that differ only in case, in the Base64 alphabet, or in the encoding of a space. */
const folded = Uint8Array.from({ length: 256 }, (_, code) => {
  const character = String.fromCharCode(code);
  if (/[-+ \t\r\n]/.test(character)) return " ".charCodeAt(0);
  if (character === "_") return "/".charCodeAt(0);
  return /[A-Z]/.test(character) ? character.toLowerCase().charCodeAt(0) : code;
});
const foldedAt = (text: string, index: number): number => folded[text.charCodeAt(index)] ?? 0;

/** Adds a character to the hash of the last {@link minSecretLength} characters. Older characters leave its 30 bits. */
const roll = (hash: number, code: number): number => ((hash << 5) + code) & (2 ** 30 - 1);
const slotBits = 20;
const slotOf = (hash: number): number => Math.imul(hash, 0x9e3779b1) >>> (32 - slotBits);

/** Searches a text in one pass, however many values there are. */
export class SecretFinder {
  /** The forms by the hash of their first characters. */
  readonly #forms = new Map<number, Form[]>();
  /** Marks the slots of those hashes, because a lookup in the map for each character would be slow. */
  readonly #slots = new Uint8Array(2 ** slotBits);

  /** @param findsParts False if only the complete value counts */
  add(value: string, findsParts: boolean): void {
    for (const form of [...formsOf(value, findsParts), ...(findsParts ? endingOf(value) : [])]) {
      let hash = 0;
      for (let index = 0; index < minSecretLength; index += 1) hash = roll(hash, foldedAt(form.text, index));
      const others = this.#forms.get(hash) ?? [];
      others.push(form);
      this.#forms.set(hash, others);
      this.#slots[slotOf(hash)] = 1;
    }
  }

  /** Returns the ranges that hold a value, in order and without overlaps. */
  find(text: string): Span[] {
    if (this.#forms.size === 0) return [];
    const merged: Span[] = [];
    for (const span of this.#findEscaped(text, maxEscapeLevels).sort((one, other) => one.start - other.start)) {
      const last = merged.at(-1);
      if (last === undefined || last.end <= span.start) merged.push(span);
      else merged[merged.length - 1] = { start: last.start, end: Math.max(last.end, span.end) };
    }
    return merged;
  }

  #findEscaped(text: string, levels: number): Span[] {
    const spans = this.#findLiteral(text);
    const decoded = levels === 0 ? text : decodeEscapes(text);
    if (decoded === text) return spans;
    const inner = this.#findEscaped(decoded, levels - 1);
    if (inner.length === 0) return spans;
    const offsets = escapedOffsets(text, decoded.length);
    return spans.concat(inner.map(({ start, end }) => ({ start: offsets[start] ?? 0, end: offsets[end] ?? 0 })));
  }

  #findLiteral(text: string): Span[] {
    const spans: Span[] = [];
    let hash = 0;
    for (let index = 0; index < text.length; index += 1) {
      hash = roll(hash, foldedAt(text, index));
      const start = index + 1 - minSecretLength;
      if (start < 0 || this.#slots[slotOf(hash)] === 0) continue;
      for (const form of this.#forms.get(hash) ?? []) {
        const end = start + commonLength(form.text, text, start);
        const required = isCutAt(text, end) ? form.minCutPrefix : form.minPrefix;
        if (end - start >= required)
          spans.push({ start: start - commonEndLength(form.before ?? "", text, start), end });
      }
    }
    return spans;
  }
}

function commonLength(form: string, text: string, start: number): number {
  const limit = Math.min(form.length, text.length - start);
  let length = 0;
  while (length < limit && foldedAt(form, length) === foldedAt(text, start + length)) length += 1;
  return length;
}

function commonEndLength(form: string, text: string, end: number): number {
  const limit = Math.min(form.length, end);
  let length = 0;
  while (length < limit && foldedAt(form, form.length - 1 - length) === foldedAt(text, end - 1 - length)) length += 1;
  return length;
}

const ellipses = [toBinary("…"), "..."];
const isCutAt = (text: string, index: number): boolean =>
  index === text.length ? index >= minCutTextLength : ellipses.some((ellipsis) => text.startsWith(ellipsis, index));

/** Returns a value as it is, in hex and in Base64. For a key in hex, it also returns the key's bytes and their Base64. */
function formsOf(value: string, findsParts: boolean): Form[] {
  const skippedBytes = findsParts ? (commonStart.exec(value)?.[0].length ?? 0) : Number.POSITIVE_INFINITY;
  const form = (text: string, charactersPerByte: number): Form => {
    const lengthOf = (bytes: number) => distinctivePrefixLength(text, (skippedBytes + bytes) * charactersPerByte);
    return { text, minPrefix: lengthOf(minPartBytes), minCutPrefix: lengthOf(minSecretLength) };
  };
  const bytes = Buffer.from(value);
  const contents = /^([0-9a-f]{2}){16,}$/i.test(value) ? [bytes, Buffer.from(value, "hex")] : [bytes];
  // A value can contain what looks like an escape sequence, which is then decoded together with the text around it.
  const spellings = new Set(contents.map((content) => content.toString("latin1")));
  for (const spelling of spellings) spellings.add(decodeEscapes(spelling));
  return [
    ...[...spellings].map((text) => form(text, 1)),
    form(bytes.toString("hex"), 2),
    ...contents.flatMap(base64Spellings).map((text) => form(text, 4 / 3)),
  ].filter(({ text }) => text.length >= minSecretLength);
}

/** Returns the form that finds a value whose start was cut off. The second half of an Ed25519 key pair is public. */
function endingOf(value: string): Form[] {
  const binary = toBinary(value);
  const text = binary.slice(-minPartBytes);
  if (text === binary || new Set(text).size < minDistinctCharacters || /^[0-9a-f]{128}$/i.test(value)) return [];
  return [{ text, minPrefix: text.length, minCutPrefix: text.length, before: binary.slice(0, -text.length) }];
}

function distinctivePrefixLength(text: string, minLength: number): number {
  const seen = new Set<string>();
  let length = 0;
  while (length < text.length && (length < minLength || seen.size < minDistinctCharacters)) {
    seen.add(text.charAt(length));
    length += 1;
  }
  return length;
}

/** Returns the Base64 characters that depend only on the content, for each of its three possible offsets in a longer text. */
function base64Spellings(content: Buffer): string[] {
  const [aligned = "", ...shifted] = [0, 1, 2].map((offset) =>
    Buffer.concat([Buffer.alloc(offset), content])
      .toString("base64")
      .slice(Math.ceil((offset * 4) / 3), Math.floor(((offset + content.length) * 4) / 3)),
  );
  const laterLines = aligned.slice(base64LineLength).match(new RegExp(`.{1,${base64LineLength}}`, "g")) ?? [];
  return [aligned, ...shifted, ...laterLines];
}

/** Matches the escape sequences of URLs, JSON, string literals and HTML. */
const escapeSequence =
  /%[\da-f]{2}|\\ud[89ab][\da-f]{2}\\ud[c-f][\da-f]{2}|\\u[\da-f]{4}|\\x[\da-f]{2}|\\["'\\/nrt]|&(?:amp|lt|gt|quot|apos|#\d{2,3}|#x[\da-f]{2});/gi;
const namedCharacters: Readonly<Record<string, string>> = {
  "\\n": "\n",
  "\\r": "\r",
  "\\t": "\t",
  "&amp;": "&",
  "&lt;": "<",
  "&gt;": ">",
  "&quot;": '"',
  "&apos;": "'",
};

const decodeEscapes = (text: string): string => text.replace(escapeSequence, decodeEscape);

function decodeEscape(sequence: string): string {
  const lower = sequence.toLowerCase();
  if (lower.startsWith("\\u")) return toBinary(JSON.parse(`"${lower}"`));
  const hex = /^(?:%|\\x|&#x)(\w\w)/.exec(lower)?.[1];
  if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16));
  if (lower.startsWith("&#")) return toBinary(String.fromCharCode(Number(lower.slice(2, -1))));
  return namedCharacters[lower] ?? sequence.slice(1);
}

/** Returns the offset in an escaped text for each offset in its decoded text, including the end. */
function escapedOffsets(text: string, decodedLength: number): Int32Array {
  const offsets = new Int32Array(decodedLength + 1);
  let filled = 0;
  let offset = 0;
  for (const { 0: sequence, index } of text.matchAll(escapeSequence)) {
    while (offset < index) offsets[filled++] = offset++;
    const { length } = decodeEscape(sequence);
    offsets.fill(index, filled, filled + length);
    filled += length;
    offset += sequence.length;
  }
  while (filled <= decodedLength) offsets[filled++] = offset++;
  return offsets;
}
