import { hash as digest } from "node:crypto";
import { messageOf } from "../../schema/errors.ts";
import type { ExpressionLanguage, Variables } from "../../schema/expressions/templates.ts";
import type { Endpoint, RunSpec } from "../../schema/run/spec.ts";
import { blockLanguage, type ChainRequests, headLanguage } from "../../schema/systems/custom-chain.ts";
import type { Request } from "../../schema/systems/custom-requests.ts";
import {
  type Block,
  type BlockReader,
  type BlockValidators,
  NoBlockError,
  UnreadableResponseError,
} from "../core/connector.ts";
import type { MemberResponse } from "../core/exchange.ts";
import { compileExcerpt } from "../core/failures.ts";
import type { ValidatorsReader } from "../core/preset-driver.ts";
import type { PresetBlockReader } from "../core/whole-answers.ts";
import { clientSchema } from "./parameters.ts";
import {
  compileCanonicalText,
  compileCondition,
  compileHeight,
  compileList,
  compileValue,
  responseVariablesOf,
  statusText,
} from "./parse-response.ts";
import { builtInDriverOf, presetReaders } from "./preset.ts";
import { secretHeaderValues } from "./requests.ts";
import { findRpcError } from "./rpc-errors.ts";
import { chainRequestCompiler, type RequestCompiler } from "./single-request.ts";

/**
 * Returns the reader for the `chain` section of an experiment, if it has one. The pods of a group are read with the
 * group's own requests.
 *
 * @param transport Replaces the network, for example with recorded responses
 */
export function blocks(parameters: RunSpec["parameters"], transport?: RequestCompiler): PresetBlockReader | undefined {
  const { chain, ...client } = clientSchema.parse(parameters);
  if (chain === undefined) return undefined;
  const compile = transport ?? chainRequestCompiler(client);
  const members = compileBlockReader(chain, compile, builtInDriverOf(client).createValidatorsReader?.());
  const groups = new Map(
    Object.entries(client.groups ?? {}).map(([name, own]) => [
      name,
      own.chain && compileBlockReader(own.chain, compile),
    ]),
  );
  const readerOf = ({ group }: Endpoint): BlockReader => groups.get(group) ?? members;
  const { final, state, validator } = members;
  return {
    head: (endpoint) => readerOf(endpoint).head(endpoint),
    ...(final && { final: (endpoint: Endpoint) => (readerOf(endpoint).final ?? final)(endpoint) }),
    ...(validator && { validator }),
    ...presetReaders(client, compile),
    block: (endpoint, height) => readerOf(endpoint).block(endpoint, height),
    ...(state && {
      state: (endpoint: Endpoint, height: number) => (readerOf(endpoint).state ?? state)(endpoint, height),
    }),
  };
}

/**
 * Compiles the requests that read a chain.
 *
 * @param readValidators Finds the validators in the JSON-RPC result for a block, if the request has no expressions for them
 */
export function compileBlockReader(
  { head, block, final, state, validator }: ChainRequests,
  compileRequest: RequestCompiler,
  readValidators?: ValidatorsReader,
): BlockReader {
  const compile = <Value>(request: Request, language: ExpressionLanguage, read: ResponseReader<Value>) => {
    const ask = compileRequest(request, language);
    const excerpt = compileExcerpt(secretHeaderValues(request));
    return async (endpoint: Endpoint, height?: number): Promise<Value> => {
      const answer = await ask(endpoint, { key: "", value: "", ...(height !== undefined && { height }) });
      const variables = responseVariablesOf(answer);
      try {
        return read(answer, variables, height ?? 0);
      } catch (error) {
        const reason = findRpcError(variables.json)?.message ?? messageOf(error);
        const text = excerpt(answer.body.length > 100 ? reason : `${reason}; the response is ${answer.body}`, 300);
        throw error instanceof NoBlockError ? new NoBlockError(text) : new UnreadableResponseError(text);
      }
    };
  };
  const blockIn = readBlock(block, readValidators);
  const prepare = compileValidators(block) === undefined ? readValidators?.prepare : undefined;
  const requestBlock = compile(block, blockLanguage, (answer, variables, height) => ({
    parsed: blockIn(answer, variables, height),
    result: prepare && Object(variables.json).result,
  }));
  return {
    head: compile(head, headLanguage, readHeight(head.height)),
    ...(typeof final === "object" &&
      "height" in final && { final: compile(final, headLanguage, readHeight(final.height)) }),
    block: async (endpoint, height) => {
      const { parsed, result } = await requestBlock(endpoint, height);
      await prepare?.(result, async (earlier) => (await requestBlock(endpoint, earlier)).result);
      return parsed;
    },
    ...(validator && { validator: compile(validator, headLanguage, readValidator(validator.id)) }),
    ...(state && { state: compile(state, blockLanguage, readState(state)) }),
  };
}

type ResponseReader<Value> = (answer: MemberResponse, variables: Variables, height: number) => Value;

function requireSuccess(answer: MemberResponse): void {
  if (answer.status >= 300) throw new Error(statusText(answer));
}

function readHeight(expression: string): ResponseReader<number> {
  const heightIn = compileHeight(expression);
  return (answer, variables) => {
    requireSuccess(answer);
    return heightIn(variables);
  };
}

function readValidator(expression: string): ResponseReader<string> {
  const idIn = compileValue(expression);
  return (answer, variables) => {
    requireSuccess(answer);
    return idIn(variables);
  };
}

function readBlock(request: ChainRequests["block"], readValidators?: ValidatorsReader): ResponseReader<Block> {
  const validatorsIn: ValidatorsParser | undefined =
    compileValidators(request) ?? (readValidators && (({ json }) => readValidators(Object(json).result)));
  const isAbsent = request.absent === undefined ? undefined : compileCondition(request.absent);
  const heightIn = request.height === undefined ? undefined : compileHeight(request.height);
  const contentIn = request.entry === undefined ? compileBlock(request) : compileEntry(request.entry);
  return (answer, variables, height) => {
    if (answer.status === 404) throw new NoBlockError(statusText(answer));
    if (isAbsent?.(variables) || (answer.status < 300 && isNullResult(variables.json)))
      throw new NoBlockError("the member has nothing at this height");
    requireSuccess(answer);
    const returned = heightIn?.(variables) ?? height;
    if (returned !== height) throw new NoBlockError(`the response is for height ${returned}`);
    return { ...contentIn(variables, height), ...(validatorsIn && { validators: () => validatorsIn(variables) }) };
  };
}

type ValidatorsParser = (variables: Variables) => BlockValidators;

function compileValidators({
  proposer,
  signers,
  validators,
  evidence,
}: ChainRequests["block"]): ValidatorsParser | undefined {
  if ((proposer ?? signers ?? validators ?? evidence) === undefined) return undefined;
  const listOf = (expression: string | undefined) => (expression === undefined ? undefined : compileList(expression));
  const proposerIn = proposer === undefined ? undefined : compileValue(proposer);
  const signersIn = listOf(signers);
  const validatorsIn = listOf(validators);
  const evidenceIn = listOf(evidence);
  return (variables) => ({
    proposer: proposerIn?.(variables),
    signers: signersIn?.(variables),
    validators: validatorsIn?.(variables),
    evidence: evidenceIn?.(variables),
  });
}

/** Errors and empty values are unreadable, because members that all lack the state would otherwise agree. */
function readState({
  value,
  optionalValue,
  absent,
}: NonNullable<ChainRequests["state"]>): ResponseReader<string | string[]> {
  const isAbsent = absent === undefined ? undefined : compileCondition(absent);
  const valueIn = compileCanonicalText(value);
  const optionalIn = optionalValue === undefined ? undefined : compileValue(optionalValue);
  return (answer, variables) => {
    requireSuccess(answer);
    if (findRpcError(variables.json) !== undefined || isNullResult(variables.json) || isAbsent?.(variables))
      throw new Error("the member has no state at this height");
    return optionalIn === undefined ? valueIn(variables) : [valueIn(variables), optionalIn(variables)];
  };
}

/** Recognizes a JSON-RPC response that has neither a result nor an error. */
const isNullResult = (json: unknown): boolean =>
  Object(json).result === null && "id" in Object(json) && !Object(json).error;

type BlockParser = (variables: Variables, height: number) => Block;

function compileBlock({ hash: expression = "", parent, transactions }: ChainRequests["block"]): BlockParser {
  const hashIn = compileValue(expression);
  const parentIn = parent === undefined ? undefined : compileValue(parent);
  const transactionsIn = transactions === undefined ? () => [] : compileList(transactions);
  return (variables, height) => {
    const hash = hashIn(variables);
    if (hash === "") throw new Error(`${JSON.stringify(expression)} is empty`);
    if (Math.abs(Number(hash) - height) <= 1)
      throw new Error(`${JSON.stringify(expression)} gives a height, ${hash}, not a hash`);
    return { hash, ...(parentIn && { parent: parentIn(variables) }), transactions: transactionsIn(variables) };
  };
}

/**
 * Treats a log entry as a block with one transaction. The hash includes the position, so a duplicate differs from its
 * original.
 */
function compileEntry(expression: string): BlockParser {
  const entryIn = compileValue(expression);
  return (variables, position) => {
    const entry = entryIn(variables);
    return { hash: digest("sha1", `${position} ${entry}`), transactions: [entry] };
  };
}
