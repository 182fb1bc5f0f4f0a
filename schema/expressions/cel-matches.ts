import type { Environment } from "@marcbachmann/cel-js";
import { compilePattern, type Pattern, patternError, withTimeLimit } from "./regex.ts";

/** The time limit for matching a backtracking pattern against one string. */
const matchTimeoutMs = 1_000;

/** The parts of cel-js's type checker and evaluator that a macro uses. */
interface CelTypeChecker {
  check(node: unknown, context: unknown): { readonly kind: string; readonly name: string };
  getType(name: string): unknown;
}
interface Evaluator {
  run(node: unknown, context: unknown): unknown;
}

/**
 * Gives `text.matches(pattern)` the RE2 syntax that CEL specifies; cel-js passes the pattern to JavaScript. A built-in function cannot
 * be replaced, but a macro of the same name takes precedence, whichever receiver type it is declared for.
 */
export const withRe2Matches = (environment: Environment): Environment =>
  environment.registerFunction(
    "bytes.matches(ast): bool",
    ({ receiver, args }: { receiver: unknown; args: unknown[] }) => {
      const operands = [receiver, args[0]];
      let last: { readonly source: string; readonly pattern: Pattern } | undefined;
      return {
        async: false,
        typeCheck(checker: CelTypeChecker, _macro: unknown, context: unknown) {
          const types = operands.map((node) => checker.check(node, context));
          if (types.some(({ kind, name }) => kind !== "dyn" && name !== "string")) throw new Error(operandTypeMessage);
          return checker.getType("bool");
        },
        evaluate(evaluator: Evaluator, _macro: unknown, context: unknown): boolean {
          const [text, source] = operands.map((node) => evaluator.run(node, context));
          if (typeof text !== "string" || typeof source !== "string") throw new Error(operandTypeMessage);
          if (last?.source !== source) last = { source, pattern: compileOrThrow(source) };
          const { isLinear, test } = last.pattern;
          return isLinear ? test(text) : withTimeLimit(matchTimeoutMs, () => test(text));
        },
      };
    },
  );

const operandTypeMessage = "matches() needs a string on its left and a string as its argument";

function compileOrThrow(source: string): Pattern {
  const error = patternError(source);
  if (error === undefined) return compilePattern(source);
  throw new Error(
    `the pattern ${source} cannot be used: ${error.message}${error.spelling ? `; write ${error.spelling}` : ""}`,
  );
}
