import { Agent, request } from "undici";
import { z } from "zod";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { Group } from "../core/connector.ts";
import { createSocketConnector } from "../core/http-connection.ts";
import { fetchStatus } from "./status.ts";

const memberSchema = z.int().min(0);
const statusSchema = z.object({
  role: z.string(),
  configurationId: z.int(),
  members: z.array(memberSchema),
  reconfiguration: z.object({ members: z.array(memberSchema), waitsFor: z.string().nullable() }).nullable(),
});
const refusalSchema = z.object({ error: z.string(), code: z.string() });

const statusTimeoutMs = 1_000;
/** A member responds to a membership change once it is in the log, and waits at most five seconds for that. */
const changeTimeoutMs = 7_000;
const dispatcher = new Agent({ connections: 2, connect: createSocketConnector(statusTimeoutMs) });

/** Returns the newest membership configuration that any member knows, preferring the leader's report. */
export async function group(network: readonly Endpoint[]): Promise<Group | undefined> {
  const asked = network.map((endpoint) =>
    fetchStatus(endpoint, statusSchema, { dispatcher, limitMs: statusTimeoutMs }),
  );
  const answers = (await Promise.all(asked)).filter((status) => status !== undefined);
  const newest = Math.max(...answers.map(({ configurationId }) => configurationId));
  const present = answers.filter(({ configurationId }) => configurationId === newest);
  const leader = present.find(({ role }) => role === "leader");
  const status = leader ?? present[0];
  if (status === undefined) return undefined;
  const { members, reconfiguration } = status;
  return {
    members,
    change: reconfiguration,
    isAgreed: leader !== undefined,
    record: { NODES: `[${members.map((ordinal) => ordinal + 1).join(", ")}]`, CONFIG_ID: String(newest) },
  };
}

/**
 * Returns a member's data format version. The first release, which reports no `members`, has format 1. See FORMAT in
 * nodes/kv/src/store.
 */
export async function dataFormat(endpoint: Endpoint): Promise<number | undefined> {
  const status = await fetchStatus(
    endpoint,
    statusSchema.pick({ role: true, members: true }).partial({ members: true }),
    {
      dispatcher,
      limitMs: statusTimeoutMs,
    },
  );
  return status && (status.members === undefined ? 1 : 3);
}

/** Requests a membership change from each member in turn until one accepts it. */
export async function resize(network: readonly Endpoint[], replicas: number): Promise<void> {
  let reason = "no member answers";
  for (const endpoint of network) {
    const refusal = await requestReconfigure(endpoint, "POST", `?replicas=${replicas}`);
    if (refusal === undefined || refusal.code === "settled") return;
    if (refusal.code === "reconfiguring") await requestReconfigure(endpoint, "DELETE");
    if (refusal.code !== "silent") reason = refusal.error;
  }
  throw new Error(reason);
}

/** Sends a request to `/reconfigure`. Returns the member's error, or undefined if it accepts the request. */
async function requestReconfigure(
  endpoint: Endpoint,
  method: "POST" | "DELETE",
  query = "",
): Promise<z.output<typeof refusalSchema> | undefined> {
  try {
    const { statusCode, body } = await request(new URL(`/reconfigure${query}`, endpoint.url), {
      method,
      dispatcher,
      signal: AbortSignal.timeout(changeTimeoutMs),
    });
    const answer: unknown = await body.json();
    return statusCode === 202 ? undefined : refusalSchema.parse(answer);
  } catch (error) {
    return { error: String(error), code: "silent" };
  }
}
