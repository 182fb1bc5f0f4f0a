import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { unshapedLink } from "../../../../../schema/links/links.ts";
import type { Endpoint, FaultEvidence, PlannedLinkFault, RunSpec } from "../../../../../schema/run/spec.ts";
import { createAgentFaultInjector } from "../../../../../workloads/conductor/faults/agent-faults.ts";
import { executeLinkFault } from "../../../../../workloads/conductor/faults/link-faults.ts";
import { createRoleQuery } from "../../../../../workloads/conductor/faults/role-watch.ts";
import type { LinkControl } from "../../../../../workloads/conductor/network/control.ts";
import { loadConnector } from "../../../../../workloads/core/connector.ts";

const pods = ["kv-0", "kv-1", "kv-2"];
const endpoints = pods.map((pod, ordinal) => ({ group: "replica", ordinal, pod, url: `http://${pod}` }));
const forMs = 60_000;
const isolateLeader: PlannedLinkFault = {
  index: 0,
  kind: "partition",
  atMs: 0,
  forMs,
  links: { isolate: { role: "leader" } },
  shape: { ...unshapedLink, cut: true },
};

/**
 * Isolates the leader kv-0 and returns the evidence. The members name each entry of `leaders` as their leader in turn,
 * and move to the next entry once the conductor has recorded it. The clock then jumps to the end of the fault.
 */
async function evidenceWith(
  leaders: readonly string[],
  awaitEvent?: () => Promise<string | undefined>,
): Promise<FaultEvidence> {
  let saved: FaultEvidence | undefined;
  let roleQueries = 0;
  const recordedLeaders = () => saved?.observations.filter(({ what }) => what.includes("for the leader")).length ?? 0;
  const now = () => Date.now() + (recordedLeaders() >= leaders.length && roleQueries > 10 ? forMs : 0);
  const context = {
    spec: { seed: 1, endpoints } as unknown as RunSpec,
    kubernetes: {} as never,
    role: async ({ pod, ordinal }: Endpoint) => {
      const isInjected = saved?.actedAtMs != null;
      if (isInjected) roleQueries += 1;
      const leader = (isInjected ? leaders[Math.min(recordedLeaders(), leaders.length - 1)] : undefined) ?? "kv-0";
      return { pod, ordinal, role: pod === leader ? "leader" : "follower", leader };
    },
    hit: new Set<string>(),
    byAgent: createAgentFaultInjector({}, ""),
    now,
    save: async (evidence: FaultEvidence) => {
      saved = structuredClone(evidence);
    },
    over: new AbortController().signal,
    links: {
      put: async () => ({ atMs: now(), problems: [] }),
      lift: async () => ({ atMs: now(), problems: [] }),
    } as unknown as LinkControl,
  };
  const event = awaitEvent && { fromMs: now(), come: awaitEvent };
  const latestAtMs = now() + forMs;
  await executeLinkFault(
    isolateLeader,
    { plannedAtMs: event ? latestAtMs : now(), latestAtMs, event },
    context,
    undefined,
  );
  return saved ?? expect.fail("nothing was saved");
}

test("records the first new leader and its election time, even if the leader changes again", async () => {
  const { leaderBefore, leaderAfter, leaderAfterAtMs, observations } = await evidenceWith(["kv-1", "kv-2"]);
  expect({ leaderBefore, leaderAfter }).toEqual({ leaderBefore: "kv-0", leaderAfter: "kv-1" });
  const leaderChanges = observations.filter(({ what }) => what.includes("for the leader"));
  expect(leaderChanges.map(({ what }) => /kv-\d/.exec(what)?.[0])).toEqual(["kv-1", "kv-2"]);
  expect(leaderAfterAtMs).toBeLessThanOrEqual(leaderChanges[0]?.atMs ?? 0);
});

test("keeps the first new leader in the evidence if the original leader is reelected", async () => {
  expect(await evidenceWith(["kv-1", "kv-0"])).toMatchObject({ leaderBefore: "kv-0", leaderAfter: "kv-1" });
});

test("records no new leader if the leader does not change", async () => {
  expect(await evidenceWith([])).toMatchObject({ leaderBefore: "kv-0", leaderAfter: null, leaderAfterAtMs: null });
});

test("injects a triggered fault only if its event occurs", async () => {
  const { applied, actedAtMs, plannedAtMs } = await evidenceWith([], async () => undefined);
  expect(applied).toBe(true);
  expect(plannedAtMs).toBeLessThanOrEqual(actedAtMs ?? 0);
  const reason = "no member logged the line that it waited for";
  expect(await evidenceWith([], async () => reason)).toMatchObject({ applied: false, actedAtMs: null, reason });
});

test("records the leader of the majority even if the isolated leader still claims to lead", async () => {
  let isCut = false;
  const leading = [true, false, false];
  const members = await Promise.all(
    endpoints.map(async (endpoint, ordinal) => {
      const server = createServer((_, response) => void response.end(JSON.stringify({ leading: leading[ordinal] })));
      await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
      onTestFinished(() => void server.close());
      return { ...endpoint, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
    }),
  );
  const parameters = {
    keys: 1,
    valueSize: 16,
    ports: {},
    operations: { read: { get: "/{key}", reads: "body", headers: {} } },
    role: { get: "/status", leader: "json.leading", headers: {} },
  };
  const links = {
    connects: (one: string, other: string) => !isCut || ![one, other].includes("kv-0"),
    put: async () => {
      isCut = true;
      leading[1] = true;
      return { atMs: Date.now(), problems: [] };
    },
    lift: async () => ({ atMs: Date.now() + forMs, problems: [] }),
  } as unknown as LinkControl;
  let saved: FaultEvidence | undefined;
  const { role } = await loadConnector("custom");
  const context = {
    spec: { seed: 1, endpoints: members } as unknown as RunSpec,
    kubernetes: {} as never,
    role: createRoleQuery(role, parameters, links),
    hit: new Set<string>(),
    byAgent: createAgentFaultInjector({}, ""),
    now: () => Date.now() + (saved?.leaderAfter == null ? 0 : forMs),
    save: async (evidence: FaultEvidence) => {
      saved = structuredClone(evidence);
    },
    over: AbortSignal.timeout(10_000),
    links,
  };
  const nowMs = Date.now();
  await executeLinkFault(isolateLeader, { plannedAtMs: nowMs, latestAtMs: nowMs + forMs }, context, undefined);
  expect(saved).toMatchObject({ leaderBefore: "kv-0", leaderAfter: "kv-1" });
});
