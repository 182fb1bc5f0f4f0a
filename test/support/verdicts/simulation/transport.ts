/** Carries the driver's requests to simulated members, in place of TCP connections. */
import { type Dispatcher, errors } from "undici";
import type { Endpoint } from "../../../../schema/run/spec.ts";
import { sleepUntil } from "../../../../workloads/core/clock.ts";
import { UnreadableResponseError } from "../../../../workloads/core/connector.ts";
import type { Connection } from "../../../../workloads/core/http-connection.ts";
import { type Member, type Outage, restarts } from "../timeline.ts";
import type { Program, Response, World } from "./world.ts";

const latencyMs = 2;
const connectTimeoutMs = 2_000;
const refused = Object.assign(new Error("connection refused"), { code: "ECONNREFUSED" });
const unresolved = Object.assign(new Error("getaddrinfo EAI_AGAIN"), { code: "EAI_AGAIN" });
const reset = new Error("connection reset");

export const endpointOf = ({ ordinal, pod }: Member): Endpoint => ({
  group: "member",
  ordinal,
  pod,
  url: `http://${pod}:8080`,
});

/** Resolves a member's name for a new connection. A lookup that hangs succeeds if DNS returns in time. */
async function lookUp(world: World, limitMs: number): Promise<void> {
  const outage = world.clusterOutage;
  if (outage === null || !world.isDown("dns")) return;
  if (outage.requests === "fail") throw unresolved;
  await sleepUntil(world.clock, 1000 * Math.min(outage.toMs, world.nowMs + limitMs));
  if (world.isDown("dns")) throw new errors.ConnectTimeoutError();
}

/** Returns true if DNS is down, and a recorder has no connection to the member from before that. */
function lacksConnection(world: World, member: Member): boolean {
  const outage = world.clusterOutage;
  if (outage === null || !world.isDown("dns")) return false;
  const hasRestarted = (one: Outage) => restarts(one) && one.fromMs <= world.nowMs && one.runsAtMs >= outage.fromMs;
  return outage.driversReconnect || world.outagesOf(member).some(hasRestarted);
}

/**
 * Returns a member once it can answer a recorder's query.
 *
 * @throws Error if the member's name does not resolve, or if the member is down, stays paused for `limitMs`, or is syncing
 */
export async function query(world: World, { ordinal }: Endpoint, limitMs: number): Promise<Member> {
  const member = world.member(ordinal);
  if (lacksConnection(world, member)) await lookUp(world, Math.min(limitMs, connectTimeoutMs));
  const outage = world.stoppedBy(member);
  if (outage !== undefined) {
    if (restarts(outage)) throw refused;
    await sleepUntil(world.clock, 1000 * Math.min(outage.runsAtMs, world.nowMs + limitMs));
    if (world.stoppedBy(member) !== undefined) throw new Error(`no answer within ${limitMs} ms`);
  }
  const runnableAtMs = world.runnableAtMs(world.nowMs);
  if (runnableAtMs > world.nowMs) {
    await sleepUntil(world.clock, 1000 * Math.min(runnableAtMs, world.nowMs + limitMs));
    if (world.nowMs < runnableAtMs - 1) throw new Error(`no answer within ${limitMs} ms`);
  }
  if (world.isUnavailable(member)) throw new UnreadableResponseError("status 503");
  return member;
}

/** Returns undefined if the member closes the connection instead of answering. */
type Server = (member: Member, request: Dispatcher.DispatchOptions) => Response | Promise<Response> | undefined;

function serverOf(world: World, program: Program): Server {
  const { design, conditions, damage } = world.timeline;
  const random = world.newRandom();
  return (member, { method, path, body }) => {
    if (world.isUnavailable(member)) return { status: 503 };
    if (path === "/" && design.whileSyncing !== "unready")
      return { answered: { status: 200 }, failed: { status: 500 }, closed: undefined }[conditions.otherPaths];
    if (path === "/" || path === "/status") return { status: 200 };
    const operation = method === "GET" ? "read" : "write";
    const isDamaged = operation === damage?.operation;
    if (isDamaged && world.fails("endpoint", world.nowMs, member)) return { status: 500 };
    // The driver does not retry this status, so the share of failed operations is that of failed requests.
    if (random.next() < design.rejectedShare || (isDamaged && world.fails("operation", world.nowMs)))
      return { status: 422 };
    const key = path.slice(1);
    if (operation === "read") return program.read(member, key);
    return program.write(member, key, method === "DELETE" ? null : String(body));
  };
}

class SimulatedConnection implements Pick<Connection, "send" | "end"> {
  readonly #world: World;
  readonly #member: Member;
  readonly #serve: Server;
  readonly #close: () => void;
  readonly #cancelCrash: (() => void) | undefined;
  #handler: Dispatcher.DispatchHandler | undefined;

  constructor(world: World, member: Member, serve: Server, onClose: (connection: SimulatedConnection) => void) {
    this.#world = world;
    this.#member = member;
    this.#serve = serve;
    const crash = world.outagesOf(member).find((outage) => restarts(outage) && outage.fromMs > world.nowMs);
    this.#close = () => {
      void this.end();
      onClose(this);
    };
    this.#cancelCrash = crash && world.at(crash.fromMs, this.#close);
  }

  send(request: Dispatcher.DispatchOptions, handler: Dispatcher.DispatchHandler): void {
    const world = this.#world;
    this.#handler = handler;
    const runsAtMs = world.runnableAtMs(world.stoppedBy(this.#member)?.runsAtMs ?? world.nowMs);
    world.at(runsAtMs + latencyMs + world.responseMsAt(runsAtMs), async () => {
      if (this.#handler !== handler) return;
      const response = await this.#serve(this.#member, request);
      if (this.#handler !== handler) return;
      if (response === undefined) return this.#close();
      const { status, body = "" } = response;
      this.#handler = undefined;
      handler.onResponseStart?.(controller, status, {});
      handler.onResponseData?.(controller, Buffer.from(body));
      handler.onResponseEnd?.(controller, {});
      if (world.isDown("dns") && world.clusterOutage?.driversReconnect) this.#close();
    });
  }

  async end(): Promise<void> {
    const handler = this.#handler;
    this.#handler = undefined;
    this.#cancelCrash?.();
    queueMicrotask(() => handler?.onResponseError?.(controller, reset));
  }
}

/** The driver does not use the controller of a request. */
const controller = {} as Dispatcher.DispatchController;

/** Returns a substitute for `Connection.open`. */
export function connectionOpener(world: World, program: Program) {
  const serve = serverOf(world, program);
  return async (url: URL, onClose: (connection: SimulatedConnection) => void): Promise<SimulatedConnection> => {
    const member = world.member(Number(url.hostname.split("-").at(-1)));
    await sleepUntil(world.clock, 1000 * (world.nowMs + latencyMs));
    if (world.isDown("dns")) await lookUp(world, connectTimeoutMs);
    const outage = world.stoppedBy(member);
    if (outage !== undefined && restarts(outage)) throw refused;
    return new SimulatedConnection(world, member, serve, onClose);
  };
}
