import { Environment, type ParseResult } from "@marcbachmann/cel-js";
import { z } from "zod";
import { Sample, yamlText } from "../advice/fixes.ts";
import { closestName, suggestionText } from "../advice/suggestion.ts";
import { messageOf } from "../errors.ts";
import { parseExactJson } from "../files/exact-numbers.ts";
import { plainText } from "../files/plain-text.ts";
import { withRe2Matches } from "./cel-matches.ts";

/** Values that an expression or a text may use, by name; numbers are whole ones. */
export type Variables = Readonly<Record<string, unknown>>;

/** What else than expressions stands in the braces of a language's texts. */
interface Braces {
  /** The texts that replace a variable which stands alone in braces, such as `{name}`, if its value is known only later. */
  readonly later?: Readonly<Record<string, string>>;
  /** Texts are for programs, which have variables of their own: `${HOME}` is left to them. */
  readonly forPrograms?: boolean;
}

type Numeric = number | bigint;

const exactIfIntegers =
  (exact: (a: bigint, b: bigint) => bigint, rounded: (a: number, b: number) => number) =>
  (a: Numeric, b: Numeric): Numeric =>
    [a, b].every((one) => typeof one === "bigint" || Number.isInteger(one))
      ? exact(BigInt(a), BigInt(b))
      : rounded(Number(a), Number(b));

/** CEL does not mix `int` and `double`, but a JSON number is an `int` above 2^53 and a `double` below, so expressions must. */
const mixedArithmetic = {
  "+": exactIfIntegers(
    (a, b) => a + b,
    (a, b) => a + b,
  ),
  "-": exactIfIntegers(
    (a, b) => a - b,
    (a, b) => a - b,
  ),
  "*": exactIfIntegers(
    (a, b) => a * b,
    (a, b) => a * b,
  ),
  "/": (a: Numeric, b: Numeric) => Number(a) / Number(b),
};

/** Parses a decimal integer, or a hex one with 0x. */
function parseInteger(text: string): bigint {
  if (/^(-?\d+|0x[\da-f]+)$/i.test(text)) return BigInt(text);
  throw new Error(`${JSON.stringify(text.slice(0, 40))} is neither a decimal number nor a hex number with 0x`);
}

/** The CEL types that an expression may return; errors name the first one. */
export type ResultTypes = readonly ["string" | "bool" | "list", ..."int"[]];

/** The language of users' expressions, CEL, with the variables that are known at one place of the experiment file. */
export class Language {
  readonly #environment: Environment;
  readonly names: readonly string[];
  readonly braces: Braces;

  /** @param variables Their CEL types by name */
  constructor(variables: Readonly<Record<string, string>>, braces: Braces = {}) {
    this.#environment = withRe2Matches(new Environment())
      .registerFunction("string.base64(): string", (text: string) => Buffer.from(text).toString("base64"))
      .registerFunction("string.unbase64(): string", (text: string) => Buffer.from(text, "base64").toString())
      .registerFunction("string.json(): dyn", parseExactJson)
      .registerFunction("string.number(): int", parseInteger)
      .registerFunction("int.hex(): string", (value: bigint) => `0x${value.toString(16)}`);
    for (const [operator, apply] of Object.entries(mixedArithmetic)) {
      this.#environment.registerOperator(`int ${operator} double: dyn`, apply);
      this.#environment.registerOperator(`double ${operator} int: dyn`, apply);
    }
    for (const [name, type] of Object.entries(variables)) this.#environment.registerVariable(name, type);
    this.names = Object.keys(variables);
    this.braces = braces;
  }

  /**
   * Compiles an expression.
   *
   * @throws Error with one line that says what is wrong with it
   */
  compile(text: string, ...types: ResultTypes): (variables: Variables) => unknown {
    const expression = this.#parse(text);
    const { valid, type: found, error } = expression.check();
    if (!valid) {
      const [, unknown] = /^Unknown variable: (\w+)/.exec(firstLine(error)) ?? [];
      const isNumberInText = /no such overload: string [-+*/%] int/.test(firstLine(error));
      const suggestion = isNumberInText
        ? " (convert the string with int(), or the number with string())"
        : suggestionText(unknown && closestName(unknown, this.names));
      throw new Error(`${firstLine(error)}${suggestion} (available here: ${this.names.join(", ")})`);
    }
    if (![...types, "dyn"].includes(String(found).replace(/<.*/, "")))
      throw new Error(`it returns a ${found}, not a ${types[0]}`);
    return (variables) => expression(variables);
  }

  #parse(text: string): ParseResult {
    try {
      return this.#environment.parse(text);
    } catch (error) {
      throw new Error(`it is not a valid CEL expression: ${firstLine(error)}`); // its cause would be told as well
    }
  }
}

const firstLine = (error: unknown): string => String((error as Error).message).split("\n")[0] ?? "";

/**
 * A text with values in it: `/kv/{key}`, or an expression, `{key.base64()}`. `{{` and `}}` stand for braces. Those of JSON,
 * `{"a": 1}`, are left as they are; there are values in it as well.
 */
export type Template = (variables: Variables) => string;

/** A mistake in a template. */
export class TemplateError extends Error {
  /** The text for somebody who meant the brace itself. */
  readonly literal: string;
  constructor(message: string, literal: string) {
    super(message);
    this.literal = literal;
  }
}

/**
 * Compiles a text with values in braces.
 *
 * @throws TemplateError with one line that says what is wrong with it
 */
export function compileTemplate(text: string, language: Language): Template {
  const { later = {} } = language.braces;
  const withLater = (part: string) =>
    part.replaceAll(/\{(\w+)\}/g, (whole, name: string) => (Object.hasOwn(later, name) ? `${later[name]}` : whole));
  const parts = partsOf(text, language).map((part) => {
    if (typeof part === "string") return part;
    const [from, to] = part.range;
    const written = withLater(text.slice(from, to));
    if (!written.startsWith("{")) return written;
    try {
      const value = language.compile(written.slice(1, -1), "string", "int");
      return (variables: Variables) => String(value(variables));
    } catch (error) {
      const literal = `${text.slice(0, from)}{${text.slice(from, to)}}${text.slice(to)}`;
      throw new TemplateError(messageOf(error), literal);
    }
  });
  return (variables) => parts.map((part) => (typeof part === "string" ? part : part(variables))).join("");
}

/** A part of a template: text, or the range of an expression with its braces. */
type Part = string | { readonly range: readonly [from: number, to: number] };

/** The beginning of an object in JSON, also of an empty one. */
const jsonObject = /\{\s*(\}|"(\\.|[^"\\])*"\s*:)/y;
/** The beginning of a shell's variable, behind its `$`. */
const shellVariable = /\{(\w+|[@*?$!#-]\w*)/y;

function partsOf(text: string, language: Language): Part[] {
  const parts: Part[] = [];
  let plain = "";
  const open: ("doubled" | "own")[] = []; // braces of the text itself
  for (let place = 0; place < text.length; place += 1) {
    const sign = text[place] ?? "";
    const next = text[place + 1];
    if (sign === "}" && open.at(-1) === "own") {
      plain += sign;
      open.pop();
    } else if ((sign === "{" || sign === "}") && next === sign) {
      plain += sign;
      place += 1;
      if (sign === "{") open.push("doubled");
      else open.pop();
    } else if (sign === "{" && isOwn(text, place, language)) {
      plain += sign;
      open.push("own");
    } else if (sign === "{") {
      const end = endOfExpression(text, place);
      const isDollared = language.braces.forPrograms && /(^|[^$])\$$/.test(plain);
      parts.push(isDollared ? plain.slice(0, -1) : plain, { range: [place, end + 1] });
      plain = "";
      place = end;
    } else if (sign === "}") {
      throw lonelyBrace(text, place);
    } else {
      plain += sign;
    }
  }
  return [...parts, plain].filter((part) => part !== "");
}

/** True for a brace that is the text's own: of JSON, or of a variable that only the program knows. */
function isOwn(text: string, place: number, { braces, names }: Language): boolean {
  jsonObject.lastIndex = place;
  if (jsonObject.test(text)) return true;
  if (braces.forPrograms !== true || text[place - 1] !== "$") return false;
  shellVariable.lastIndex = place;
  const [, name] = shellVariable.exec(text) ?? [];
  return name !== undefined && !names.includes(name);
}

function lonelyBrace(text: string, place: number): TemplateError {
  const [brace, other] = text[place] === "{" ? ["{", "}"] : ["}", "{"];
  const literal = `${text.slice(0, place)}${brace}${text.slice(place)}`;
  return new TemplateError(`a "${brace}" without its "${other}"`, literal);
}

/** The place of the brace that ends an expression, which may have braces and texts in quotes itself. */
function endOfExpression(text: string, from: number): number {
  let depth = 0;
  let quote: string | undefined;
  for (let place = from + 1; place < text.length; place += 1) {
    const sign = text[place] ?? "";
    if (quote !== undefined) quote = sign === quote ? undefined : quote;
    else if (sign === "'" || sign === '"') quote = sign;
    else if (sign === "{") depth += 1;
    else if (sign === "}" && depth === 0) return place;
    else if (sign === "}") depth -= 1;
  }
  throw lonelyBrace(text, from);
}

/** A field with an expression; mistakes are found when the file is read. */
export const expressionField = (language: Language, ...types: ResultTypes) =>
  z.string().superRefine((text, context) => report(context, () => language.compile(text, ...types)));

/**
 * A field with a text that may have values in braces.
 *
 * @param text Checks it as it is written
 */
export const templateField = (language: Language, text: z.ZodType<string> = plainText) =>
  text.pipe(z.string().superRefine((text, context) => report(context, () => compileTemplate(text, language))));

function report(context: z.RefinementCtx, compile: () => unknown): void {
  try {
    compile();
  } catch (error) {
    const value = error instanceof TemplateError ? literalSample(error.literal) : undefined;
    context.addIssue({ code: "custom", message: messageOf(error), ...(value && { params: { value } }) });
  }
}

const literalSample = (text: string): Sample =>
  new Sample(text, `${yamlText(text)} if the text contains literal braces`);
