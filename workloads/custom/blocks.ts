import { hash as digest } from "node:crypto";
import { messageOf } from "../../schema/errors.ts";
import type { Language, Variables } from "../../schema/expressions.ts";
import type { Endpoint, RunSpec } from "../../schema/run.ts";
import { blockLanguage, type ChainRequests, headLanguage } from "../../schema/systems/custom-chain.ts";
import type { Request } from "../../schema/systems/custom-requests.ts";
import { type BlockReader, NoEntry, UnreadableAnswer } from "../core/connector.ts";
import { compileExcerpt } from "../core/failures.ts";
import { compileAskOnce } from "./ask.ts";
import { compileHeight, compileList, compileValue, statusText, variablesOf } from "./meaning.ts";
import { clientSchema } from "./parameters.ts";
import { secretHeaderValues } from "./requests.ts";
import { rpcErrorIn } from "./rpc-errors.ts";

const limitMs = 5_000;

/** Returns the reader for the `chain` section of an experiment, if it has one. */
export function blocks(parameters: RunSpec["parameters"]): BlockReader | undefined {
  const { chain, ...client } = clientSchema.parse(parameters);
  return chain && describedBlocks(chain, client);
}

/** Compiles the requests that read a chain. */
export function describedBlocks(
  { head, block, final }: ChainRequests,
  client: Parameters<typeof compileAskOnce>[1],
): BlockReader {
  const compile = <Value>(
    request: Request,
    language: Language,
    read: (answer: Variables, height?: number) => Value,
  ) => {
    const ask = compileAskOnce(request, client, limitMs, language);
    const excerpt = compileExcerpt(secretHeaderValues(request));
    return async (endpoint: Endpoint, height?: number): Promise<Value> => {
      const answer = await ask(endpoint, { key: "", value: "", ...(height !== undefined && { height }) });
      if (request === block && block.entry !== undefined && answer.status === 404)
        throw new NoEntry("there is no entry");
      const variables = variablesOf(answer);
      try {
        if (answer.status >= 300) throw new Error(statusText(answer));
        return read(variables, height);
      } catch (error) {
        const reason = rpcErrorIn(variables.json)?.message ?? messageOf(error);
        throw new UnreadableAnswer(
          excerpt(answer.body.length > 100 ? reason : `${reason}; the response is ${answer.body}`, 300),
        );
      }
    };
  };
  return {
    head: compile(head, headLanguage, compileHeight(head.height)),
    ...(typeof final === "object" &&
      "height" in final && { final: compile(final, headLanguage, compileHeight(final.height)) }),
    block: compile(block, blockLanguage, block.entry === undefined ? compileBlock(block) : compileEntry(block.entry)),
  };
}

type ReadBlock = (answer: Variables, height?: number) => Awaited<ReturnType<BlockReader["block"]>>;

function compileBlock({ hash: expression = "", transactions }: ChainRequests["block"]): ReadBlock {
  const hashIn = compileValue(expression);
  const transactionsIn = transactions === undefined ? () => [] : compileList(transactions);
  return (answer, height = 0) => {
    const hash = hashIn(answer);
    if (hash === "") throw new Error(`${JSON.stringify(expression)} is empty`);
    if (Math.abs(Number(hash) - height) <= 1)
      throw new Error(`${JSON.stringify(expression)} gives a height, ${hash}, not a hash`);
    return { hash, transactions: transactionsIn(answer) };
  };
}

/** An entry counts as a block with one transaction. Its hash includes the position, because a duplicate must differ from its original. */
function compileEntry(expression: string): ReadBlock {
  const entryIn = compileValue(expression);
  return (answer, position) => {
    const entry = entryIn(answer);
    return { hash: digest("sha1", `${position} ${entry}`), transactions: [entry] };
  };
}
