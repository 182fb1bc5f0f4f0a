import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { delivery } from "../../checkers/delivery/checker.ts";
import { type PeerReport, PeerReports, peerReportSchema, trackedWriters } from "../../checkers/delivery/reports.ts";
import { SampledKeys } from "../../checkers/durability/sampled-keys.ts";
import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import type { Endpoint, RunSpec } from "../../schema/run/spec.ts";
import type { ConnectOptions, Connector, Member, OperationContext, Outcome } from "../core/connector.ts";
import { type MemberRequest, parseJsonOrText } from "../core/exchange.ts";
import { MemberClient } from "../core/member-client.ts";
import { createValueGenerator } from "../core/values.ts";

/** The resolved load parameters from schema/systems/mesh.ts, in ms and bytes. */
const parametersSchema = z.strictObject({
  interval: z.number().positive(),
  valueSize: z.int().min(1),
  entries: z.int().min(0),
});

/** The timeouts for a plan to reach all peers, and for all peers to report their measurements. */
const distributeTimeoutMs = 45_000;
const reportTimeoutMs = 45_000;
/**
 * The initial delay between sending the plan and its start. It doubles if the peers need longer to receive the plan.
 */
const firstLeadMs = 2_000;
/**
 * The time added to the plan's duration, because the workers still have to join the start barrier after the plan
 * starts.
 */
const joinAllowanceMs = 300_000;
const maxConcurrentReports = 200;
const pauseMs = 100;
const requestTimeoutMs = 5_000;
/** The size of the values that operations write, regardless of the plan's value size. */
const probeBytes = 24;

/** The write schedule that is sent to a peer with `PUT /plan`. See nodes/mesh/README.md. */
interface WritePlan {
  readonly id: string;
  readonly startAtMs: number;
  readonly untilMs: number;
  readonly intervalMs: number;
  readonly peers: number;
  readonly valueBytes: number;
  readonly measure?: { readonly fromMs: number; readonly toMs: number };
}

/**
 * Connects one worker to a mesh. The peers write according to a plan that the first worker sends, and measure the
 * propagation themselves. The driver's operations go to the peers round-robin and check that each peer's copy of the
 * document is usable.
 */
export async function connect(spec: RunSpec, { worker }: ConnectOptions): Promise<Connector> {
  const { interval, valueSize, entries } = parametersSchema.parse(spec.parameters);
  const peers = spec.endpoints.map((endpoint) => new MemberClient(endpoint, { probe: "/readyz", connections: 4 }));
  // These peers are down when the load starts, and receive the plan when they sync the document.
  const late = spec.faults.flatMap((fault) =>
    fault.kind === "start" && "ordinals" in fault.target ? fault.target.ordinals : [],
  );
  let turn = 0;
  let plan: WritePlan | undefined;
  let problem: string | undefined;
  let reports: PeerReports | undefined;

  const written = new SampledKeys(spec, (place) => `w${worker}-sampled-${place}`);
  const makeValue = createValueGenerator(worker, spec.run, probeBytes);
  const next = ({ endpoint }: OperationContext): MemberClient =>
    peers[endpoint ?? turn++ % peers.length] as MemberClient;
  const keyAt = (peer: MemberClient): string => `w${worker}-${peer.endpoint.ordinal}`;
  const ask = async (
    peer: MemberClient,
    request: MemberRequest,
    { headers, remainingMs }: OperationContext,
  ): Promise<Outcome> => {
    const attempt = peer.problem ?? (await peer.attempt({ headers, ...request }, remainingMs()));
    const endpoint = peer.endpoint.ordinal;
    if (attempt.kind === "failure") return failure(attempt.code, endpoint);
    // A missing key is a valid read result.
    const ok = attempt.status < 300 || (attempt.status === 404 && request.method === "GET");
    return ok
      ? { ok, endpoint, attempts: 1 }
      : { ...failure(`http_${attempt.status}`, endpoint), answer: attempt.body };
  };
  /**
   * Writes each key on one peer only, because after concurrent writes on two peers the document may keep either value.
   */
  const write = async (context: OperationContext): Promise<Outcome> => {
    const peer = next(context);
    const { key, ...chosen } = written.forWrite(keyAt(peer), context);
    const peerKey = chosen.sampled ? `${key}-${peer.endpoint.ordinal}` : key;
    const value = makeValue(context.sequence);
    const outcome = await ask(peer, { method: "PUT", path: pathOf(peerKey), body: value }, context);
    return { ...outcome, write: { key: peerKey, ...chosen, value, lingering: false } };
  };
  return {
    operations: {
      read: (context) => {
        const peer = next(context);
        return ask(peer, { method: "GET", path: pathOf(keyAt(peer)) }, context);
      },
      write,
    },
    targetsEndpoints: true,
    requests: { read: { method: "GET", path: "/entries/{key}" }, write: { method: "PUT", path: "/entries/{key}" } },
    readBackAt: (key, member) => readBackAt(peers, key, member),
    ...(worker > 0
      ? {}
      : {
          measureBefore: async (stop) => {
            const { warmupMs, measureMs } = spec.phases;
            const limit = AbortSignal.any([stop, AbortSignal.timeout(distributeTimeoutMs)]);
            for (let leadMs = firstLeadMs; plan === undefined || plan.startAtMs < Date.now(); leadMs *= 2) {
              const startAtMs = Date.now() + leadMs;
              plan = {
                id: spec.run,
                startAtMs,
                untilMs: startAtMs + joinAllowanceMs + warmupMs + measureMs,
                intervalMs: interval,
                peers: peers.length,
                valueBytes: valueSize,
              };
              await distributePlan(peers, plan, Array(entries).fill(valueSize), limit);
            }
            return {};
          },
          measureDuring: async ({ fromMs, toMs }) => {
            if (plan === undefined) return {};
            const from = Math.round(fromMs);
            const to = Math.round(toMs);
            plan = { ...plan, untilMs: to, measure: { fromMs: from, toMs: to } };
            const limit = AbortSignal.timeout(Math.max(1, Math.round(fromMs - Date.now())));
            const running = peers.filter(({ endpoint }) => !late.includes(endpoint.ordinal));
            problem = await distributePlan(running, plan, [], limit).then(() => undefined, messageOf);
            return {};
          },
          measureAfter: async (stop, faults) => {
            if (problem !== undefined) {
              const nothing = { problem };
              return Object.fromEntries(Object.keys(delivery.metrics).map((metric) => [metric, nothing]));
            }
            const all = await collectReports(peers, AbortSignal.any([stop, AbortSignal.timeout(reportTimeoutMs)]));
            reports = new PeerReports(spec, all, spec.faults.length === 0 ? [] : await faults());
            return reports.measurements();
          },
          tables: async () => reports?.tables() ?? {},
        }),
    close: async () => {
      await Promise.all(peers.map((peer) => peer.close()));
    },
  };
}

const pathOf = (key: string): string => `/entries/${encodeURIComponent(key)}`;
const failure = (code: string, endpoint: number): Outcome => ({ ok: false, code, endpoint, attempts: 1 });

/**
 * Sends the plan to one peer and waits until it has propagated to all peers.
 *
 * @throws Error naming the peers that do not have the plan in time
 */
async function distributePlan(
  peers: readonly MemberClient[],
  plan: WritePlan,
  still: readonly number[],
  limit: AbortSignal,
): Promise<void> {
  const body = JSON.stringify({ plan, still });
  let refusal: string | undefined = "nobody was asked";
  let without = peers;
  while (without.length > 0) {
    if (limit.aborted) {
      const names = without.slice(0, 5).map(({ endpoint }) => endpoint.pod);
      const reason = refusal === undefined ? "" : `: ${refusal}`;
      throw new Error(
        `${without.length} of ${peers.length} peers do not have the plan, such as ${names.join(", ")}${reason}; their logs may say why`,
      );
    }
    if (refusal !== undefined) refusal = await sendPlanToAny(peers, body);
    const found = await Promise.all(without.map((peer) => getJson(peer, "/plan")));
    without = without.filter((_, index) => !isDeepStrictEqual(found[index], plan));
    if (without.length > 0) await sleep(pauseMs);
  }
}

/** Sends a plan to the first peer that accepts it. Returns the last error if no peer accepts it. */
async function sendPlanToAny(peers: readonly MemberClient[], body: string): Promise<string | undefined> {
  const headers = { "content-type": "application/json" };
  let reason = "";
  for (const peer of peers) {
    const result = await peer.attempt({ method: "PUT", path: "/plan", headers, body }, requestTimeoutMs);
    if (result.kind === "answer" && result.status < 300) return undefined;
    const answer =
      result.kind === "answer" ? `answers ${result.status}: ${result.body}` : `cannot be reached: ${result.code}`;
    reason = `${peer.endpoint.pod} ${answer}`;
  }
  return reason;
}

/** Fetches the reports of all peers, by ordinal. Peers that do not respond in time are omitted. */
async function collectReports(
  peers: readonly MemberClient[],
  limit: AbortSignal,
): Promise<ReadonlyMap<number, PeerReport>> {
  const reports = new Map<number, PeerReport>();
  const writers = new Set(trackedWriters(peers).map(({ endpoint }) => endpoint.pod));
  const path = writers.size < peers.length ? `/report?writers=${[...writers].join(",")}` : "/report";
  const fetchReport = async (peer: MemberClient): Promise<void> => {
    while (!limit.aborted) {
      const answer = await getJson(peer, path);
      if (answer !== undefined) {
        const report = peerReportSchema.parse(answer);
        reports.set(peer.endpoint.ordinal, {
          ...report,
          received: report.received.filter(({ writer }) => writers.has(writer)),
        });
        return;
      }
      await sleep(pauseMs);
    }
    log("warn", "a peer does not tell what it measured", { peer: peer.endpoint.pod });
  };
  // Limit the concurrency, because a custom peer may ignore the query and return a large report that covers every
  // writer.
  const left = peers.values();
  const work = async (): Promise<void> => {
    for (const peer of left) await fetchReport(peer);
  };
  await Promise.all(Array.from({ length: maxConcurrentReports }, work));
  return reports;
}

/** Sends a GET request and returns the parsed body, or undefined unless the peer responds with 200. */
async function getJson(peer: MemberClient, path: string): Promise<unknown> {
  const attempt = await peer.attempt({ method: "GET", path }, requestTimeoutMs);
  return attempt.kind === "answer" && attempt.status === 200 ? parseJsonOrText(attempt.body) : undefined;
}

/** Reads an entry from one peer's copy of the document. */
async function readBackAt(peers: readonly MemberClient[], key: string, member: number): Promise<string | null> {
  const peer = peers.find(({ endpoint }) => endpoint.ordinal === member);
  if (peer === undefined) throw new RangeError(`there is no peer ${member}`);
  const attempt = peer.problem ?? (await peer.attempt({ method: "GET", path: pathOf(key) }, requestTimeoutMs));
  if (attempt.kind === "failure") throw new Error(`${attempt.code} at ${peer.endpoint.pod}`);
  if (attempt.status === 200) return attempt.body;
  if (attempt.status === 404) return null;
  throw new Error(`${peer.endpoint.pod} answers ${attempt.status}`);
}

/** The timeout of a role query. It is enough for a hundred peers that share two cores. A hung peer counts as down. */
const roleTimeoutMs = 1_000;

/** Returns the role `peer` if the member responds within a second, and otherwise undefined. */
export async function role({ url, pod, ordinal }: Endpoint): Promise<Member | undefined> {
  return await fetch(new URL("/healthz", url), { signal: AbortSignal.timeout(roleTimeoutMs) }).then(
    () => ({ pod, ordinal, role: "peer" }),
    () => undefined,
  );
}

const moveTimeoutMs = 10_000;

/** Swaps a peer's position with another peer's and returns its new neighbors. */
export async function rewire({ url, pod }: Endpoint, over: AbortSignal): Promise<readonly string[]> {
  const signal = AbortSignal.any([over, AbortSignal.timeout(moveTimeoutMs)]);
  const answer = await fetch(new URL("/move", url), { method: "POST", signal });
  if (!answer.ok) throw new Error(`${pod} answers POST /move with ${answer.status}: ${await answer.text()}`);
  return z.object({ neighbours: z.array(z.string()) }).parse(await answer.json()).neighbours;
}
