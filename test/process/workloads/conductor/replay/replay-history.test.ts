import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { judgeReplays } from "../../../../../checkers/history-replay/judge.ts";
import type { Endpoint } from "../../../../../schema/run/spec.ts";
import { type ReplayContext, replayHistory } from "../../../../../workloads/conductor/replay/replay-history.ts";

const socketTable = "/proc/net/tcp";
const endpoints = ["new", "old"].map((pod, ordinal) => ({ pod, ordinal, group: "member", url: "" }));

test.skipIf(!existsSync(socketTable)).each([
  ["127.0.0.1", { violations: [{ cause: expect.stringContaining("although it reached old") }] }],
  ["192.0.2.77", { unknown: [{ text: expect.stringContaining("may have had no peer") }] }],
])("a node that stays at height 0 has a loopback connection, and its peer is at %s", async (podIP, finding) => {
  const server = createServer((socket) => socket.end()).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  await once(connect((server.address() as AddressInfo).port, "127.0.0.1").resume(), "close");
  let nowMs = 0;
  const context = {
    spec: { endpoints, pods: { namespace: "test" } },
    settings: { stallMs: 30_000, depth: 0 },
    now: () => nowMs,
    over: AbortSignal.timeout(20_000),
    report: () => {
      nowMs += 10_000;
    },
    releaseClaim: async () => undefined,
    versions: {
      deployedSetOf: async () => ({ spec: { volumeClaimTemplates: [] } }),
      replace: async () => ({ uid: "empty" }),
    },
    kubernetes: {
      pod: async () => ({ uid: "empty", startFailure: null }),
      pods: async () => ({ pods: [{ metadata: { name: "old" }, status: { podIP } }] }),
      exec: async () => ({ output: readFileSync(socketTable, "utf8") }),
      logLines: () => [],
    },
    reader: {
      head: async ({ pod }: Endpoint) => (pod === "old" ? 50 : 0),
      block: async ({ pod }: Endpoint) => (pod === "old" ? { hash: "b" } : Promise.reject(new Error("no block"))),
    },
  } as unknown as ReplayContext;
  expect(judgeReplays([await replayHistory(context, endpoints[0] as Endpoint, [])], false)).toMatchObject(finding);
});
