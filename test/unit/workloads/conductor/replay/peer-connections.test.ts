import { expect, test } from "vitest";
import type { Endpoint } from "../../../../../schema/run/spec.ts";
import { PeerConnections } from "../../../../../workloads/conductor/replay/peer-connections.ts";
import type { ReplayContext } from "../../../../../workloads/conductor/replay/replay-history.ts";

const addresses = { new: "10.0.0.1", old: "10.0.0.2", pruned: "10.0.0.3", six: "fd00::4" };
const endpoints = Object.keys(addresses).map((pod, ordinal) => ({ pod, ordinal, group: "member", url: "" }));
const pods = Object.entries(addresses).map(([name, podIP]) => ({ metadata: { name }, status: { podIP } }));

test.each([
  ["an established connection", "0200000A:1F90 01", 0, ["old"]],
  ["a closed connection", "0200000A:1F90 06", 0, ["old"]],
  ["a dual-stack socket", "0000000000000000FFFF00000200000A:1F90 01", 0, ["old"]],
  ["an IPv6 connection", "000000FD000000000000000004000000:1F90 01", 0, ["six"]],
  ["an unanswered attempt", "0200000A:1F90 02", 0, []],
  ["a connection to itself", "0100000A:1F90 01", 0, []],
  ["a connection from the conductor", "0900000A:1F90 01", 0, []],
  ["a peer without the first block", "0300000A:1F90 01", 0, []],
  ["a connection that was lost early", "0200000A:1F90 01", 20_000, []],
])("the peers of a node with %s", async (_, socket, ageMs, expected) => {
  let nowMs = 1_000;
  const context = {
    spec: { endpoints, pods: { namespace: "test" } },
    settings: { stallMs: 30_000 },
    now: () => nowMs,
    kubernetes: {
      exec: async () => ({ output: `   0: 0100000A:C350 ${socket} 00000000` }),
      pods: async () => ({ pods }),
    },
    reader: {
      block: async ({ pod }: Endpoint) => (pod === "pruned" ? Promise.reject(new Error("pruned")) : { hash: "b" }),
    },
  } as unknown as ReplayContext;
  const connections = new PeerConnections(context, endpoints[0] as Endpoint);
  await connections.sample();
  nowMs += ageMs;
  expect(connections.recentPeers).toEqual(expected);
});
