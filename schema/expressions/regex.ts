/** Matches the regular expressions that users write: in log objectives, fault triggers and CEL expressions. */
import { createContext, Script } from "node:vm";
import { messageOf } from "../errors.ts";
import { compileTokens, PatternError, tokenize } from "./regex-syntax.ts";

export interface Pattern {
  /** False if the pattern needs JavaScript's backtracking engine, whose time can grow exponentially. */
  readonly isLinear: boolean;
  /** Returns whether the text contains a match. Unless the pattern is linear, call this within {@link withTimeLimit}. */
  readonly test: (text: string) => boolean;
}

/**
 * Compiles a user's regular expression.
 *
 * @param recorded True for a pattern from a past run. If the pattern is no longer valid, it runs as a JavaScript
 * regular expression, as it did in the release that recorded it.
 * @throws PatternError
 */
export function compilePattern(source: string, recorded = false): Pattern {
  let expression: { test(text: string): boolean };
  try {
    expression = compileTokens(tokenize(source));
  } catch (error) {
    if (!recorded) throw error;
    expression = new RegExp(source);
  }
  return { isLinear: !(expression instanceof RegExp), test: (text) => expression.test(text) };
}

/** Returns the reason why a pattern is invalid, or undefined if it is valid. */
export function patternError(source: string): PatternError | undefined {
  try {
    compilePattern(source);
    return undefined;
  } catch (error) {
    if (error instanceof PatternError) return error;
    throw error;
  }
}

let sandbox: { readonly context: { work?: () => unknown }; readonly script: Script } | undefined;

/**
 * Runs matching code, and interrupts it at the limit. Starting the timer takes about 0.2 ms, so callers pass many lines at once.
 *
 * @throws Error at the limit, and when the engine runs out of stack. The result is then unknown: it is never "no match".
 */
export function withTimeLimit<Result>(limitMs: number, work: () => Result): Result {
  sandbox ??= { context: createContext({}), script: new Script("work()") };
  sandbox.context.work = work;
  try {
    return sandbox.script.runInContext(sandbox.context, { timeout: Math.max(1, Math.ceil(limitMs)) }) as Result;
  } catch (error) {
    const isTimeout = (error as { code?: string }).code === "ERR_SCRIPT_EXECUTION_TIMEOUT";
    throw new Error(isTimeout ? "matching reached its time limit" : `matching failed: ${messageOf(error)}`);
  } finally {
    delete sandbox.context.work;
  }
}
