/** JavaScript numbers round integers above 2^53. These functions keep such integers exact in JSON and in experiment files. */

/** Node.js has had `JSON.rawJSON` and the reviver's `source` since version 21; TypeScript does not declare them yet. */
const { rawJSON } = JSON as unknown as { rawJSON(text: string): unknown };
type Reviver = (key: string, value: unknown, context?: { readonly source?: string }) => unknown;

/** Returns a value that `JSON.stringify` writes as exactly this number. */
export const rawNumber = (digits: string): unknown => rawJSON(digits);

const reviveInteger: Reviver = (_, value, { source = "" } = {}) =>
  typeof value === "number" && !Number.isSafeInteger(value) && /^-?\d+$/.test(source) ? BigInt(source) : value;

/** Like `JSON.parse`, but integers beyond 2^53 become bigints. The slow reviver runs only if the text can contain one. */
export const parseExactJson = (text: string): unknown =>
  /(?:^|[\s:,[-])\d{16}/.test(text) ? JSON.parse(text, reviveInteger) : JSON.parse(text);

/** Like `JSON.stringify`, but writes bigints as numbers. */
export const stringifyExactJson = (value: unknown, indent?: number): string =>
  JSON.stringify(value, (_, inner) => (typeof inner === "bigint" ? rawNumber(String(inner)) : inner), indent);

/**
 * A resolved experiment is plain JSON, which many programs copy and parse. A number that they would round is therefore kept as
 * a string of its digits in braces, `"{1000000000000000001}"`. No valid template has this form.
 */
export const bracedNumber = (digits: string | bigint): string => `{${digits}}`;

/** Returns the digits of a {@link bracedNumber}, or undefined for any other string. */
export const digitsInBraces = (text: string): string | undefined =>
  /^\{(-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]?\d+)?)\}$/i.exec(text)?.[1];

const significantDigits = (text: string): string => /[1-9](?:\d*[1-9])?/.exec(text.replace(/\.|e.*/gi, ""))?.[0] ?? "";

/**
 * Returns a YAML number in JSON syntax if `JSON.stringify` would change its digits, and undefined otherwise.
 *
 * @param source The number as written
 */
export function exactDigitsIfRounded(value: number, source: string): string | undefined {
  if (/^([+-]?\d+|0x[\da-f]+|0o[0-7]+)$/i.test(source)) {
    const digits = String(BigInt(source));
    return digits === String(value) ? undefined : digits;
  }
  const [, sign, whole, fraction, exponent = ""] = /^(?:\+|(-))?(\d*)\.?(\d*)(e[+-]?\d+)?$/i.exec(source) ?? [];
  if (whole === undefined || significantDigits(source) === significantDigits(String(value))) return undefined;
  return `${sign ?? ""}${BigInt(whole)}${fraction ? `.${fraction}` : ""}${exponent}`;
}

/** Returns the integers beyond 2^53 that a JavaScript value holds as numbers, with their paths. */
export function unsafeIntegersIn(value: unknown, path: readonly PropertyKey[] = []): [PropertyKey[], number][] {
  if (typeof value === "number")
    return Number.isInteger(value) && !Number.isSafeInteger(value) ? [[[...path], value]] : [];
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) =>
    unsafeIntegersIn(inner, [...path, Array.isArray(value) ? Number(key) : key]),
  );
}
