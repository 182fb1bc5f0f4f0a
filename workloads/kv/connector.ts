import { Agent } from "undici";
import { z } from "zod";
import { withEarlierWrites } from "../../checkers/durability/earlier-writes.ts";
import { GuardedKeys } from "../../checkers/durability/guarded-keys.ts";
import { type ChosenKey, SampledKeys } from "../../checkers/durability/sampled-keys.ts";
import type { Endpoint, RunSpec } from "../../schema/run/spec.ts";
import { keyDistribution } from "../../schema/systems/system.ts";
import { plannedValueSizes, sizeAtQuantile } from "../../schema/workload/value-sizes.ts";
import type { ConnectOptions, Connector, Member, OperationContext, Outcome } from "../core/connector.ts";
import type { Attempt, MemberRequest, MemberResponse } from "../core/exchange.ts";
import { createSocketConnector } from "../core/http-connection.ts";
import { keyChoice } from "../core/key-distributions.ts";
import { MemberClient } from "../core/member-client.ts";
import { type Asked, Members } from "../core/member-routing.ts";
import { seededRandom } from "../core/random.ts";
import { createValueGenerator } from "../core/values.ts";
import { followFeed } from "./feed.ts";
import { fetchStatus } from "./status.ts";

export { dataFormat, group, resize } from "./group.ts";

const readBackTimeoutMs = 5_000;
/** The maximum total size of values in flight, so that an outage does not exhaust the driver's memory. */
const maxBytesInFlight = 48 * 2 ** 20;

/** The resolved load parameters from schema/systems/kv.ts. Sizes are in bytes. */
const parametersSchema = z.strictObject({
  keys: z.int().min(1),
  valueSize: plannedValueSizes,
  distribution: keyDistribution,
});

/** Connects one worker to a replicated key-value network, in which every member accepts every request. */
export async function connect(spec: RunSpec, { worker }: ConnectOptions): Promise<Connector> {
  const parameters = parametersSchema.parse(spec.parameters);
  const members = createMemberPool(spec, worker, sizeAtQuantile(parameters.valueSize, 1));
  const choose = keyChoice(parameters);
  const keyPrefix = `w${worker}-`;
  const keyOf = (context: OperationContext): string => keyPrefix + choose(context.random);
  const deletes = spec.operations.delete !== undefined;
  const guarded = new GuardedKeys(spec);
  const written = new SampledKeys(spec, (place) => `${keyPrefix}sampled-${place}`, deletes, guarded);
  const makeValue = createValueGenerator(worker, spec.run, parameters.valueSize);

  const connector: Connector = {
    operations: {
      put: async (context) => {
        const chosen = guarded.forWrite(written.forWrite(keyOf(context), context), context);
        // The body is created lazily, so that queued requests hold no value in memory.
        const body = () => makeValue(context.sequence);
        const asked = await sendOperation(members, { method: "PUT", path: pathOf(chosen.key), body }, context);
        return writeOutcome(chosen, body(), asked);
      },
      delete: async (context) => {
        const chosen = guarded.forWrite(written.forDelete(keyOf(context), context), context);
        return writeOutcome(
          chosen,
          null,
          await sendOperation(members, { method: "DELETE", path: pathOf(chosen.key) }, context),
        );
      },
      get: async (context) => {
        const key = guarded.forRead(keyOf(context));
        const asked = await sendOperation(members, { method: "GET", path: pathOf(key) }, context);
        const outcome = outcomeOf(asked);
        return outcome.ok ? { ...outcome, read: { key, value: readValueOf(asked.attempt) } } : outcome;
      },
      /** Reads one member's local value, which may be stale. */
      get_local: async (context) => {
        const key = guarded.forRead(keyOf(context));
        const asked = await sendOperation(members, { method: "GET", path: `${pathOf(key)}?local=true` }, context);
        const outcome = outcomeOf(asked);
        return outcome.ok ? { ...outcome, staleRead: { key, value: readValueOf(asked.attempt) } } : outcome;
      },
    },
    targetsEndpoints: true,
    requests: {
      put: { method: "PUT", path: "/kv/{key}" },
      delete: { method: "DELETE", path: "/kv/{key}" },
      get: { method: "GET", path: "/kv/{key}" },
      get_local: { method: "GET", path: "/kv/{key}?local=true" },
    },
    readBackAt: async (key, member) => {
      const attempt = await members.requestMember(member, { method: "GET", path: pathOf(key) }, readBackTimeoutMs);
      if (attempt.kind === "answer" && (attempt.status === 200 || attempt.status === 404)) return readValueOf(attempt);
      throw new Error(`${attempt.kind === "failure" ? attempt.code : errorCodeOf(attempt)} at member ${member}`);
    },
    observe: (feed, signal) => followFeed(feed, keyPrefix, signal),
    close: () => members.close(),
  };
  return await withEarlierWrites(connector, written, spec);
}

/** Creates the round-robin member pool. The seed determines the first member. */
function createMemberPool({ endpoints, seed }: RunSpec, worker: number, valueBytes: number): Members {
  const share = Math.floor(maxBytesInFlight / endpoints.length / valueBytes);
  const connections = Math.min(128, Math.max(4, share));
  const clients = endpoints.map((endpoint) => new MemberClient(endpoint, { probe: "/readyz", connections }));
  return new Members(clients, seededRandom(seed, worker).below(endpoints.length));
}

const sendOperation = (
  members: Members,
  request: MemberRequest,
  { headers, endpoint, remainingMs }: OperationContext,
): Promise<Asked> =>
  endpoint === undefined
    ? members.request({ ...request, headers }, remainingMs)
    : members.probe(endpoint, request, remainingMs());

/** @param value The value written, or null for a delete */
function writeOutcome(chosen: ChosenKey, value: string | null, asked: Asked): Outcome {
  const event = eventOf(asked.attempt);
  return {
    ...outcomeOf(asked, value === null),
    write: { ...chosen, value, lingering: asked.lingering, ...(isRefused(asked) && { refused: true }) },
    ...(event === undefined ? {} : { event }),
  };
}

const pathOf = (key: string): string => `/kv/${encodeURIComponent(key)}`;

/** @param mayBeAbsent Whether 404 counts as a success, meaning that the key has no value. It is false for a put. */
function outcomeOf({ attempt, member, attempts, failedAt }: Asked, mayBeAbsent = true): Outcome {
  const endpoint = member.endpoint.ordinal;
  if (attempt.kind === "failure") {
    return { ok: false, code: attempt.code, endpoint, attempts };
  }
  const ok = attempt.status === 200 || (attempt.status === 404 && mayBeAbsent);
  return ok
    ? { ok, endpoint, attempts, ...(failedAt !== undefined && { failedAt }) }
    : { ok, code: errorCodeOf(attempt), answer: attempt.body, endpoint, attempts };
}

/** Returns the value in a GET response, or null if the key does not exist. */
const readValueOf = (attempt: Attempt): string | null =>
  attempt.kind === "answer" && attempt.status === 200 ? attempt.body : null;

/** The statuses of writes that were certainly not applied. See nodes/kv/README.md. */
const refusedStatuses = [400, 413, 503, 507];

function isRefused({ attempt, attempts, lingering }: Asked): boolean {
  const never = attempt.kind === "failure" ? !attempt.sent : refusedStatuses.includes(attempt.status);
  return attempts === 0 || (never && !lingering);
}

const writtenSchema = z.object({ index: z.int() });

/** Returns the event ID of an acknowledged write: its log index, which is the same on every member. */
function eventOf(attempt: Attempt): string | undefined {
  if (attempt.kind !== "answer" || attempt.status !== 200) {
    return undefined;
  }
  return String(writtenSchema.parse(JSON.parse(attempt.body)).index);
}

const errorSchema = z.object({ code: z.string().regex(/^[a-z][a-z0-9_]{0,31}$/) });

/** Returns the error code from the response body, or a code based on the HTTP status if the body has none. */
function errorCodeOf({ status, body }: MemberResponse): string {
  try {
    return errorSchema.parse(JSON.parse(body)).code;
  } catch {
    return `http_${status}`; // The body has an unexpected format.
  }
}

const statusSchema = z.object({
  role: z.string(),
  leader: z.int().nullable(),
  members: z.array(z.int()),
});

/** The timeout of a role query. A healthy member responds in time, and a hung member counts as down. */
const roleTimeoutMs = 250;
const roleQueryOptions = {
  limitMs: roleTimeoutMs,
  dispatcher: new Agent({ connections: 4, pipelining: 1, connect: createSocketConnector(roleTimeoutMs) }),
};

/**
 * Returns a member's role and leader from `GET /status`. Returns undefined if it does not respond within 250 ms or has
 * left the group.
 */
export async function role(endpoint: Endpoint): Promise<Member | undefined> {
  const { pod, ordinal } = endpoint;
  const status = await fetchStatus(endpoint, statusSchema, roleQueryOptions);
  if (!status?.members.includes(ordinal)) return undefined;
  const { leader, role, members } = status;
  return { pod, ordinal, role, members: members.length, leader: leader === null ? null : podOfPid(endpoint, leader) };
}

/**
 * Returns the pod name for a member's pid, which is its ordinal plus 1. The pod names of a group differ only in the
 * ordinal.
 */
function podOfPid({ pod, ordinal }: Endpoint, pid: number): string {
  return `${pod.slice(0, pod.length - String(ordinal).length)}${pid - 1}`;
}
