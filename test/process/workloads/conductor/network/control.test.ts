import { once } from "node:events";
import { createServer, type Server, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { afterEach, beforeEach, expect, test } from "vitest";
import { LinkSet } from "../../../../../schema/links/link-set.ts";
import { linkShapeSchema } from "../../../../../schema/links/links.ts";
import type { RunSpec } from "../../../../../schema/run/spec.ts";
import type { PlacedPod } from "../../../../../workloads/conductor/kubernetes-objects.ts";
import { AgentConnection, type DesiredPodLinks } from "../../../../../workloads/conductor/network/agent-connection.ts";
import { LinkControl } from "../../../../../workloads/conductor/network/control.ts";
import { expandGroups } from "../../../../support/agent-requests.ts";

/** A stub of a node's agent. It accepts the desired link state and confirms that the state was applied. */
class Agent {
  node = "n1";
  state: readonly DesiredPodLinks[] = [];
  beats = 0;
  /** The problems to include in the next report, by pod name. */
  problems: Readonly<Record<string, string>> = {};
  /** The problems to return in response to a new link state, by pod name. */
  stateProblems: Readonly<Record<string, string>> = {};
  /** The open connections over which the conductor sets the link state. */
  readonly sockets = new Set<Socket>();
  readonly server: Server = createServer((socket) => this.#serve(socket));

  async listen(): Promise<number> {
    this.server.listen(0, "127.0.0.1");
    await once(this.server, "listening");
    return (this.server.address() as { port: number }).port;
  }

  #serve(socket: Socket): void {
    socket.on("error", () => undefined); // The test destroys connections on purpose.
    socket.on("close", () => {
      if (this.sockets.delete(socket)) this.state = [];
    });
    createInterface({ input: socket }).on("line", (line) => {
      const { id, ...request } = JSON.parse(line);
      if (request.set !== undefined) this.state = expandGroups(request.set);
      if (request.hello !== undefined && !request.hello.member) this.sockets.add(socket);
      if (request.beat === true) this.beats += 1;
      const response =
        request.hello !== undefined
          ? { node: this.node, problem: request.hello.token === "secret" ? null : "wrong token" }
          : request.set !== undefined
            ? { problems: this.stateProblems }
            : { cpuMs: 1, pods: {}, problems: this.problems };
      if (request.report === true) this.problems = {};
      socket.write(`${JSON.stringify({ id, ...response })}\n`);
    });
  }
}

let agent: Agent;
let control: LinkControl;
let pods: PlacedPod[] | Promise<PlacedPod[]>;
/** The number of times that the pods were listed. */
let listCount = 0;

const placedPods = async (): Promise<PlacedPod[]> => {
  listCount += 1;
  return await pods;
};
const dependencies = { token: "secret", now: () => performance.now() };
const spec = {
  endpoints: [0, 1, 2].map((ordinal) => ({ pod: `kv-${ordinal}`, ordinal })),
  pods: { namespace: "n", selector: {} },
} as unknown as RunSpec;
const pod = (ordinal: number, uid = `${ordinal}`): PlacedPod => ({
  name: `kv-${ordinal}`,
  uid,
  node: "n1",
  address: `198.18.0.${uid}`,
  isLeaving: false,
});

/** Returns the links that the agent currently shapes, with their senders and receivers. */
const shapedLinks = () =>
  agent.state.flatMap(({ pod: to, links }) => links.map(({ from, delayMs, cut }) => ({ from, to, delayMs, cut })));
const until = (check: () => void) => expect.poll(() => check(), { timeout: 10_000 });

beforeEach(async () => {
  agent = new Agent();
  pods = [pod(0), pod(1), pod(2)];
  const agents = { host: "127.0.0.1", port: await agent.listen() };
  control = new LinkControl({ spec, agents, placedPods, ...dependencies });
  await until(() => agent.state.length).toBe(3);
});

afterEach(async () => {
  await control.end();
  agent.server.close();
});

const delay = linkShapeSchema.parse({ delayMs: 50 });
const cut = linkShapeSchema.parse({ cut: true });

test("delays on the same link add up and can be removed independently", async () => {
  await control.put(0, new LinkSet([{ from: "kv-0", to: "kv-1" }]), delay);
  await control.put(
    1,
    new LinkSet([
      { from: "kv-0", to: "kv-1" },
      { from: "kv-2", to: "kv-1" },
    ]),
    delay,
  );
  expect(shapedLinks()).toEqual([
    { from: "198.18.0.0", to: "kv-1", delayMs: 100, cut: false },
    { from: "198.18.0.2", to: "kv-1", delayMs: 50, cut: false },
  ]);
  await control.lift(1);
  expect(shapedLinks()).toEqual([{ from: "198.18.0.0", to: "kv-1", delayMs: 50, cut: false }]);
  await control.lift(0);
  expect(shapedLinks()).toEqual([]);
  const { periods, undisturbed } = await control.end();
  expect(periods.map(({ faults }) => faults)).toEqual([[], [0], [0, 1], [0], []]);
  const measured = periods.map(({ links }) => links.find(({ from, to }) => from === "kv-0" && to === "kv-1"));
  expect(measured.map((link) => link?.shape?.delayMs)).toEqual([undefined, 50, 100, 50, undefined]);
  expect(undisturbed).toBe(true);
});

test("applies a member's link faults to its replacement pod in both directions", async () => {
  await control.put(
    0,
    new LinkSet([
      { from: "kv-0", to: "kv-1" },
      { from: "kv-1", to: "kv-0" },
    ]),
    cut,
  );
  expect([control.connects("kv-1", "kv-0"), control.connects("kv-1", "kv-2")]).toEqual([false, true]);
  pods = [pod(0), pod(1, "9"), pod(2)];
  await until(shapedLinks).toEqual([
    { from: "198.18.0.9", to: "kv-0", delayMs: 0, cut: true },
    { from: "198.18.0.0", to: "kv-1", delayMs: 0, cut: true },
  ]);
});

test("probes a pod and its replacement in separate periods, and only while the agent has configured that pod's links", async () => {
  await control.put(0, new LinkSet([{ from: "kv-0", to: "kv-1" }]), delay);
  pods = [pod(0), { ...pod(1), isLeaving: true }, pod(2)];
  const probed = () => agent.state.flatMap(({ probes }) => probes?.to.map(({ address }) => address) ?? []);
  await until(probed).not.toContain("198.18.0.1");
  expect(shapedLinks()).toHaveLength(1); // The terminating pod can still send and receive, so the fault remains.
  agent.stateProblems = { "kv-1": "this node has no sandbox of it" };
  pods = [pod(0), pod(1, "9"), pod(2)];
  await until(shapedLinks).toEqual([{ from: "198.18.0.0", to: "kv-1", delayMs: 50, cut: false }]);
  // The agent's error is not a problem, because the replacement pod is still being created.
  expect((await control.put(1, new LinkSet([{ from: "kv-2", to: "kv-1" }]), delay)).problems).toEqual([]);
  expect(probed()).not.toContain("198.18.0.9");
  agent.stateProblems = {};
  await until(probed).toContain("198.18.0.9");
  const { periods, problems } = await control.end();
  expect(periods.map(({ faults, pods: measured }) => [faults, measured?.["kv-1"]])).toEqual([
    [[], "1"],
    [[0], "1"],
    [[0], undefined],
    [[0, 1], undefined],
    [[0, 1], "9"],
  ]);
  expect(problems).toEqual([]);
});

test("reports a lost agent, and reapplies the link faults after reconnecting", async () => {
  await control.put(0, new LinkSet([{ from: "kv-0", to: "kv-1" }]), cut);
  const [first] = agent.sockets;
  first?.destroy();
  await until(() => first === undefined || agent.sockets.has(first)).toBe(false);
  await until(shapedLinks).toHaveLength(1);
  const { problems } = await control.end();
  expect(problems.map(({ what }) => what)).toEqual([expect.stringMatching(/the agent on n1 was lost/)]);
});

test("reports each loss of an agent separately", async () => {
  for (const fault of [0, 1]) {
    const [socket] = agent.sockets;
    socket?.destroy();
    await until(() => socket !== undefined && agent.sockets.has(socket)).toBe(false);
    await until(() => agent.state.length).toBe(3);
    await control.put(fault, new LinkSet([{ from: "kv-0", to: "kv-1" }]), cut);
  }
  const { problems } = await control.end();
  expect(problems.map(({ what }) => what)).toEqual([
    expect.stringMatching(/the agent on n1 was lost/),
    expect.stringMatching(/the agent on n1 was lost/),
  ]);
});

test("reports pods that an agent failed to configure, and resends their link state", async () => {
  agent.problems = { "kv-1": "its thread did not answer in time" };
  agent.state = [];
  await until(() => agent.state.length).toBe(3);
  const { problems } = await control.end();
  expect(problems.map(({ what }) => what)).toEqual([
    "the agent on n1 may not have changed the links of kv-1: its thread did not answer in time",
  ]);
});

test("does not report a brief failure to list pods", async () => {
  const before = pods;
  pods = Promise.reject(new Error("no answer"));
  pods.catch(() => undefined); // The promise is awaited later, so this prevents an unhandled rejection.
  listCount = 0;
  await until(() => listCount).toBeGreaterThan(1);
  pods = before;
  expect((await control.end()).problems).toEqual([]);
});

test("lists all members on a node without an agent in one message", async () => {
  pods = [0, 1, 2].map((ordinal) => ({ ...pod(ordinal, `1${ordinal}`), node: "n2" }));
  await until(async () => (await control.put(0, new LinkSet([]), cut)).problems).toEqual([
    "kv-0, kv-1, kv-2: there is no agent on n2",
  ]);
});

test("keeps sending heartbeats to agents while a request to the API server hangs", async () => {
  const pendingPods = Promise.withResolvers<PlacedPod[]>();
  const before = pods;
  pods = pendingPods.promise;
  const { beats } = agent;
  await until(() => agent.beats).toBeGreaterThan(beats + 1);
  pendingPods.resolve(before);
});

test("with Chaos Mesh, agents only probe links, and stop probing while a change is in progress", async () => {
  const { port } = agent.server.address() as { port: number };
  await control.end();
  agent.node = "kv-0"; // With Chaos Mesh, the agent runs in the member's pod.
  const settled = Promise.withResolvers<void>();
  const lift = async () => {
    throw new Error("it has not restored all links");
  };
  const chaosMesh = { put: async () => await settled.promise, lift, clear: async () => undefined };
  const agents = { host: "127.0.0.1", port, changedBy: "Chaos Mesh" as const };
  control = new LinkControl({ spec, agents, placedPods, chaosMesh, ...dependencies });
  const probes = () => agent.state.map(({ pod: from, probes: sent }) => [from, sent?.period]);
  await until(probes).toEqual([["kv-0", 0]]);

  const putting = control.put(0, new LinkSet([{ from: "kv-1", to: "kv-0" }]), delay);
  await until(probes).toEqual([["kv-0", undefined]]);
  settled.resolve();
  await putting;
  expect(probes()).toEqual([["kv-0", 1]]);
  expect(shapedLinks()).toEqual([]);

  await expect(control.lift(0)).rejects.toThrow("not restored");
  expect(probes()).toEqual([["kv-0", 2]]);
  const { periods, changedBy } = await control.end();
  expect(changedBy).toBe("Chaos Mesh");
  expect(periods.map(({ faults }) => faults)).toEqual([[], [0], [0]]);
});

test("rejects with an error instead of crashing the conductor if an agent is unreachable", async () => {
  const closed = createServer().listen(0, "127.0.0.1");
  await once(closed, "listening");
  const { port } = closed.address() as { port: number };
  await new Promise((done) => closed.close(done));
  await expect(AgentConnection.open("127.0.0.1", port, "secret")).rejects.toThrow("ECONNREFUSED");
});

test("a link fault also applies to packets from the sender's Service address, and probes are sent to Service addresses", async () => {
  await control.end();
  const endpoints = spec.endpoints.map((endpoint) => ({
    ...endpoint,
    attributes: { stableAddress: `198.19.0.${endpoint.ordinal}` },
  }));
  const agents = { host: "127.0.0.1", port: (agent.server.address() as { port: number }).port };
  control = new LinkControl({ spec: { ...spec, endpoints }, agents, placedPods, ...dependencies });
  await until(() => agent.state.length).toBe(3);
  await control.put(0, new LinkSet([{ from: "kv-1", to: "kv-0" }]), cut);
  const cutLinks = shapedLinks().filter((link) => link.cut);
  expect(cutLinks.map(({ from, to }) => `${from} ${to}`).toSorted()).toEqual(["198.18.0.1 kv-0", "198.19.0.1 kv-0"]);
  const probed = agent.state.flatMap(({ probes }) => probes?.to.map(({ address }) => address) ?? []);
  expect(new Set(probed)).toEqual(new Set(["198.19.0.0", "198.19.0.1", "198.19.0.2"]));
});

test("a replacement pod is probed at its own address until its stable address leads to it", async () => {
  await control.end();
  const endpoints = spec.endpoints.map((endpoint) => ({
    ...endpoint,
    attributes: { stableAddress: `198.19.0.${endpoint.ordinal}` },
  }));
  const agents = { host: "127.0.0.1", port: (agent.server.address() as { port: number }).port };
  const probed = () => agent.state.flatMap(({ probes }) => probes?.to.map(({ address }) => address) ?? []);
  pods = [pod(0), { ...pod(1, "7"), startedAtMs: null }, pod(2)];
  control = new LinkControl({ spec: { ...spec, endpoints }, agents, placedPods, ...dependencies });
  await until(() => new Set(probed())).toEqual(new Set(["198.19.0.0", "198.18.0.7", "198.19.0.2"]));
  pods = [pod(0), { ...pod(1, "7"), startedAtMs: performance.now() - 3_000 }, pod(2)];
  await until(() => new Set(probed())).toEqual(new Set(["198.19.0.0", "198.19.0.1", "198.19.0.2"]));
});
