import { Environment, type ParseResult } from "@marcbachmann/cel-js";
import { z } from "zod";
import { SuggestedValue } from "../advice/fixes.ts";
import { yamlText } from "../advice/format-fix.ts";
import { closestName, suggestionText } from "../advice/suggestion.ts";
import { messageOf } from "../errors.ts";
import { parseExactJson } from "../files/exact-numbers.ts";
import { plainText } from "../files/plain-text.ts";
import { withRe2Matches } from "./cel-matches.ts";
import { nullAccessText } from "./null-access.ts";

/** The variables available to an expression or template, by name. Numbers are integers. */
export type Variables = Readonly<Record<string, unknown>>;

/** Options for braces in a template that do not contain a CEL expression. */
interface BraceOptions {
  /** Placeholders for variables whose values are known only later. Each replaces a bare reference such as `{name}`. */
  readonly later?: Readonly<Record<string, string>>;
  /** True if the output is passed to a program that expands its own variables. `${HOME}` is then left unchanged. */
  readonly keepsShellVariables?: boolean;
}

type Numeric = number | bigint;

const exactIfIntegers =
  (exact: (a: bigint, b: bigint) => bigint, rounded: (a: number, b: number) => number) =>
  (a: Numeric, b: Numeric): Numeric =>
    [a, b].every((one) => typeof one === "bigint" || Number.isInteger(one))
      ? exact(BigInt(a), BigInt(b))
      : rounded(Number(a), Number(b));

/**
 * Operators for mixed `int` and `double` operands, which CEL lacks. They are needed because a JSON number is parsed as
 * an `int` above 2^53 and as a `double` below.
 */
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
export type ResultTypes = readonly ["string" | "bool" | "list", ...("int" | "double" | "list" | "map")[]];

/**
 * The CEL environment for user expressions, with the variables that are in scope in one part of the experiment file.
 */
export class ExpressionLanguage {
  readonly #environment: Environment;
  readonly names: readonly string[];
  readonly braces: BraceOptions;

  /** @param variables The CEL type of each variable, by name */
  constructor(variables: Readonly<Record<string, string>>, braces: BraceOptions = {}) {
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
   * @throws Error with a one-line message if the expression is invalid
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
    return (variables) => {
      try {
        return expression(variables);
      } catch (failure) {
        const reason = nullAccessText(failure, expression.ast, (part) => this.#environment.evaluate(part, variables));
        throw reason === undefined ? failure : new Error(reason);
      }
    };
  }

  #parse(text: string): ParseResult {
    try {
      return this.#environment.parse(text);
    } catch (error) {
      // Omit `cause`, which would be printed too.
      throw new Error(`it is not a valid CEL expression: ${firstLine(error)}`);
    }
  }
}

const firstLine = (error: unknown): string => String((error as Error).message).split("\n")[0] ?? "";

/**
 * A compiled string template, such as `/kv/{key}` or `{key.base64()}`. `{{` and `}}` are literal braces. The braces of
 * a JSON object, such as `{"a": 1}`, are kept, and expressions inside the object are still evaluated.
 */
export type Template = (variables: Variables) => string;

/** A syntax or type error in a template. */
export class TemplateError extends Error {
  /** The template with the braces escaped, in case the user intended literal braces. */
  readonly literal: string;
  constructor(message: string, literal: string) {
    super(message);
    this.literal = literal;
  }
}

/**
 * Compiles a string with expressions in braces.
 *
 * @throws TemplateError with a one-line message if the template is invalid
 */
export function compileTemplate(text: string, language: ExpressionLanguage): Template {
  const { later = {} } = language.braces;
  const withPlaceholders = (part: string) =>
    part.replaceAll(/\{(\w+)\}/g, (whole, name: string) => (Object.hasOwn(later, name) ? `${later[name]}` : whole));
  const parts = splitTemplate(text, language).map((part) => {
    if (typeof part === "string") return part;
    const [from, to] = part.range;
    const written = withPlaceholders(text.slice(from, to));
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

/** A part of a template: literal text, or the range of an expression including its braces. */
type Part = string | { readonly range: readonly [from: number, to: number] };

/** Matches the start of a JSON object, including an empty object. */
const jsonObject = /\{\s*(\}|"(\\.|[^"\\])*"\s*:)/y;
/** Matches the start of a shell variable reference, after the `$`. */
const shellVariable = /\{(\w+|[@*?$!#-]\w*)/y;

function splitTemplate(text: string, language: ExpressionLanguage): Part[] {
  const parts: Part[] = [];
  let plain = "";
  const open: ("doubled" | "own")[] = []; // The stack of open literal braces.
  for (let position = 0; position < text.length; position += 1) {
    const character = text[position] ?? "";
    const next = text[position + 1];
    if (character === "}" && open.at(-1) === "own") {
      plain += character;
      open.pop();
    } else if ((character === "{" || character === "}") && next === character) {
      plain += character;
      position += 1;
      if (character === "{") open.push("doubled");
      else open.pop();
    } else if (character === "{" && isLiteralBrace(text, position, language)) {
      plain += character;
      open.push("own");
    } else if (character === "{") {
      const end = endOfExpression(text, position);
      const isDollared = language.braces.keepsShellVariables && /(^|[^$])\$$/.test(plain);
      parts.push(isDollared ? plain.slice(0, -1) : plain, { range: [position, end + 1] });
      plain = "";
      position = end;
    } else if (character === "}") {
      throw unmatchedBraceError(text, position);
    } else {
      plain += character;
    }
  }
  return [...parts, plain].filter((part) => part !== "");
}

/** Returns true if a brace is literal: it opens a JSON object or a variable that the target program expands. */
function isLiteralBrace(text: string, position: number, { braces, names }: ExpressionLanguage): boolean {
  jsonObject.lastIndex = position;
  if (jsonObject.test(text)) return true;
  if (braces.keepsShellVariables !== true || text[position - 1] !== "$") return false;
  shellVariable.lastIndex = position;
  const [, name] = shellVariable.exec(text) ?? [];
  return name !== undefined && !names.includes(name);
}

function unmatchedBraceError(text: string, position: number): TemplateError {
  const [brace, other] = text[position] === "{" ? ["{", "}"] : ["}", "{"];
  const literal = `${text.slice(0, position)}${brace}${text.slice(position)}`;
  return new TemplateError(`a "${brace}" without its "${other}"`, literal);
}

/** Returns the index of the brace that closes an expression, skipping nested braces and quoted strings. */
function endOfExpression(text: string, from: number): number {
  let depth = 0;
  let quote: string | undefined;
  for (let position = from + 1; position < text.length; position += 1) {
    const character = text[position] ?? "";
    if (quote !== undefined) quote = character === quote ? undefined : quote;
    else if (character === "'" || character === '"') quote = character;
    else if (character === "{") depth += 1;
    else if (character === "}" && depth === 0) return position;
    else if (character === "}") depth -= 1;
  }
  throw unmatchedBraceError(text, from);
}

/** Returns the schema of a field that holds a CEL expression. The expression is checked when the file is parsed. */
export const expressionField = (language: ExpressionLanguage, ...types: ResultTypes) =>
  z.string().superRefine((text, context) => reportCompileError(context, () => language.compile(text, ...types)));

/**
 * Returns the schema of a field that holds a string template.
 *
 * @param text The schema that validates the raw string
 */
export const templateField = (language: ExpressionLanguage, text: z.ZodType<string> = plainText) =>
  text.pipe(
    z.string().superRefine((text, context) => reportCompileError(context, () => compileTemplate(text, language))),
  );

function reportCompileError(context: z.RefinementCtx, compile: () => unknown): void {
  try {
    compile();
  } catch (error) {
    const value = error instanceof TemplateError ? literalSample(error.literal) : undefined;
    context.addIssue({ code: "custom", message: messageOf(error), ...(value && { params: { value } }) });
  }
}

const literalSample = (text: string): SuggestedValue =>
  new SuggestedValue(text, `${yamlText(text)} if the text contains literal braces`);
