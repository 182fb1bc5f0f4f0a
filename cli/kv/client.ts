import { setTimeout as sleep } from "node:timers/promises";
import { Agent, request } from "undici";
import { z } from "zod";
import { RunFailure } from "../../schema/errors.ts";
import { parseJsonOrText } from "../../workloads/core/exchange.ts";

/** A member of a deployed store, with a URL that is reachable from this machine. */
export interface Member {
  readonly pod: string;
  readonly url: string;
}

/** The cancellation and retry settings for one command. */
export interface RetryOptions {
  /** Cancels the command. */
  readonly signal: AbortSignal;
  /** How long to retry a request that no member accepts, in milliseconds. */
  readonly retryMs: number;
}

/** The client-side timeout. It exceeds the 5 s after which a member responds with its own timeout error. */
const responseTimeoutMs = 10_000;
const probeTimeoutMs = 1_000;
const retryDelayMs = 200;
/** The number of log entries to show. */
const shownEntries = 20;

const noPodsMessage = "none has a running pod; scale StatefulSet kv up, or see `orrery status`";

/** The HTTP status which guarantees that a request had no effect. See nodes/kv/README.md. */
const notAppliedStatus = 503;

/** Opens a new connection for each request, so that a replaced pod is reached immediately. */
const agent = new Agent({ pipelining: 0 });

interface KvRequest {
  readonly method: "GET" | "PUT" | "DELETE";
  readonly path: string;
  readonly body?: string;
}

type KvResponse = Awaited<ReturnType<typeof send>>;

const writtenSchema = z.object({ index: z.int(), existed: z.boolean().optional() });
const errorSchema = z.object({ error: z.string() });
const logSchema = z.object({
  compactedIndex: z.int(),
  appliedIndex: z.int(),
  digest: z.string(),
  entries: z.array(
    z.object({
      index: z.int(),
      operation: z.string(),
      key: z.string(),
      proposal: z.string(),
      /** The start of a written value, percent-encoded. Earlier images report neither this field nor the size. */
      value: z.string().optional(),
      valueSize: z.int().optional(),
    }),
  ),
});
const statusSchema = z.object({
  role: z.string(),
  leader: z.int().nullable(),
  decidedIndex: z.int(),
  compactedIndex: z.int(),
  configurationId: z.int(),
  keys: z.int(),
  members: z.array(z.int()),
});

/** The newest entries of a member's log. */
export type MemberLog = z.output<typeof logSchema> & { readonly member: string };

/** A member's view of itself and its group, or the reason why that view is unavailable. */
export interface MemberStatus {
  readonly pod: string;
  readonly view?: z.output<typeof statusSchema>;
  readonly problem?: string;
}

/**
 * An interactive client for the key-value store. It sends requests one at a time and reports failures in readable
 * messages.
 */
export class KvClient {
  readonly #members: () => Promise<readonly Member[]>;

  /** @param members Returns the members that currently have a running pod. */
  constructor(members: () => Promise<readonly Member[]>) {
    this.#members = members;
  }

  /** Writes a value through the given member, or through any ready member if `pod` is undefined. */
  async put(key: string, value: string, pod: string | undefined, retry: RetryOptions) {
    return await this.#write({ method: "PUT", path: pathOf(key), body: value }, pod, retry);
  }

  async delete(key: string, pod: string | undefined, retry: RetryOptions) {
    return await this.#write({ method: "DELETE", path: pathOf(key) }, pod, retry);
  }

  /**
   * Reads the latest value through any ready member. If `pod` is set, it reads that member's local value, which may be
   * stale.
   */
  async get(key: string, pod: string | undefined, retry: RetryOptions) {
    const path = pod === undefined ? pathOf(key) : `${pathOf(key)}?local=true`;
    const answer = await this.#request({ method: "GET", path }, pod, retry);
    if (answer.status !== 200 && answer.status !== 404) throw responseError(answer);
    return { key, value: answer.status === 200 ? answer.text : null, member: answer.member.pod };
  }

  /** Returns the newest log entries that a member has applied. */
  async log(pod: string | undefined, retry: RetryOptions): Promise<MemberLog> {
    const { member, text } = await this.#request({ method: "GET", path: "/debug/log?limit=0" }, pod, retry);
    const from = Math.max(0, logSchema.parse(JSON.parse(text)).appliedIndex - shownEntries);
    const newest = await this.#request({ method: "GET", path: `/debug/log?from=${from}` }, member.pod, retry);
    return { member: member.pod, ...logSchema.parse(JSON.parse(newest.text)) };
  }

  async status({ signal }: RetryOptions): Promise<MemberStatus[]> {
    const views = (await this.#members()).map(async (member) => {
      const { pod } = member;
      try {
        const { text } = await send(member, { method: "GET", path: "/status" }, signal, probeTimeoutMs);
        return { pod, view: statusSchema.parse(JSON.parse(text)) };
      } catch (error) {
        signal.throwIfAborted();
        return { pod, problem: errorText(error) };
      }
    });
    return await Promise.all(views);
  }

  async #write(call: KvRequest, pod: string | undefined, retry: RetryOptions) {
    const answer = await this.#request(call, pod, retry);
    if (answer.status !== 200) throw responseError(answer);
    return { ...writtenSchema.parse(JSON.parse(answer.text)), member: answer.member.pod };
  }

  /**
   * Sends a request to the given member, or to any ready member. It retries while no member is available, and after a
   * response which guarantees that the request had no effect.
   */
  async #request(call: KvRequest, pod: string | undefined, { signal, retryMs }: RetryOptions): Promise<KvResponse> {
    const endMs = performance.now() + retryMs;
    for (;;) {
      const member = await this.#findMember(pod, signal).catch((error: unknown) => {
        signal.throwIfAborted();
        if (!(error instanceof RunFailure) || performance.now() > endMs) throw error;
        return undefined;
      });
      if (member !== undefined) {
        const answer = await send(
          member,
          call,
          signal,
          Math.max(responseTimeoutMs, Math.round(endMs - performance.now())),
        );
        if (answer.status !== notAppliedStatus || performance.now() > endMs) return answer;
      }
      await sleep(retryDelayMs, undefined, { signal });
    }
  }

  /**
   * Returns the named member or, without a name, the first member that reports ready.
   *
   * @throws RunFailure if there is currently no such member. A member that has just joined is listed after a short
   * delay.
   */
  async #findMember(pod: string | undefined, signal: AbortSignal): Promise<Member> {
    const members = await this.#members();
    if (pod === undefined) {
      return await Promise.any(members.map((member) => requireReady(member, signal))).catch(
        ({ errors }: AggregateError) => {
          throw new RunFailure(`no member is available: ${errors.map(errorText).join("; ") || noPodsMessage}`);
        },
      );
    }
    const member = members.find((one) => one.pod === pod);
    if (member !== undefined) return member;
    const others = members.map((one) => one.pod).join(", ");
    throw new RunFailure(`${pod} is not running; ${others === "" ? noPodsMessage : `there are ${others}`}`);
  }
}

const pathOf = (key: string): string => `/kv/${encodeURIComponent(key)}`;

async function requireReady(member: Member, signal: AbortSignal): Promise<Member> {
  const answer = await send(member, { method: "GET", path: "/readyz" }, signal, probeTimeoutMs);
  if (answer.status !== 200) throw responseError(answer);
  return member;
}

/** Extracts the error message from a response body, or returns undefined if it has none. */
export const parseErrorMessage = (text: string): string | undefined =>
  errorSchema.safeParse(parseJsonOrText(text)).data?.error;

const errorText = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** Converts an error response to a failure that contains the member's error message. */
function responseError({ member, status, text }: KvResponse): RunFailure {
  return new RunFailure(`${member.pod}: ${parseErrorMessage(text) ?? `HTTP ${status} ${text.slice(0, 200)}`}`);
}

async function send(member: Member, call: KvRequest, signal: AbortSignal, limitMs: number) {
  const limit = AbortSignal.timeout(limitMs);
  const { method, path, body = null } = call;
  try {
    const { statusCode, body: answer } = await request(new URL(path, member.url), {
      dispatcher: agent,
      method,
      body,
      signal: AbortSignal.any([signal, limit]),
      headersTimeout: 0,
      bodyTimeout: 0, // The abort signal enforces the timeout.
    });
    return { member, status: statusCode, text: await answer.text() };
  } catch (error) {
    signal.throwIfAborted();
    const reason = limit.aborted
      ? `has not responded for ${Math.round(limitMs / 1000)} s`
      : `did not respond: ${errorText(error)}`;
    const writeWarning = method === "GET" ? "" : "; the write may still be applied, `get` shows whether it was";
    throw new RunFailure(`${member.pod} ${reason}${writeWarning}`, { cause: error });
  }
}
