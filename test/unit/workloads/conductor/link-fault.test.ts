import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { unshapedLink } from "../../../../schema/links/links.ts";
import type { Endpoint, FaultEvidence, PlannedLinkFault, RunSpec } from "../../../../schema/run/spec.ts";
import { createAgentFaultInjector } from "../../../../workloads/conductor/faults/agent-faults.ts";
import { executeLinkFault } from "../../../../workloads/conductor/faults/link-faults.ts";
import { createRoleQuery } from "../../../../workloads/conductor/faults/role-watch.ts";
import type { LinkControl } from "../../../../workloads/conductor/network/control.ts";
import { loadConnector } from "../../../../workloads/core/connector.ts";

const pods = ["kv-0", "kv-1", "kv-2"];
const endpoints = pods.map((pod, ordinal) => ({ group: "replica", ordinal, pod, url: `http://${pod}` }));
const forMs = 60_000;
const cutOff: PlannedLinkFault = {
  index: 0,
  kind: "partition",
  atMs: 0,
  forMs,
  links: { isolate: { role: "leader" } },
  shape: { ...unshapedLink, cut: true },
};

/**
 * Cuts kv-0 off, which leads. The others have these leaders one after the other, each as soon as the one before was noted;
 * then the clock jumps to the end of the fault.
 */
async function evidenceWith(
  leaders: readonly string[],
  come?: () => Promise<string | undefined>,
): Promise<FaultEvidence> {
  let saved: FaultEvidence | undefined;
  let asked = 0;
  const noted = () => saved?.observations.filter(({ what }) => what.includes("for the leader")).length ?? 0;
  const now = () => Date.now() + (noted() >= leaders.length && asked > 10 ? forMs : 0);
  const scene = {
    spec: { seed: 1, endpoints } as unknown as RunSpec,
    kubernetes: {} as never,
    role: async ({ pod, ordinal }: Endpoint) => {
      const acted = saved?.actedAtMs != null;
      if (acted) asked += 1;
      const leader = (acted ? leaders[Math.min(noted(), leaders.length - 1)] : undefined) ?? "kv-0";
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
  const event = come && { fromMs: now(), come };
  const latestAtMs = now() + forMs;
  await executeLinkFault(cutOff, { plannedAtMs: event ? latestAtMs : now(), latestAtMs, event }, scene, undefined);
  return saved ?? expect.fail("nothing was saved");
}

test("the first new leader is kept with its time when that one is replaced, too", async () => {
  const { leaderBefore, leaderAfter, leaderAfterAtMs, observations } = await evidenceWith(["kv-1", "kv-2"]);
  expect({ leaderBefore, leaderAfter }).toEqual({ leaderBefore: "kv-0", leaderAfter: "kv-1" });
  const noted = observations.filter(({ what }) => what.includes("for the leader"));
  expect(noted.map(({ what }) => /kv-\d/.exec(what)?.[0])).toEqual(["kv-1", "kv-2"]);
  expect(leaderAfterAtMs).toBeLessThanOrEqual(noted[0]?.atMs ?? 0);
});

test("a leader that comes back after another is no new one", async () => {
  expect(await evidenceWith(["kv-1", "kv-0"])).toMatchObject({ leaderBefore: "kv-0", leaderAfter: "kv-1" });
});

test("there is no new leader while the old one stays", async () => {
  expect(await evidenceWith([])).toMatchObject({ leaderBefore: "kv-0", leaderAfter: null, leaderAfterAtMs: null });
});

test("a fault that waits for an event acts when it comes, and does not without it", async () => {
  const { applied, actedAtMs, plannedAtMs } = await evidenceWith([], async () => undefined);
  expect(applied).toBe(true);
  expect(plannedAtMs).toBeLessThanOrEqual(actedAtMs ?? 0);
  const reason = "no member logged the line that it waited for";
  expect(await evidenceWith([], async () => reason)).toMatchObject({ applied: false, actedAtMs: null, reason });
});

test("the new leader is the one that the others have, while the old one goes on saying that it leads", async () => {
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
  const scene = {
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
  await executeLinkFault(cutOff, { plannedAtMs: nowMs, latestAtMs: nowMs + forMs }, scene, undefined);
  expect(saved).toMatchObject({ leaderBefore: "kv-0", leaderAfter: "kv-1" });
});
