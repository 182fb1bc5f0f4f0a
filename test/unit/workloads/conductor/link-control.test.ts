import { once } from "node:events";
import { createServer, type Server, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { afterEach, beforeEach, expect, test } from "vitest";
import { LinkSet } from "../../../../schema/links/link-set.ts";
import { linkShapeSchema } from "../../../../schema/links/links.ts";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import type { PlacedPod } from "../../../../workloads/conductor/kubernetes-objects.ts";
import { AgentConnection, type DesiredPodLinks } from "../../../../workloads/conductor/network/agent-connection.ts";
import { LinkControl } from "../../../../workloads/conductor/network/control.ts";
import { expandGroups } from "../support/agent-requests.ts";

/** Plays the agent of a node: takes states and says that they hold. */
class Agent {
  node = "n1";
  state: readonly DesiredPodLinks[] = [];
  beats = 0;
  /** Told in the next report. */
  problems: Readonly<Record<string, string>> = {};
  /** What it says of pods when it is told of them. */
  refusals: Readonly<Record<string, string>> = {};
  /** The connections for links. */
  readonly sockets = new Set<Socket>();
  readonly server: Server = createServer((socket) => this.#serve(socket));

  async listen(): Promise<number> {
    this.server.listen(0, "127.0.0.1");
    await once(this.server, "listening");
    return (this.server.address() as { port: number }).port;
  }

  #serve(socket: Socket): void {
    socket.on("error", () => undefined); // the test ends it
    socket.on("close", () => {
      if (this.sockets.delete(socket)) this.state = [];
    });
    createInterface({ input: socket }).on("line", (line) => {
      const { id, ...request } = JSON.parse(line);
      if (request.set !== undefined) this.state = expandGroups(request.set);
      if (request.hello !== undefined && !request.hello.member) this.sockets.add(socket);
      if (request.beat === true) this.beats += 1;
      const answer =
        request.hello !== undefined
          ? { node: this.node, problem: request.hello.token === "secret" ? null : "wrong token" }
          : request.set !== undefined
            ? { problems: this.refusals }
            : { cpuMs: 1, pods: {}, problems: this.problems };
      if (request.report === true) this.problems = {};
      socket.write(`${JSON.stringify({ id, ...answer })}\n`);
    });
  }
}

let agent: Agent;
let control: LinkControl;
let pods: PlacedPod[] | Promise<PlacedPod[]>;
/** Times that pods were asked for. */
let listed = 0;

const placedPods = async (): Promise<PlacedPod[]> => {
  listed += 1;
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

/** Changes to links now, by sender and receiver. */
const changed = () =>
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

test("faults on one link add up, and end one by one", async () => {
  await control.put(0, new LinkSet([{ from: "kv-0", to: "kv-1" }]), delay);
  await control.put(
    1,
    new LinkSet([
      { from: "kv-0", to: "kv-1" },
      { from: "kv-2", to: "kv-1" },
    ]),
    delay,
  );
  expect(changed()).toEqual([
    { from: "198.18.0.0", to: "kv-1", delayMs: 100, cut: false },
    { from: "198.18.0.2", to: "kv-1", delayMs: 50, cut: false },
  ]);
  await control.lift(1);
  expect(changed()).toEqual([{ from: "198.18.0.0", to: "kv-1", delayMs: 50, cut: false }]);
  await control.lift(0);
  expect(changed()).toEqual([]);
  const { periods, undisturbed } = await control.end();
  expect(periods.map(({ faults }) => faults)).toEqual([[], [0], [0, 1], [0], []]);
  const measured = periods.map(({ links }) => links.find(({ from, to }) => from === "kv-0" && to === "kv-1"));
  expect(measured.map((link) => link?.shape?.delayMs)).toEqual([undefined, 50, 100, 50, undefined]);
  expect(undisturbed).toBe(true);
});

test("the pod that takes a member's place has its links, at both ends", async () => {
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
  await until(changed).toEqual([
    { from: "198.18.0.9", to: "kv-0", delayMs: 0, cut: true },
    { from: "198.18.0.0", to: "kv-1", delayMs: 0, cut: true },
  ]);
});

test("a member's pod and the one that takes its place are measured apart, each only while its links are as asked", async () => {
  await control.put(0, new LinkSet([{ from: "kv-0", to: "kv-1" }]), delay);
  pods = [pod(0), { ...pod(1), isLeaving: true }, pod(2)];
  const probed = () => agent.state.flatMap(({ probes }) => probes?.to.map(({ address }) => address) ?? []);
  await until(probed).not.toContain("198.18.0.1");
  expect(changed()).toHaveLength(1); // it can still talk
  agent.refusals = { "kv-1": "this node has no sandbox of it" };
  pods = [pod(0), pod(1, "9"), pod(2)];
  await until(changed).toEqual([{ from: "198.18.0.0", to: "kv-1", delayMs: 50, cut: false }]);
  expect((await control.put(1, new LinkSet([{ from: "kv-2", to: "kv-1" }]), delay)).problems).toEqual([]); // it is being made
  expect(probed()).not.toContain("198.18.0.9");
  agent.refusals = {};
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

test("an agent that is lost is noted, and the links are changed again once it is back", async () => {
  await control.put(0, new LinkSet([{ from: "kv-0", to: "kv-1" }]), cut);
  const [first] = agent.sockets;
  first?.destroy();
  await until(() => first === undefined || agent.sockets.has(first)).toBe(false);
  await until(changed).toHaveLength(1);
  const { problems } = await control.end();
  expect(problems.map(({ what }) => what)).toEqual([expect.stringMatching(/the agent on n1 was lost/)]);
});

test("an agent that is lost again while links are changed is noted again", async () => {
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

test("pods that an agent has given up are noted, and it is told of them again", async () => {
  agent.problems = { "kv-1": "its thread did not answer in time" };
  agent.state = [];
  await until(() => agent.state.length).toBe(3);
  const { problems } = await control.end();
  expect(problems.map(({ what }) => what)).toEqual([
    "the agent on n1 may not have changed the links of kv-1: its thread did not answer in time",
  ]);
});

test("pods that cannot be listed are a problem only when that lasts", async () => {
  const before = pods;
  pods = Promise.reject(new Error("no answer"));
  pods.catch(() => undefined); // it is asked for later
  listed = 0;
  await until(() => listed).toBeGreaterThan(1);
  pods = before;
  expect((await control.end()).problems).toEqual([]);
});

test("members without an agent are named together", async () => {
  pods = [0, 1, 2].map((ordinal) => ({ ...pod(ordinal, `1${ordinal}`), node: "n2" }));
  await until(async () => (await control.put(0, new LinkSet([]), cut)).problems).toEqual([
    "kv-0, kv-1, kv-2: there is no agent on n2",
  ]);
});

test("an agent hears that the conductor lives while the API server lets that wait", async () => {
  const answer = Promise.withResolvers<PlacedPod[]>();
  const before = pods;
  pods = answer.promise;
  const { beats } = agent;
  await until(() => agent.beats).toBeGreaterThan(beats + 1);
  answer.resolve(before);
});

test("where Chaos Mesh changes links, agents only measure, and rest while it does so", async () => {
  const { port } = agent.server.address() as { port: number };
  await control.end();
  agent.node = "kv-0"; // it is in the member's pod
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
  expect(changed()).toEqual([]);

  await expect(control.lift(0)).rejects.toThrow("not restored");
  expect(probes()).toEqual([["kv-0", 2]]);
  const { periods, changedBy } = await control.end();
  expect(changedBy).toBe("Chaos Mesh");
  expect(periods.map(({ faults }) => faults)).toEqual([[], [0], [0]]);
});

test("an agent that cannot be reached is an error, and no end of the conductor", async () => {
  const closed = createServer().listen(0, "127.0.0.1");
  await once(closed, "listening");
  const { port } = closed.address() as { port: number };
  await new Promise((done) => closed.close(done));
  await expect(AgentConnection.open("127.0.0.1", port, "secret")).rejects.toThrow("ECONNREFUSED");
});

test("a fault covers a sender's stable address, and probes are sent to that address", async () => {
  await control.end();
  const endpoints = spec.endpoints.map((one) => ({ ...one, attributes: { stableAddress: `198.19.0.${one.ordinal}` } }));
  const agents = { host: "127.0.0.1", port: (agent.server.address() as { port: number }).port };
  control = new LinkControl({ spec: { ...spec, endpoints }, agents, placedPods, ...dependencies });
  await until(() => agent.state.length).toBe(3);
  await control.put(0, new LinkSet([{ from: "kv-1", to: "kv-0" }]), cut);
  const cutLinks = changed().filter((link) => link.cut);
  expect(cutLinks.map(({ from, to }) => `${from} ${to}`).toSorted()).toEqual(["198.18.0.1 kv-0", "198.19.0.1 kv-0"]);
  const probed = agent.state.flatMap(({ probes }) => probes?.to.map(({ address }) => address) ?? []);
  expect(new Set(probed)).toEqual(new Set(["198.19.0.0", "198.19.0.1", "198.19.0.2"]));
});
