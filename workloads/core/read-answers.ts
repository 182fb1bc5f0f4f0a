import { messageOf } from "../../schema/errors.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { Block } from "./connector.ts";
import type { BlockRequest, WholeAnswerReader } from "./whole-answers.ts";

/** A member's result as JSON, or the reason why it has none. */
export type Answer = { readonly json: string } | { readonly error: string };

/** Members return null or an empty list for data that they do not have. */
export const hasContent = (answer: Answer): answer is { readonly json: string } =>
  "json" in answer && !["null", "[]"].includes(answer.json);

export const describeRequest = ({ method, params }: BlockRequest): string =>
  `${method}(${JSON.stringify(params).replace(/^\[(.*)\]$/, "$1")})`;

/** Sends one request. Returns undefined if the member need not answer it, and did not. */
export async function readAnswer(reader: WholeAnswerReader, member: Endpoint, request: BlockRequest) {
  try {
    const result = await reader.read(member, request);
    if (result === undefined || request.unknownResults?.includes(result)) return undefined;
    return { result, answer: { json: JSON.stringify(result) } satisfies Answer };
  } catch (error) {
    return request.isOptional ? undefined : { answer: { error: messageOf(error).slice(0, 200) } satisfies Answer };
  }
}

/** Sends all requests about a block, including those that follow from earlier results. */
export async function readAnswers(reader: WholeAnswerReader, member: Endpoint, height: number, block: Block) {
  const results = new Map<string, unknown>();
  const answers: (readonly [BlockRequest, Answer])[] = [];
  const resultOf = (request: BlockRequest): unknown => results.get(describeRequest(request));
  for (;;) {
    const open = reader
      .requestsFor(height, block, resultOf)
      .filter((request) => !results.has(describeRequest(request)));
    if (open.length === 0) return { answers, contradictions: reader.contradictionsIn?.(height, block, resultOf) ?? [] };
    const replies = await Promise.all(open.map((request) => readAnswer(reader, member, request)));
    for (const [index, request] of open.entries()) {
      const reply = replies[index];
      results.set(describeRequest(request), reply?.result);
      if (reply !== undefined) answers.push([request, reply.answer]);
    }
  }
}
