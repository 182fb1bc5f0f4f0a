import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, expect, test } from "vitest";
import type { NodeRpc } from "../../../../presets/evm/rpc.ts";
import type { Endpoint } from "../../../../schema/run/spec.ts";
import { openPrivateNode, type PrivateNode } from "../../../../workloads/quorum/privacy.ts";
import { keyOf, PtmNetwork } from "../../../support/chains/ptm.ts";

let network: PtmNetwork | undefined;
let node: PrivateNode | undefined;

afterEach(async () => {
  await node?.close();
  await network?.destroy();
});

const endpoint = (managers: PtmNetwork, ordinal: number): Endpoint => ({
  group: "node",
  ordinal,
  pod: `quorum-${ordinal}`,
  url: "http://127.0.0.1:1",
  attributes: { ptm: keyOf(ordinal), ptmUrl: managers.member(ordinal).clientUrl },
});

test.each(["tessera", "constellation"] as const)(
  "stores a payload in a transaction manager in %s mode, and fails if the manager is down",
  async (mode) => {
    network = await PtmNetwork.create(2, mode);
    node = await openPrivateNode({ endpoint: endpoint(network, 0) } as NodeRpc, endpoint(network, 1));
    const stored = await node.store(new TextEncoder().encode("payload"), 10_000);
    expect(stored).toHaveLength(64);
    expect(node.route.method).toBe(mode === "tessera" ? "eth_sendRawPrivateTransaction" : "eth_sendRawTransaction");
    await network.member(0).end("SIGKILL");
    await expect(node.store(new Uint8Array([1]), 10_000)).rejects.toMatchObject({ code: "ptm_unreachable" });
  },
);

test("waits until a manager has learned the key of a partner that has just joined, and names both if it never does", async () => {
  network = await PtmNetwork.create(2, "constellation", false);
  await network.member(0).start({ PTM_PEERS_FILE: await network.writePeers(1, "stale.json") });
  await network.member(1).start();
  const localNode = { endpoint: endpoint(network, 0) } as NodeRpc;
  await expect(openPrivateNode(localNode, endpoint(network, 1), 1_000)).rejects.toThrow(
    /manager of quorum-0 has not learned the key of quorum-1 within 1 s/,
  );
  const opening = openPrivateNode(localNode, endpoint(network, 1));
  await sleep(300);
  await network.writePeers(2, "stale.json");
  node = await opening;
  expect(await node.store(new Uint8Array([1]), 10_000)).toHaveLength(64);
});
