import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import type { V1Node, V1Pod } from "@kubernetes/client-node";
import { expect, onTestFinished, test, vi } from "vitest";
import {
  doctorLinkFaultChecks,
  linkFaultChecks,
  unsupportedFaults,
} from "../../../../../engine/run/check/fault-support.ts";
import { chooseTarget } from "../../../../../engine/run/prepare/target.ts";
import { loadExperiment } from "../../../../../schema/load.ts";
import { writeKubeconfig } from "../../../../support/stubs/stub-cluster.ts";

/** These tests use a stub API server. test/e2e/links.test.ts runs the link fault check on a real kernel. */
const image = { "fault-agent": "example.org/agent:1", shell: "example.org/shell:1" };
const chosen = await chooseTarget({ context: "it", image });
const withFault = async (fault: string) =>
  (await loadExperiment("examples/kv-partition.yaml", { faults: `[{at: 2s, for: 8s, ${fault}}]`, objectives: "[]" }))
    .experiment;
const partition = await withFault("kind: partition");
const duplicate = await withFault("kind: duplicate, share: 0.1");

const respondedWith = (...answers: object[]) => {
  const message = answers.map((answer) => `${JSON.stringify(answer)}\n`).join("");
  return { containerStatuses: [{ name: "client", state: { terminated: { exitCode: 0, message } } }] };
};
const hello = { problem: null };
const done = { problems: {} };
const queueProblem = "cannot make a packet queue (nfnetlink_queue): Invalid argument";
const works = respondedWith(hello, done, done);
const noQueue = respondedWith({ problem: `${queueProblem}. Give the agent user 0.` }, { error: "x" }, { error: "x" });
const refusal = (code: string) => ({ problems: { trial: "ENOENT" }, codes: { trial: code } });
const noDuplication = respondedWith(hello, done, refusal("no-duplication"));

const node = (name: string, info: object = {}) =>
  ({
    metadata: { name },
    status: {
      nodeInfo: { kernelVersion: "6.10.0", bootID: "1", architecture: "amd64", ...info },
      conditions: [{ type: "Ready", status: "True" }],
    },
  }) as V1Node;

/**
 * Starts a stub cluster. `statuses` maps each node to the status of the pod that checks its kernel. On a node that is
 * not listed, creating the pod is forbidden.
 */
async function cluster(statuses: Record<string, object>, nodes = [node("a")]) {
  const tried: string[] = [];
  const namespaces = new Set<string>();
  const server = createServer(async (request, response) => {
    const send = (body: object, code = 200) =>
      void response.writeHead(code, { "content-type": "application/json" }).end(JSON.stringify(body));
    const path = request.url ?? "";
    const last = path.split("/").at(-1) ?? "";
    const body = (request.method === "POST" ? await json(request) : {}) as V1Pod;
    if (path.startsWith("/version")) return send({ gitVersion: "v1.34.4" });
    if (last === "nodes") return send({ items: nodes });
    if (last === "namespaces") namespaces.add(body.metadata?.name ?? "");
    if (request.method === "DELETE") namespaces.delete(last);
    if (last !== "pods") return send({ status: request.method === "GET" ? statuses[last] : undefined });
    const name = body.spec?.nodeName ?? "";
    tried.push(name);
    return name in statuses ? send({ metadata: { name } }) : send({ message: "denied by a policy" }, 403);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const folder = await mkdtemp(join(tmpdir(), "orrery-link-trial-"));
  vi.stubEnv("ORRERY_CACHE", folder);
  onTestFinished(async () => {
    server.close();
    vi.unstubAllEnvs();
    await rm(folder, { recursive: true });
    expect([...namespaces]).toEqual([]);
  });
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const kubeconfig = await writeKubeconfig(join(folder, "kubeconfig"), "it", address);
  return { connection: { name: "context", context: "it", kubeconfig }, tried };
}

test("the link fault check fails, with the reason and a fix, if the kernel has no netfilter packet queue", async () => {
  const { connection } = await cluster({ a: noQueue });
  expect(await linkFaultChecks(chosen, connection, partition)).toMatchObject([
    { status: "fail", found: `node a: ${queueProblem}`, fix: expect.stringContaining("modprobe") },
  ]);
  expect(await doctorLinkFaultChecks(chosen, connection, partition)).toMatchObject([{ status: "fail" }]);
  expect(await doctorLinkFaultChecks(chosen, connection, undefined)).toMatchObject([{ status: "warn" }]);
});

test("if the kernel cannot duplicate packets, the check fails only for experiments with a packet duplication fault", async () => {
  const { connection } = await cluster({ a: noDuplication });
  expect(await linkFaultChecks(chosen, connection, partition)).toMatchObject([{ status: "ok" }]);
  expect(await linkFaultChecks(chosen, connection, duplicate)).toMatchObject([
    { status: "ok" },
    { status: "fail", needed: expect.stringContaining("nft_dup_ipv4") },
  ]);
});

test.each([
  ["denied by a policy", {}],
  ["is unavailable", { a: { containerStatuses: [{ name: "x", state: { waiting: { reason: "ErrImagePull" } } }] } }],
  ["exited with code 3", { a: { containerStatuses: [{ name: "x", state: { terminated: { exitCode: 3 } } }] } }],
  ["OutOfpods", { a: { phase: "Failed", reason: "OutOfpods" } }],
  ["answered nothing", { a: respondedWith() }],
  ["no sandbox", { a: respondedWith(hello, { problems: { trial: "no sandbox" } }, done) }],
  ["could not change a link: ENOENT", { a: respondedWith(hello, done, refusal("nftables")) }],
  ["not understood", { a: respondedWith(hello, done, { error: "not understood" }) }],
])("an inconclusive kernel check causes a warning and is not cached: %s", async (reason, statuses) => {
  const { connection, tried } = await cluster(statuses);
  await linkFaultChecks(chosen, connection, partition);
  expect(await linkFaultChecks(chosen, connection, partition)).toMatchObject([
    { status: "warn", found: expect.stringMatching(`^not tried: node a: .*${reason}`) },
  ]);
  expect(tried).toEqual(["a", "a"]);
});

test("checks one node per kernel version, and only warns if some nodes pass and others fail", async () => {
  const nodes = [node("a"), node("b"), node("c", { kernelVersion: "5.4.0" })];
  const { connection, tried } = await cluster({ a: works, b: works, c: noQueue }, nodes);
  expect(await linkFaultChecks(chosen, connection, partition)).toMatchObject([
    { status: "warn", found: `node c: ${queueProblem}` },
  ]);
  expect(tried.sort()).toEqual(["b", "c"]);
});

test("a successful kernel check is cached until the node reboots, but `orrery doctor` ignores the cache", async () => {
  const nodes = [node("a")];
  const { connection, tried } = await cluster({ a: works }, nodes);
  await linkFaultChecks(chosen, connection, partition);
  expect(await linkFaultChecks(chosen, connection, duplicate)).toMatchObject([{ status: "ok" }, { status: "ok" }]);
  expect(tried).toHaveLength(1);
  await doctorLinkFaultChecks(chosen, connection, undefined);
  nodes[0] = node("a", { bootID: "2" });
  await linkFaultChecks(chosen, connection, partition);
  expect(tried).toHaveLength(3);
});

test.each([
  ["amd64", works, []],
  ["arm64", works, ["clock", "disk"]],
  ["amd64", noDuplication, ["duplicate"]],
  ["amd64", noQueue, ["partition", "duplicate"]],
])(
  "unsupportedFaults lists the fault kinds that a node does not support (%s, %#)",
  async (architecture, status, expected) => {
    const { connection } = await cluster({ a: status }, [node("a", { architecture })]);
    const kinds = ["kill", "slow", "clock", "disk", "partition", "duplicate"] as const;
    expect([...(await unsupportedFaults(chosen, connection, partition, kinds)).keys()]).toEqual(expected);
  },
);
