import { z } from "zod";
import { withEarlierWrites } from "../../checkers/durability/earlier-writes.ts";
import { GuardedKeys } from "../../checkers/durability/guarded-keys.ts";
import { type ChosenKey, SampledKeys } from "../../checkers/durability/sampled-keys.ts";
import { messageOf } from "../../schema/errors.ts";
import { isGroupPod, withoutGroupPods } from "../../schema/network/groups.ts";
import type { Endpoint, RunSpec } from "../../schema/run/spec.ts";
import { portOf } from "../../schema/systems/custom-pods.ts";
import { methodOf, type Operation } from "../../schema/systems/custom-requests.ts";
import { keyDistribution } from "../../schema/systems/system.ts";
import { plannedValueSizes } from "../../schema/workload/value-sizes.ts";
import type { ConnectOptions, Connector, OperationContext, Outcome } from "../core/connector.ts";
import type { Attempt, MemberRequest, MemberResponse } from "../core/exchange.ts";
import { keyChoice } from "../core/key-distributions.ts";
import type { LedgerConnector } from "../core/ledger-reader.ts";
import { MemberClient } from "../core/member-client.ts";
import { Members } from "../core/member-routing.ts";
import { hashText, seededRandom } from "../core/random.ts";
import { createValueGenerator } from "../core/values.ts";
import { type ConnectorClient, connectorClient } from "./connector-client.ts";
import { LatencyTracker } from "./latency-tracker.ts";
import { clientOf, clientSchema } from "./parameters.ts";
import { compileResponseParser, compileTransaction, type ParsedResponse } from "./parse-response.ts";
import { PortWatch } from "./port-watch.ts";
import { prepareNetwork } from "./prepare.ts";
import { connectPreset } from "./preset.ts";
import { compileRequest, secretHeaderValues, urlWithPort } from "./requests.ts";
import { compileRetryDecision } from "./retry-decision.ts";

export { blocks } from "./blocks.ts";
export { role } from "./role.ts";
export { trials } from "./trial-requests.ts";

const readBackTimeoutMs = 5_000;

const parametersSchema = clientSchema.extend({
  keys: z.int().min(1),
  valueSize: plannedValueSizes,
  distribution: keyDistribution, // Specs from older versions lack this field.
});

type CustomParameters = z.output<typeof parametersSchema>;

/** Connects one worker to a custom network. */
export async function connect(spec: RunSpec, options: ConnectOptions): Promise<LedgerConnector> {
  const parameters = parametersSchema.parse(spec.parameters);
  if (options.worker === 0) await prepareNetwork(parameters, spec.endpoints[0], undefined, options.connectorFailed);
  const endpoints = spec.endpoints.filter((endpoint) => receives(endpoint, parameters.preset ?? {}));
  const signed = await connectPreset(parameters, { ...options, spec, endpoints });
  const described = await connectDescribed(spec, parameters, options);
  if (signed === undefined) return described;
  return {
    ...signed,
    ...described,
    operations: { ...signed.operations, ...described.operations },
    requests: { ...signed.requests, ...described.requests },
    close: async () => {
      await Promise.all([signed.close(), described.close()]);
    },
  };
}

/** Connects the operations that the experiment describes. */
async function connectDescribed(
  spec: RunSpec,
  parameters: CustomParameters,
  { worker }: ConnectOptions,
): Promise<Connector> {
  const choose = keyChoice(parameters);
  const first = seededRandom(spec.seed, worker).below(withoutGroupPods(spec.endpoints).length);
  const prefix = `w${worker}-`;
  const makeValue = createValueGenerator(worker, spec.run, parameters.valueSize);
  const { operations } = parameters;
  const deletes = Object.keys(spec.operations).some((name) => operations[name]?.deletes);
  const guarded = new GuardedKeys(spec);
  const written = new SampledKeys(spec, (place) => `${prefix}sampled-${place}`, deletes, guarded);
  const keyFor = ({ writes, deletes }: Operation, context: OperationContext): ChosenKey => {
    const key = prefix + choose(context.random);
    if (!writes && !deletes) return { key: guarded.forRead(key) };
    return guarded.forWrite(writes ? written.forWrite(key, context) : written.forDelete(key, context), context);
  };
  const pools = new Map<string, Members>();
  const portWatches = new Map<string, PortWatch>();
  const { connector: userConnector } = parameters;
  const senderFor = async (operation: Operation, parse: ResponseParser): Promise<OperationSender> => {
    const { to } = operation;
    const endpoints = spec.endpoints.filter((endpoint) => receives(endpoint, operation));
    if (endpoints.length === 0) throw new Error(`the run specification has no pod of the group ${to}`);
    const client = clientOf(parameters, to);
    const port = portOf(client.ports, operation.port);
    const destination = `${to ?? ""} ${port}`;
    if (operation.call !== undefined && userConnector !== undefined) {
      const members = await Promise.all(
        endpoints.map((endpoint) => connectorClient(userConnector, endpoint, client, port)),
      );
      const watch = portWatches.get(destination) ?? new PortWatch(endpoints, port);
      portWatches.set(destination, watch);
      return createConnectorSender(operation.call, members, watch, first);
    }
    // Operations with the same destination and health probe share a pool.
    const probe = healthProbeOf(operation, client);
    const id = `${destination} ${probe?.method} ${probe?.path}`;
    const read = Object.values(operations).find(
      (one) => one.reads !== undefined && one.call === undefined && one.to === to && one.port === operation.port,
    );
    const probes = { probe, knownRequest: read && compileRequest(read)({ key: `${prefix}unwritten`, value: "" }) };
    const members =
      pools.get(id) ??
      new Members(
        endpoints.map((endpoint) => new MemberClient(endpoint, { url: urlWithPort(endpoint, port), ...probes })),
        first,
      );
    pools.set(id, members);
    return createHttpSender(operation, parse, members);
  };
  const compile = async (operation: Operation): Promise<CompiledOperation> => {
    const parse = compileResponseParser(operation);
    const callsProgram = operation.call !== undefined && typeof userConnector === "object";
    return new CompiledOperation(operation, parse, await senderFor(operation, parse), callsProgram);
  };
  const compiled = await Promise.all(
    Object.entries(operations).map(async ([name, operation]) => [name, await compile(operation)] as const),
  );
  // Prefer a linearizable read. A possibly stale read also works, because read-back repeats it until it shows the
  // write.
  const reads = compiled.map(([, operation]) => operation).filter(({ described }) => described.reads !== undefined);
  const readers = [...reads.filter(({ described }) => isLinearizableRead(described)), ...reads];
  // The members are read back even if only groups receive reads.
  if (readers[0] !== undefined && reads.every(({ described }) => described.to !== undefined))
    readers.push(await compile({ ...readers[0].described, to: undefined }));
  const usedReads = new Set(compiled.flatMap(([name, operation]) => (name in spec.operations ? operation : [])));
  const endpointsByOrdinal = new Map(spec.endpoints.map((endpoint) => [endpoint.ordinal, endpoint]));
  const readBackAt = async (key: string, ordinal: number): Promise<string | null> => {
    const endpoint = endpointsByOrdinal.get(ordinal);
    const own = endpoint === undefined ? [] : readers.filter(({ described }) => receives(endpoint, described));
    const [preferred] = own;
    if (preferred === undefined) throw new Error(`no operation reads from member ${ordinal}`);
    // Each read of the workload gets a share of the keys, because it may have its own copy of the data, such as a cache.
    const candidates = [...new Set([preferred, ...own.filter((reader) => usedReads.has(reader))])];
    const reader = candidates[hashText(key) % candidates.length] ?? preferred;
    if (reader === preferred) return await preferred.readBackAt(key, ordinal);
    return await reader.readBackAt(key, ordinal).catch(() => preferred.readBackAt(key, ordinal));
  };

  const connector: Connector = {
    operations: Object.fromEntries(
      compiled.map(([name, operation]) => [
        name,
        (context: OperationContext) =>
          operation.execute(context, keyFor(operation.described, context), makeValue(context.sequence)),
      ]),
    ),
    targetsEndpoints: true,
    requests: Object.fromEntries(Object.entries(operations).map(([name, operation]) => [name, methodOf(operation)])),
    ...(readers.length > 0 && { readBackAt }),
    secrets: Object.values(operations).flatMap(secretHeaderValues),
    close: async () => {
      for (const watch of portWatches.values()) watch.close();
      await Promise.all([...pools.values()].map((members) => members.close()));
    },
  };
  return await withEarlierWrites(connector, written, spec);
}

/** Returns whether an operation is sent to a pod: to the pods of its group, or else to the members. */
const receives = (endpoint: Endpoint, { to }: Pick<Operation, "to">): boolean =>
  isGroupPod(endpoint) ? endpoint.group === to : to === undefined;

/** Returns whether an operation is a read that must return the latest value. */
const isLinearizableRead = (operation: Operation | undefined): boolean =>
  operation?.reads !== undefined && operation.mayBeStale !== true;

/**
 * Returns the request that detects when a member serves an operation again. It is a request that the experiment
 * describes for the operation's port. Linearizable reads ignore `ready`, so that they also reach unready members.
 * Without such a request, the result is undefined.
 */
function healthProbeOf(
  operation: Operation,
  { ports, ready, chain }: ReturnType<typeof clientOf>,
): MemberRequest | undefined {
  const hasSamePort = ({ port }: Pick<Operation, "port">) => portOf(ports, port) === portOf(ports, operation.port);
  const readiness = isLinearizableRead(operation) ? undefined : ready;
  if (readiness !== undefined && hasSamePort(readiness)) return { method: "GET", path: readiness.get };
  if (chain !== undefined && chain.head.call === undefined && hasSamePort(chain.head))
    return compileRequest(chain.head)({});
  return undefined;
}

/** The result of sending an operation, over HTTP or through a user-defined connector. */
interface Reply {
  readonly attempt: Attempt;
  /** The ordinal of the last member tried. */
  readonly endpoint: number;
  readonly attempts: number;
  /** Whether an attempt before the last one may still take effect. */
  readonly lingering: boolean;
  /** See `Asked.earlier`. */
  readonly earlier?: MemberResponse | undefined;
  readonly failedAt?: number | undefined;
}

type ResponseParser = (answer: MemberResponse) => ParsedResponse;

type OperationSender = (
  values: { readonly key: string; readonly value: string },
  context: SendContext,
) => Promise<Reply>;
interface SendContext
  extends Pick<OperationContext, "remainingMs">,
    Partial<Pick<OperationContext, "headers" | "endpoint">> {
  /** The ordinal of the only member to try, unless it appears to be down. By default, any member may serve the request. */
  readonly member?: number;
}

/**
 * Returns a sender that uses HTTP. POST and PATCH are not idempotent, so they are resent only if the experiment
 * describes their effect or sets `resendAfter`.
 */
function createHttpSender(operation: Operation, parse: ResponseParser, members: Members): OperationSender {
  const makeRequest = compileRequest(operation);
  const { writes, deletes, reads, post, patch, resendAfter, transaction } = operation;
  const pace = new LatencyTracker();
  const isSuccess = (answer: MemberResponse): boolean => !("code" in parse(answer));
  const isRepeatable = (post ?? patch) === undefined || (writes ?? deletes ?? reads ?? resendAfter) !== undefined;
  const retries = {
    once: !isRepeatable || resendAfter === "never" || transaction !== undefined,
    ...(typeof resendAfter === "number" && { resendAfterMs: resendAfter }),
    isNormallyQuick: () => pace.isQuick,
    isSuccess,
    bearing: compileRetryDecision(parse),
  };
  return async (values, { headers, remainingMs, endpoint, member: only }) => {
    const request = makeRequest(values);
    const sent = { ...request, ...retries, headers: { ...headers, ...request.headers } };
    if (only !== undefined) {
      const attempt = await members.requestMember(only, sent, remainingMs());
      return { attempt, endpoint: only, attempts: 1, lingering: false };
    }
    const asked =
      endpoint === undefined ? members.request(sent, remainingMs) : members.probe(endpoint, sent, remainingMs());
    const { attempt, member, attempts, lingering, earlier, failedAt, tookMs = 0 } = await asked;
    if (attempt.kind === "answer" && isSuccess(attempt)) pace.succeeded(tookMs);
    return { attempt, endpoint: member.endpoint.ordinal, attempts, lingering, earlier, failedAt };
  };
}

/**
 * Returns a sender that calls a user-defined connector round-robin, and avoids the members that are down. It tries the
 * next member only after a failure that had no effect.
 */
function createConnectorSender(
  name: string,
  members: readonly ConnectorClient[],
  watch: PortWatch,
  first: number,
): OperationSender {
  let turn = first;
  return async (values, { remainingMs, endpoint: probed, member: only = probed }) => {
    const eligible = only === undefined ? members : members.filter(({ endpoint }) => endpoint.ordinal === only);
    const available = eligible.filter(({ endpoint }) => !watch.isDown(endpoint));
    const asked = available.length > 0 ? available : eligible;
    const start = turn++;
    for (let attempts = 1; ; attempts += 1) {
      const member = asked[(start + attempts - 1) % asked.length] as ConnectorClient;
      const attempt = await member.call(name, values, remainingMs());
      if (attempt.kind === "failure") watch.reportFailure(member.endpoint);
      const isOver = attempt.kind === "answer" || attempt.sent || attempts === asked.length || remainingMs() <= 0;
      if (isOver) return { attempt, endpoint: member.endpoint.ordinal, attempts, lingering: false };
    }
  };
}

/** One operation of the experiment, ready to be sent. */
class CompiledOperation {
  readonly described: Operation;
  readonly #send: OperationSender;
  readonly #parse: ResponseParser;
  readonly #transactionOf: ReturnType<typeof compileTransaction> | undefined;
  /** True once a request has read its key. Keys that the network never receives are not accounts. */
  #usesKey = false;
  /** A program receives every key, so it names the sender of a transaction itself. */
  readonly #callsProgram: boolean;

  constructor(operation: Operation, parse: ResponseParser, ask: OperationSender, callsProgram: boolean) {
    this.#callsProgram = callsProgram;
    this.described = operation;
    this.#send = ask;
    this.#parse = parse;
    this.#transactionOf = operation.transaction === undefined ? undefined : compileTransaction(operation.transaction);
  }

  async execute(context: OperationContext, chosen: ChosenKey, value: string): Promise<Outcome> {
    const { key } = chosen;
    const { writes, deletes } = this.described;
    const reply = await this.#send(this.#valuesOf(key, value), context);
    const { outcome: answered, found } = this.#interpret(reply);
    const outcome = this.#withTransaction(answered, { key, value }, reply);
    if (writes === undefined && deletes === undefined) {
      if (!outcome.ok || this.described.reads === undefined) return outcome;
      const read = { key, value: found ?? null };
      return isLinearizableRead(this.described) ? { ...outcome, read } : { ...outcome, staleRead: read };
    }
    const { attempt, attempts, lingering } = reply;
    const refused = attempts === 0 || (attempts === 1 && attempt.kind === "failure" && !attempt.sent);
    // A write that got an error response may still have taken effect, because the system's semantics are unknown.
    const write = { ...chosen, value: writes ? value : null, lingering, ...(refused && { refused }) };
    return { ...outcome, write };
  }

  #valuesOf(key: string, value: string): Parameters<OperationSender>[0] {
    if (this.#usesKey || this.#callsProgram || this.#transactionOf === undefined) return { key, value };
    const readKey = (): string => {
      this.#usesKey = true;
      return key;
    };
    return {
      get key() {
        return readKey();
      },
      value,
    };
  }

  /**
   * Adds the transaction ID to an outcome. An acknowledged transaction without an ID cannot be looked up, so its
   * operation fails.
   */
  #withTransaction(outcome: Outcome, values: Parameters<OperationSender>[0], { attempt }: Reply): Outcome {
    if (this.#transactionOf === undefined) return outcome;
    try {
      const transaction =
        attempt.transaction ?? this.#transactionOf(values, attempt.kind === "answer" ? attempt : undefined);
      const sender = attempt.sender ?? (this.#usesKey ? values.key : undefined);
      return { ...outcome, transaction, ...(sender !== undefined && { sender }) };
    } catch (error) {
      return outcome.ok ? { ...outcome, ok: false, code: "unexpected_answer", message: messageOf(error) } : outcome;
    }
  }

  async readBackAt(key: string, member: number): Promise<string | null> {
    const endMs = performance.now() + readBackTimeoutMs;
    const reply = await this.#send({ key, value: "" }, { member, remainingMs: () => endMs - performance.now() });
    const { outcome, found } = this.#interpret(reply);
    if (outcome.ok) return found ?? null;
    throw new Error(`${outcome.code} at member ${member}`);
  }

  #interpret({ attempt, endpoint, attempts, earlier, failedAt }: Reply): {
    readonly outcome: Outcome;
    readonly found?: string | null;
  } {
    const parsed =
      attempt.kind === "failure" ? { code: attempt.code, problem: attempt.message ?? "" } : this.#parse(attempt);
    if (!("code" in parsed))
      return { outcome: { ok: true, endpoint, attempts, ...(failedAt !== undefined && { failedAt }) }, ...parsed };
    const before = earlier && this.#parse(earlier);
    const message =
      before === undefined || !("code" in before) || before.problem === parsed.problem
        ? parsed.problem
        : `${before.problem}; after resending: ${parsed.problem || parsed.code}`;
    const answer = attempt.kind === "answer" ? attempt : earlier;
    return {
      outcome: { ok: false, code: parsed.code, message, ...(answer && { answer: answer.body }), endpoint, attempts },
    };
  }
}
