/**
 * Decides whether an answer of a connector program is a result or a failure. A failure that passes for the result null reads as
 * an absent key or block, and would be blamed on the network. Typed records write every field, so the presence of a field proves
 * nothing. docs/guides/connectors.md states the rule.
 */
import { stringifyExactJson } from "../../../schema/files/exact-numbers.ts";
import { answerSchema, type WrittenAnswer } from "../../../schema/run/connector-protocol.ts";
import { errorMessageOf } from "../failures.ts";

interface Identified {
  readonly transaction?: string | undefined;
  readonly sender?: string | undefined;
}

interface Success extends Identified {
  readonly result: unknown;
}

interface Failure extends Identified {
  /** The message, which can be empty. */
  readonly error: string;
  readonly code?: string | undefined;
  readonly noEffect?: boolean;
}

export type Answer = Success | Failure;

/** A breach of the protocol, as a predicate of "the connector". */
export interface Violation {
  readonly violation: string;
}

export const logAdvice = "logs belong on the standard error";

/** The codes that agree with an empty result. Any other code makes the call a failure. */
const successCode = /^(0|ok|success|2\d\d|nil|null|none|empty|absent|missing)$|not.?found|no.?such.?key/i;
/** The codes that overrule a result with content. */
const failureCode = /error|exception|fail|time(d.?)?out|deadline|unavailable|cancel/i;

/** Checks the types of a message's fields. */
export function parseAnswer(message: unknown): WrittenAnswer | Violation {
  if (!Object.hasOwn(Object(message), "id"))
    return { violation: `wrote a line without an \`id\` to its standard output; ${logAdvice}` };
  const { data, error } = answerSchema.safeParse(message);
  if (data === undefined)
    return malformed(error.issues.map(({ path, message }) => `\`${String(path[0])}\` ${message}`).join(", and "));
  const hasOutcome = data.result !== undefined || data.error != null || !isBlank(data.code);
  return hasOutcome ? data : malformed(`\`result\` and \`error\` are both missing; ${logAdvice}`);
}

const malformed = (problem: string): Violation => ({ violation: `wrote a malformed answer, in which ${problem}` });

/** Interprets the answers of one program, and learns how that program writes `error` when a call succeeds. */
export class AnswerInterpreter {
  /** The blank values of `error`, as JSON, in answers whose result has content. An omitted field is undefined. */
  readonly #errorsOfSuccesses = new Set<string | undefined>();
  /** The blank values of `error` that were taken for a success before any result had content. */
  readonly #assumedErrors = new Set<string | undefined>();

  interpret(written: WrittenAnswer): Answer | Violation {
    const { result, error } = written;
    const code = isBlank(written.code) ? undefined : String(written.code);
    const hasContent = !isEmpty(result);
    if (!isBlank(error) && typeof error !== "string" && hasContent)
      return malformed("`error` is not a message, and `result` is set too");
    const isFailureCode = code !== undefined && (hasContent ? namesFailure(written) : !successCode.test(code));
    if (result === undefined || !isBlank(error) || isFailureCode) return failureOf(written, code);

    const spelling = JSON.stringify(error);
    const success = { result, transaction: textOf(written.transaction), sender: textOf(written.sender) };
    if (hasContent) return this.#learn(spelling) ?? success;
    if (error === undefined || code !== undefined || this.#errorsOfSuccesses.has(spelling)) return success;
    // The error has no message: this program's successes have another form.
    if (this.#errorsOfSuccesses.size > 0) return failureOf(written, code);
    this.#assumedErrors.add(spelling);
    return success;
  }

  /** @returns a violation if the first certain success shows that an earlier answer was a failure */
  #learn(spelling: string | undefined): Violation | undefined {
    this.#errorsOfSuccesses.add(spelling);
    const misread = [...this.#assumedErrors].find((assumed) => assumed !== spelling);
    this.#assumedErrors.clear();
    if (misread === undefined) return undefined;
    return {
      violation: `wrote an empty \`result\` with the \`error\` ${misread}, which may have been a failure; every failure needs a message or a \`code\`. A later success has another form`,
    };
  }
}

/** Returns true for the values that typed records write for a field that is not set. */
const isBlank = (value: unknown): boolean => !value || (Array.isArray(value) && value.length === 0);

/** Returns true for a blank value, and for a record whose fields are all empty. */
const isEmpty = (value: unknown): boolean =>
  isBlank(value) || (typeof value === "object" && Object.values(Object(value)).every(isEmpty));

const namesFailure = ({ code }: WrittenAnswer): boolean =>
  typeof code === "string" ? failureCode.test(code) && !/^no.?error$/i.test(code) : !successCode.test(String(code));

const textOf = (id: WrittenAnswer["transaction"]): string | undefined =>
  id == null || id === "" ? undefined : String(id);

function failureOf({ error, noEffect, transaction, sender }: WrittenAnswer, code: string | undefined): Failure {
  const innerCode: unknown = typeof error === "number" ? error : Object(error).code;
  const hasInnerCode = ["string", "number"].includes(typeof innerCode) && !isBlank(innerCode);
  return {
    error: isBlank(error) ? "" : describeErrorValue(error),
    code: code ?? (hasInnerCode ? String(innerCode) : undefined),
    noEffect: noEffect === true,
    transaction: textOf(transaction || undefined), // A call can fail before it has a transaction, which leaves 0.
    sender: textOf(sender),
  };
}

const describeErrorValue = (error: unknown): string =>
  typeof error === "string" ? error : errorMessageOf(error) || stringifyExactJson(error);
