import dns from "node:dns/promises";
import { once } from "node:events";
import { syncBuiltinESMExports } from "node:module";
import { type AddressInfo, createServer } from "node:net";
import { createInterface } from "node:readline";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { RunSpec } from "../../../../../schema/run/spec.ts";
import { createPlacementResolver } from "../../../../../workloads/conductor/faults/resolve-placement.ts";
import { AgentDirectory } from "../../../../../workloads/conductor/network/agent-directory.ts";
import { awaitAgents } from "../../../../../workloads/conductor/network/await-agents.ts";
import { podRecord } from "../../../../support/results/conductor-results.ts";

const endpoints = [0, 1, 2].map((ordinal) => ({ group: "g", ordinal, pod: `kv-${ordinal}`, url: "http://kv" }));

describe("node and zone targets", () => {
  const pods = [
    ...["n1", "n2", "n1"].map((node, ordinal) => podRecord(`kv-${ordinal}`, { node })),
    podRecord("bootnode-0", { node: "n1" }),
    podRecord("kv-2", { uid: "moved", node: "n3" }),
    podRecord("kv-0", { uid: "pending", node: null }),
  ];
  const zones = new Map(Object.entries({ n1: "a", n2: "b", n3: "a", n4: "c" }));
  const locate = createPlacementResolver(endpoints, pods, { zones: async () => zones });

  test("select the members that currently run on the node or in the zone", async () => {
    expect(await locate({ target: { node: { of: 0 } } })).toEqual({ target: { ordinals: [0], place: "node n1" } });
    expect(await locate({ choice: { between: [{ zone: "a" }, "others"] } })).toEqual({
      choice: { between: [{ ordinals: [0, 2], place: "zone a" }, "others"] },
    });
  });

  test("fail if the zone has no members, so that the fault is not counted as applied", async () => {
    await expect(locate({ target: { zone: "c" } })).rejects.toThrow(
      "no member is in zone c: the zones of the members are a, b",
    );
  });
});

describe("fault agents", () => {
  /** Starts a stub agent for node n1, and an agent for another node that accepts connections but never responds. */
  async function startAgents() {
    const responsive = createServer((socket) => {
      const respond = (line: string) =>
        socket.write(`${JSON.stringify({ id: JSON.parse(line).id, node: "n1", problem: null })}\n`);
      createInterface({ input: socket })
        .on("line", respond)
        .on("error", () => socket.destroy());
    }).listen(0, "127.0.0.1");
    await once(responsive, "listening");
    const { port } = responsive.address() as AddressInfo;
    const held: { destroy(): void }[] = [];
    const frozen = createServer((socket) => held.push(socket)).listen(port, "127.0.0.2");
    await once(frozen, "listening");
    const thaw = () => {
      frozen.close();
      for (const socket of held) socket.destroy();
    };
    const addresses = ["127.0.0.2", "127.0.0.1"].map((address) => ({ address, family: 4 }));
    const lookup = vi.spyOn(dns, "lookup").mockResolvedValue(addresses as never);
    syncBuiltinESMExports();
    onTestFinished(() => {
      lookup.mockRestore();
      syncBuiltinESMExports();
      responsive.close();
      thaw();
    });
    return { service: { host: "agents", port }, held, thaw };
  }

  test.skipIf(process.platform !== "linux")(
    "can be reached while the agent of another node is unresponsive",
    async () => {
      const { service, held } = await startAgents();
      const directory = new AgentDirectory(service, "token");
      for (const isForMember of [true, false, true]) (await directory.connect("n1", isForMember)).close();
      await expect.poll(() => held).toMatchObject([{ destroyed: false, readableEnded: false }]);
    },
  );

  test.skipIf(process.platform !== "linux")(
    "are required on the nodes of all targeted members before the load starts",
    async () => {
      const { service, thaw } = await startAgents();
      thaw();
      const pods = ["n1", "n2"].map((nodeName, ordinal) => ({
        metadata: { name: `kv-${ordinal}`, uid: "" },
        spec: { nodeName, containers: [] },
      }));
      const checkAgents = (ordinal: number) => {
        const faults = [{ kind: "clock", target: { ordinals: [ordinal] } }];
        const spec = {
          endpoints,
          faults,
          memberAgents: service,
          pods: { namespace: "orrery-kv" },
        } as unknown as RunSpec;
        const dependencies = {
          kubernetes: { pods: async () => ({ pods, version: "" }) },
          runKey: "00".repeat(32),
          now: Date.now,
        };
        return awaitAgents(spec, dependencies, {
          over: new AbortController().signal,
          notice: () => undefined,
          limitMs: 0,
        });
      };
      expect(await checkAgents(0)).toBeUndefined();
      expect(await checkAgents(1)).toMatch(/there is no agent on n2.*\(node of kv-1\).*orrery-kv-faults/);
    },
  );
});
