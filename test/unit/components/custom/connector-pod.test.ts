import type { V1ConfigMap, V1NetworkPolicy } from "@kubernetes/client-node";
import { expect, test } from "vitest";
import { rendered } from "../../../support/custom-startup.ts";

const ports = { rpc: 80, quic: "8009/udp" };

/** Returns who may send to the UDP port, and what the run's specification says about it. */
async function udpAccess(network: object) {
  const { objects, find } = await rendered({ ports, ...network }, undefined, "sample");
  const policies = objects.filter(({ kind }) => kind === "NetworkPolicy") as V1NetworkPolicy[];
  const hasPort = (rule: { ports?: { port?: unknown }[] }) => rule.ports?.some(({ port }) => port === 8009);
  const senders = policies.filter(({ spec }) => spec?.egress?.some(hasPort));
  const admitted = policies.flatMap(({ spec }) => spec?.ingress?.filter(hasPort) ?? []) as { from?: object[] }[];
  const spec = JSON.parse(find<V1ConfigMap>("ConfigMap", "run-sample")?.data?.["spec.json"] ?? "");
  return {
    senders: senders.map(({ spec }) => spec?.podSelector?.matchLabels?.["app.kubernetes.io/name"]).toSorted(),
    admitted: admitted.flatMap(({ from = [] }) => from).length,
    udpPorts: spec.parameters.udpPorts,
  };
}

test("a connector can reach the members' UDP ports", async () => {
  const connector = { image: "client:1", command: ["client"] };
  expect(await udpAccess({ connector, operations: { get: { call: "get" } } })).toEqual({
    senders: ["conductor", "custom", "driver"],
    admitted: 3,
    udpPorts: { quic: 8009 },
  });
});

test("without a connector, only the network's pods can reach its UDP ports", async () => {
  expect(await udpAccess({})).toEqual({ senders: ["custom"], admitted: 1, udpPorts: undefined });
});
