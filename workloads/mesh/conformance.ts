import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { type PeerReport, peerReportSchema } from "../../checkers/delivery/reports.ts";
import { type CheckServer, checkRules } from "../core/conformance.ts";
import { parseJsonOrText } from "../core/exchange.ts";

const requestTimeoutMs = 10_000;
/** The time allowed after a plan's end for the peer to finish and for writes to propagate between peers. */
const reportTimeoutMs = 20_000;
const intervalMs = 200;
const planIntervals = 10;

class Peer {
  readonly #url: string;

  constructor(url: string) {
    this.#url = url;
  }

  async request(
    method: string,
    path: string,
    body?: string,
    type = "text/plain",
  ): Promise<{ status: number; text: string }> {
    const answer = await fetch(new URL(path, this.#url), {
      method,
      signal: AbortSignal.timeout(requestTimeoutMs),
      ...(body === undefined ? {} : { body, headers: { "content-type": type } }),
    });
    return { status: answer.status, text: await answer.text() };
  }

  /**
   * Sends a request and returns the response body.
   *
   * @throws Error if the status is not 2xx
   */
  async requestOk(method: string, path: string, body?: string, type?: string): Promise<string> {
    const { status, text } = await this.request(method, path, body, type);
    if (status < 200 || status > 299)
      throw new Error(`${method} ${path} is answered with ${status}: ${text.slice(0, 200)}`);
    return text;
  }

  async read<T>(path: string, schema: z.ZodType<T>): Promise<T> {
    const text = await this.requestOk("GET", path);
    const found = schema.safeParse(parseJsonOrText(text));
    if (found.success) return found.data;
    throw new Error(`${path}: ${z.prettifyError(found.error).replaceAll("\n", "; ")} in ${text.slice(0, 200)}`);
  }
}

/** Runs a short write plan on the peer. Returns the peer's report once `isDone` accepts it or the timeout passes. */
async function runPlan(peer: Peer, isDone: (report: PeerReport) => boolean): Promise<PeerReport> {
  const startAtMs = Date.now() + 500;
  const untilMs = startAtMs + planIntervals * intervalMs;
  const plan = {
    id: randomUUID(),
    startAtMs,
    untilMs,
    intervalMs,
    peers: 2,
    valueBytes: 64,
    measure: { fromMs: startAtMs, toMs: untilMs },
  };
  await peer.requestOk("PUT", "/plan", JSON.stringify({ plan, still: [64, 64] }), "application/json");
  const known = await peer.read("/plan", z.unknown());
  if (!isDeepStrictEqual(known, plan))
    throw new Error(`GET /plan has ${JSON.stringify(known)}, not the plan it was given`);
  for (;;) {
    const report = await peer.read("/report", peerReportSchema);
    if (report.plan !== plan.id) throw new Error(`GET /report is of the plan ${report.plan}, not of ${plan.id}`);
    if ((Date.now() > untilMs && isDone(report)) || Date.now() > untilMs + reportTimeoutMs) return report;
    await sleep(100);
  }
}

const rules: Readonly<Record<string, (peer: Peer) => Promise<void>>> = {
  "GET /healthz and GET /readyz say 200 when the peer can be used": async (peer) => {
    await peer.requestOk("GET", "/healthz");
    await peer.requestOk("GET", "/readyz");
  },
  "GET /neighbours names the peer and those it is connected to": async (peer) => {
    const { neighbours } = await peer.read(
      "/neighbours",
      z.object({ name: z.string(), neighbours: z.array(z.string()) }),
    );
    if (neighbours.length === 0) throw new Error("it has no neighbours; start another peer beside it");
  },
  "GET /entries/{key} says 404 for what nobody has written": async (peer) => {
    const { status } = await peer.request("GET", `/entries/${randomUUID()}`);
    if (status !== 404) throw new Error(`status ${status} instead of 404`);
  },
  "PUT /entries/{key} writes a text, and the next one in its place": async (peer) => {
    const path = `/entries/${encodeURIComponent(`conformance-${randomUUID()}`)}`;
    for (const value of ["first", 'second, "ü" and more']) {
      await peer.requestOk("PUT", path, value);
      const found = await peer.requestOk("GET", path);
      if (found !== value) throw new Error(`GET gives ${JSON.stringify(found)} after PUT of ${JSON.stringify(value)}`);
    }
  },
  "PUT /plan has the peer write once an interval, and GET /report counts that": async (peer) => {
    const { written } = await runPlan(peer, (report) => report.written > 0);
    if (written === 0) throw new Error("it wrote nothing");
    if (written > planIntervals + 1) throw new Error(`it wrote ${written} times in ${planIntervals} intervals`);
  },
  "GET /report has how long writes of other peers took to come": async (peer) => {
    const counted = ({ received }: PeerReport) =>
      received.some(({ latency }) => latency.some(([, count]) => count > 0));
    if (!counted(await runPlan(peer, counted))) throw new Error("no write of another peer came");
  },
};

/**
 * Checks a mesh peer against the HTTP API that drivers use (see nodes/mesh/README.md). It writes a few entries and runs
 * two short write plans on the entire mesh.
 *
 * @param url The base URL of a peer that has at least one neighbor, such as `http://localhost:8080`
 */
export const checkServer: CheckServer = (url, progress) => checkRules(rules, new Peer(url), progress);
