import type { z } from "zod";
import type { wholeAnswersSchema } from "../../schema/systems/custom-whole-answers.ts";
import { parseJsonOrText } from "../core/exchange.ts";
import type { BlockRequest, MemberCall, WholeAnswerReader } from "../core/whole-answers.ts";
import { evmContradictionsIn } from "../evm/contradictions.ts";
import { evmExecution } from "../evm/execution.ts";
import { RpcError } from "../evm/rpc.ts";
import { evmRequestsFor } from "../evm/whole-answers.ts";
import { statusText } from "./parse-response.ts";
import type { RequestCompiler } from "./single-request.ts";

type Settings = z.output<typeof wholeAnswersSchema>;

const cometbftRequestsFor = (height: number): BlockRequest[] =>
  ["block", "block_results"].map((method) => ({ method, params: { height: String(height) } }));

/** Returns the reader for the JSON-RPC API of a preset. */
export function compileWholeAnswers(settings: Settings, compile: RequestCompiler): WholeAnswerReader {
  const call = compileCall(settings, compile);
  return {
    mayDiffer: settings.mayDiffer,
    ...(settings.preset === "evm"
      ? { requestsFor: evmRequestsFor, contradictionsIn: evmContradictionsIn, execution: evmExecution(call) }
      : { requestsFor: cometbftRequestsFor }),
    read: (member, { method, params }) =>
      call(member, method, params).catch((error: unknown) => {
        if (error instanceof RpcError && error.isUnsupported) return undefined;
        throw error;
      }),
  };
}

function compileCall({ port, path = "/" }: Settings, compile: RequestCompiler): MemberCall {
  const headers = { "content-type": "application/json" };
  const send = compile({ post: path, ...(port !== undefined && { port }), headers, body: "{value}" });
  return async (member, method, params) => {
    const answer = await send(member, { key: "", value: JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }) });
    const { result = null, error } = Object(parseJsonOrText(answer.body));
    if (error) throw new RpcError(Number(error.code), `${method}: ${error.message}`);
    if (answer.status >= 300) throw new Error(`${method}: ${statusText(answer)}`);
    return result;
  };
}
