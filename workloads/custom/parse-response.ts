import { messageOf } from "../../schema/errors.ts";
import type { ResultTypes, Variables } from "../../schema/expressions/templates.ts";
import { parseExactJson, stringifyExactJson } from "../../schema/files/exact-numbers.ts";
import { type Operation, responseLanguage, transactionLanguage } from "../../schema/systems/custom-requests.ts";
import { type MemberResponse, parseJsonOrText } from "../core/exchange.ts";
import { errorMessageOf } from "../core/failures.ts";
import { countRpcCalls, countRpcResponses, findRpcError } from "./rpc-errors.ts";

/** Returns the expression variables for a response. The JSON body is parsed once, and only if an expression uses it. */
export function responseVariablesOf({ status, body }: MemberResponse): Variables {
  let parsed: { readonly json: unknown } | undefined;
  return {
    status: BigInt(status),
    body,
    get json() {
      parsed ??= { json: parseJsonOrText(body, parseExactJson) ?? null };
      return parsed.json;
    },
  };
}

/**
 * A compiled expression over the variables of a response. It throws an Error if the response has an unexpected shape.
 */
export type ResponseExpression<Value> = (answer: Variables) => Value;

function compileAs<Value>(
  text: string,
  types: ResultTypes,
  expected: string,
  convert: (value: unknown) => Value | undefined,
  language = responseLanguage,
): ResponseExpression<Value> {
  const read = language.compile(text, ...types);
  return (answer) => {
    let value: unknown;
    try {
      value = read(answer);
    } catch (error) {
      const [why] = messageOf(error).split("\n");
      // No `cause` is set, because it would repeat the reason.
      throw new Error(`${JSON.stringify(text)} cannot be found in the answer: ${why}`);
    }
    const converted = convert(value);
    if (converted !== undefined) return converted;
    throw new Error(`${JSON.stringify(text)} gives ${stringifyExactJson(value)}, not ${expected}`);
  };
}

export const compileCondition = (text: string): ResponseExpression<boolean> =>
  compileAs(text, ["bool"], "a bool", (value) => (typeof value === "boolean" ? value : undefined));

export const compileValue = (text: string, language = responseLanguage): ResponseExpression<string> =>
  compileAs(text, ["string"], "a string", (value) => (typeof value === "string" ? value : undefined), language);

/** Compiles an expression for any value except null and the empty string. Equal values give the same text. */
export const compileCanonicalText = (text: string): ResponseExpression<string> =>
  compileAs(text, ["string", "int", "double", "list", "map"], "a value", (value) => {
    if (value === null || value === "") return undefined;
    return typeof value === "string" ? value : stringifyExactJson(withSortedKeys(value));
  });

function withSortedKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withSortedKeys);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).toSorted(([one], [other]) => (one < other ? -1 : 1));
  return Object.fromEntries(entries.map(([key, inner]) => [key, withSortedKeys(inner)]));
}

/** Compiles an expression for a height: a number, a decimal string, or a hex string with 0x. */
export const compileHeight = (text: string): ResponseExpression<number> =>
  compileAs(text, ["string", "int"], "a height", (value) => {
    const height = /^(\d+|0x[\da-f]+)$/i.test(String(value)) && typeof value !== "object" ? Number(value) : Number.NaN;
    return Number.isSafeInteger(height) ? height : undefined;
  });

/** Compiles an expression for a list of strings. Some chains return null for an empty list. */
export const compileList = (text: string): ResponseExpression<readonly string[]> =>
  compileAs(text, ["list"], "a list of strings", (value) =>
    value === null ? [] : Array.isArray(value) && value.every((one) => typeof one === "string") ? value : undefined,
  );

/**
 * Compiles the expression for a transaction ID. Without a response, the expression can use only the key and the value.
 */
export function compileTransaction(text: string): (values: Variables, answer: MemberResponse | undefined) => string {
  const read = compileValue(text, transactionLanguage);
  return (values, answer) => read(Object.assign(answer === undefined ? {} : responseVariablesOf(answer), values));
}

/** Compiles an expression for a member ID: a string, an integer of any size, or null for no member. */
export const compileId = (text: string): ResponseExpression<string | null> =>
  compileAs(text, ["string"], "a string or an integer", (value) => {
    if (value === null || typeof value === "string") return value;
    return typeof value === "bigint" || Number.isSafeInteger(value) ? String(value) : undefined;
  });

/** Why a response is a failure, as an error code and a human-readable message. */
interface ResponseFailure {
  readonly code: string;
  readonly problem: string;
  /** True if every member would return the same response, so a retry is pointless. */
  readonly isFinal?: boolean;
}

/** A parsed response: either a success with the value read (null if the key does not exist), or a failure. */
export type ParsedResponse = { readonly found?: string | null } | ResponseFailure;

/** Returns a function that parses the responses to an operation. */
export function compileResponseParser({
  ok,
  absent,
  reads,
  json,
  call,
}: Operation): (answer: MemberResponse) => ParsedResponse {
  const isOk = ok === undefined ? undefined : compileCondition(ok);
  const isAbsent = absent === undefined ? undefined : compileCondition(absent);
  const valueIn = reads === undefined ? undefined : compileValue(reads);
  const calls = countRpcCalls(json);

  /**
   * Returns the RPC error in the body, for operations without `ok`. An error that `absent` matches means a missing key
   * instead.
   */
  const rpcRefusal = (variables: Variables): ResponseFailure | undefined => {
    if (calls === 0 && !String(variables.body).includes('"error')) return undefined;
    const error = findRpcError(variables.json);
    if (error === undefined) {
      const responses = calls === 0 ? 0 : countRpcResponses(variables.json);
      if (responses >= calls) return undefined;
      throw new Error(`the answer has ${responses} of ${calls} JSON-RPC responses`);
    }
    if (!error.isInvalidRequest && isAbsent?.(variables)) return undefined;
    return { code: error.code, problem: error.message, isFinal: error.isInvalidRequest };
  };

  const interpret = (answer: MemberResponse): ParsedResponse => {
    const { status } = answer;
    const variables = responseVariablesOf(answer);
    try {
      const isMissing = valueIn !== undefined && status === 404;
      if (!(isOk?.(variables) ?? (status < 300 || isMissing))) {
        const reason = findRpcError(variables.json)?.message ?? errorMessageOf(variables.json);
        // A connector function has no HTTP status. Its client reports the result null as status 404.
        if (call !== undefined && status === 404) return { code: "null_result", problem: `${call} returned null` };
        const rule = ok !== undefined && status < 300 ? `${ok} is false` : statusText(answer);
        const problem = reason === "" ? rule : status < 300 ? `${reason} (${rule})` : `${rule}: ${reason}`;
        return { code: call === undefined ? `http_${status}` : "not_ok", problem };
      }
      const refusal = isOk === undefined && !isMissing ? rpcRefusal(variables) : undefined;
      if (refusal !== undefined || valueIn === undefined) return refusal ?? {};
      return { found: (isAbsent?.(variables) ?? isMissing) ? null : valueIn(variables) };
    } catch (error) {
      const reason = findRpcError(variables.json)?.message ?? (status < 300 ? undefined : statusText(answer));
      const problem = reason === undefined ? messageOf(error) : `${reason} (${messageOf(error)})`;
      return { code: "unexpected_answer", problem, isFinal: true };
    }
  };

  // Cache the last result, because the retry decision and the outcome both parse the same response.
  let last: { readonly answer: MemberResponse; readonly meaning: ParsedResponse } | undefined;
  return (answer) => {
    if (last?.answer !== answer) last = { answer, meaning: interpret(answer) };
    return last.meaning;
  };
}

export const isRedirect = ({ status }: MemberResponse): boolean => [301, 302, 303, 307, 308].includes(status);

/** Formats a response status, such as `status 500` or `status 307, a redirect to http://member-1/kv/a`. */
export const statusText = (answer: MemberResponse): string =>
  `status ${answer.status}${isRedirect(answer) ? `, a redirect${answer.location ? ` to ${answer.location}` : ""}` : ""}`;
