import { readdir, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { type FailureGroup, failureKey, mergeFailures } from "../../schema/results/failures.ts";
import type { Outcome } from "./connector.ts";
import { parseJsonOrText } from "./exchange.ts";

/**
 * The maximum number of distinct messages that a worker keeps per operation. Further messages are counted only by their
 * code.
 */
const maxMessageGroups = 50;
const maxMessageLength = 300;
const maxExampleLength = 400;
/** Only this many leading characters are examined, so that large responses are cheap to process. */
const examinedLength = 2_000;
/** Shorter secrets are not redacted, because values such as `1` or `true` occur in any response by chance. */
const minSecretLength = 6;

const redacted = "[redacted]";
/** The first group of each pattern is kept; the rest of the match is a credential. */
const credentialPatterns = [
  /(\b(?:Bearer|Basic) )(?=[\w.~+/=-]{0,200}[\dA-Z=])[\w.~+/=-]{8,}/g,
  /((?:passw(?:or)?d|passphrase|secret|token|authorization|cookie|mnemonic|(?:api|access|secret|priv(?:ate)?)[_-]?key)(?:\\?["']\s?:\s?|\s?=\s?|:\s?(?=\\?["'])))(?:\\?"[^"]*"?|'[^']*'?|[^\s&,;"'}]+)/gi,
  /(:\/\/[^\s:/@]{0,100}:)[^\s/@]+(?=@)/g,
];

/**
 * Returns a function that makes a response safe to store and print: one short line without secrets and control
 * characters.
 */
export function compileExcerpt(secrets: readonly string[]): (text: string, maxLength: number) => string {
  const spellings = secrets
    .filter(({ length }) => length >= minSecretLength)
    .flatMap((secret) => [secret, JSON.stringify(secret).slice(1, -1), encodeURIComponent(secret.toWellFormed())])
    .sort((one, other) => other.length - one.length);
  return (text, maxLength) => {
    const start = spellings.reduce((rest, secret) => rest.replaceAll(secret, redacted), text).slice(0, examinedLength);
    const plain = stripVTControlCharacters(start).replace(/[\s\p{C}]+/gu, " ");
    const safe = credentialPatterns.reduce((rest, pattern) => rest.replace(pattern, `$1${redacted}`), plain).trim();
    const short = safe.length > maxLength ? `${safe.slice(0, maxLength - 1)}…` : safe;
    return Buffer.from(short).toString(); // Copy the string, because a slice would keep the entire response in memory.
  };
}

/** Counts the failures of one operation by message, in bounded memory and without secrets. */
export class FailureTally {
  readonly #groups = new Map<string, FailureGroup>();
  readonly #excerpt: ReturnType<typeof compileExcerpt>;

  /** @param secrets Values that must not appear in results, even if a member echoes them in a response */
  constructor(secrets: readonly string[] = []) {
    this.#excerpt = compileExcerpt(secrets);
  }

  add(code: string, { message, answer = "" }: Pick<Outcome, "message" | "answer">): void {
    const group = { code, message: this.#excerpt(message ?? errorMessageIn(answer), maxMessageLength) };
    const isKept = this.#groups.size < maxMessageGroups || this.#groups.has(failureKey(group));
    const counted = isKept ? group : { code, message: "other messages" };
    const known = this.#groups.get(failureKey(counted));
    if (known !== undefined) {
      known.count += 1;
      return;
    }
    const example = this.#excerpt(answer, maxExampleLength);
    this.#groups.set(failureKey(counted), { ...counted, count: 1, ...(example !== "" && { example }) });
  }

  get groups(): FailureGroup[] {
    return mergeFailures([...this.#groups.values()]);
  }
}

/** Fields in which HTTP APIs commonly describe an error. */
const messageFields = ["error", "errors", "message", "Message", "msg", "reason", "detail", "data"];

/** Returns the error message in a response body: from the common JSON fields, or the text itself if it is not JSON. */
const errorMessageIn = (body: string): string => errorMessageOf(parseJsonOrText(body));

/** Returns the error message in a parsed body. For an HTML page, it returns the text without tags. */
export function errorMessageOf(json: unknown): string {
  if (typeof json === "string" && /^\s*<(!doctype )?html/i.test(json)) {
    return json
      .slice(0, examinedLength)
      .replace(/<[^<>]*>/g, " ")
      .trim();
  }
  const texts = (value: unknown, depth: number): string[] => {
    if (typeof value === "string") return value === "" ? [] : [value];
    if (typeof value !== "object" || value === null || depth > 3) return [];
    const inner = Array.isArray(value) ? value.slice(0, 1) : messageFields.map((field) => Reflect.get(value, field));
    return inner.flatMap((one) => texts(one, depth + 1));
  };
  return [...new Set(texts(json, 0))].join(": ");
}

/** Returns the values of a mounted Secret, which has a file for each key. */
export async function readSecretValues(folder: string | undefined): Promise<string[]> {
  if (folder === undefined) return [];
  const values: string[] = [];
  for (const name of await readdir(folder)) {
    const file = join(folder, name);
    if ((await stat(file)).isFile()) values.push((await readFile(file, "utf8")).trim());
  }
  return values;
}
