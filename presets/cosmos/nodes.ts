import { messageOf } from "../../schema/errors.ts";
import type { Deadline } from "../../workloads/core/deadline.ts";
import { RpcError } from "../../workloads/core/rpc-error.ts";
import { type CosmosNode, QueryError } from "./node.ts";

/** A node that has not responded is tried last for this time. */
const avoidMs = 3_000;
export const retryMs = 200;

export const sleep = (ms: number): Promise<undefined> => new Promise((resolve) => setTimeout(resolve, ms, undefined));

/** Returns the result of a promise, or undefined if it has none within the time limit. */
export async function within<Result>(limitMs: number, promise: Promise<Result>): Promise<Result | undefined> {
  const late = Promise.withResolvers<undefined>();
  const timer = setTimeout(() => late.resolve(undefined), Math.max(0, limitMs));
  return await Promise.race([promise, late.promise]).finally(() => clearTimeout(timer));
}

/** Spreads requests over the nodes that respond. */
export class Nodes {
  readonly all: readonly CosmosNode[];
  readonly #avoidedUntilMs = new Map<CosmosNode, number>();
  #turn = 0;

  constructor(nodes: readonly CosmosNode[]) {
    this.all = nodes;
  }

  /** Returns the nodes in the order in which to try them. Each call starts with another one. */
  inTurn(): CosmosNode[] {
    const isAvoided = (node: CosmosNode) => (this.#avoidedUntilMs.get(node) ?? 0) > performance.now();
    const usable = this.all.filter((node) => !isAvoided(node));
    const first = this.#turn++ % Math.max(1, usable.length);
    return [...usable.slice(first), ...usable.slice(0, first), ...this.all.filter(isAvoided)];
  }

  /** Sends requests to one node, and avoids the node if it does not respond. */
  async ask<Result extends object>(node: CosmosNode, limitMs: number, request: () => Promise<Result>): Promise<Result> {
    try {
      const result = await within(limitMs, request());
      if (result === undefined) throw new Error(`no answer within ${Math.round(limitMs)} ms`);
      return result;
    } catch (error) {
      if (!isAnswer(error)) this.#avoidedUntilMs.set(node, performance.now() + avoidMs);
      throw error;
    }
  }

  /**
   * Tries the nodes in turn until one returns a result.
   *
   * @throws Error with the last problem if the deadline passes
   */
  async read<Result extends object>(
    deadline: Deadline,
    request: (node: CosmosNode) => Promise<Result>,
  ): Promise<Result> {
    let problem: string | undefined;
    while (deadline.remainingMs() > 0) {
      for (const node of this.inTurn()) {
        try {
          return await this.ask(node, deadline.remainingMs(), () => request(node));
        } catch (error) {
          // The last request is often cut short by the deadline, which says less than an earlier error.
          if (problem === undefined || deadline.remainingMs() > retryMs)
            problem = `${node.endpoint.pod}: ${messageOf(error)}`;
        }
        if (deadline.remainingMs() <= 0) break;
      }
      await sleep(Math.max(0, Math.min(retryMs, deadline.remainingMs())));
    }
    throw new Error(problem ?? "there was no time");
  }
}

/** Returns true for an error that the node itself has returned. */
export const isAnswer = (error: unknown): boolean => error instanceof RpcError || error instanceof QueryError;
