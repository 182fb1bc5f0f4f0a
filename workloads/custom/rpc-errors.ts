import { errorMessageOf } from "../core/failures.ts";

/** An error that JSON-RPC or GraphQL reports in the body, usually with status 200. */
export interface RpcError {
  readonly code: "rpc_error" | "graphql_error";
  readonly message: string;
  /** Whether the request is malformed or its method is unknown, so that every member would reject it. */
  readonly isInvalidRequest: boolean;
}

/** The JSON-RPC codes for parse error, invalid request and method not found. */
const invalidRequestCodes: readonly unknown[] = [-32700, -32600, -32601];
const graphqlFields = ["data", "errors", "extensions"];

/** Returns the messages of a batch, or a single message, as an array of objects. */
const objectsIn = (json: unknown): Readonly<Record<string, unknown>>[] =>
  [json].flat().filter((one): one is Record<string, unknown> => typeof one === "object" && one !== null);

/** Returns the first error in a JSON-RPC or GraphQL response, or in a batch of responses. */
export function findRpcError(json: unknown): RpcError | undefined {
  for (const answer of objectsIn(json)) {
    const { error, errors } = answer;
    // JSON-RPC 1.0 has no `jsonrpc` field. Its error responses have a null `result`.
    if (error && ("jsonrpc" in answer || ("id" in answer && answer.result === null))) {
      const { code } = objectsIn(error)[0] ?? {};
      const message = `JSON-RPC error${code === undefined ? "" : ` ${code}`}: ${errorMessageOf(error)}`;
      return { code: "rpc_error", message, isInvalidRequest: invalidRequestCodes.includes(code) };
    }
    const isGraphql = "data" in answer || Object.keys(answer).every((field) => graphqlFields.includes(field));
    if (isGraphql && Array.isArray(errors) && typeof errors[0]?.message === "string") {
      return { code: "graphql_error", message: `GraphQL error: ${errors[0].message}`, isInvalidRequest: false };
    }
  }
  return undefined;
}

/** Counts the JSON-RPC calls in a request that require a response. Notifications have no ID and require none. */
export const countRpcCalls = (json: unknown): number =>
  objectsIn(json).filter((call) => "jsonrpc" in call && "method" in call && call.id != null).length;

/** Counts the JSON-RPC responses in a response body. */
export const countRpcResponses = (json: unknown): number =>
  objectsIn(json).filter((response) => "result" in response || "jsonrpc" in response).length;
