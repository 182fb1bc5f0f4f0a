import { type ExperimentInput, setAtPath } from "./apply-fixes.ts";

const base = (system: string, operations: object, arrival: object = { rate: "100/s" }): ExperimentInput => ({
  schema: "orrery/v1",
  name: "x",
  network: { system },
  workload: { operations, arrival, phases: { measure: "60s" } },
});

/** A minimal valid experiment for each system. */
export const experiments = {
  kv: base("kv", { put: 1, get: 9 }),
  quorum: base("quorum", { transfer: 1 }),
  ceramic: base("ceramic", { create: 1, update: 1 }),
  dht: base("dht", { provide: 1, find: 1 }, { users: 1 }),
  mesh: base("mesh", { read: 1, write: 1 }),
  custom: {
    ...base("custom", { get: 1 }),
    network: {
      system: "custom",
      image: "example.org/store:1",
      ports: { http: 8080 },
      operations: { get: { get: "/kv/{key}", reads: "body" } },
    },
  },
};

/**
 * An invalid experiment: a system, changes that make its valid experiment in `experiments` invalid, and changes that
 * fix it again. The fix is needed only if the error describes it in prose and has no machine-readable edit.
 */
export type Mistake = readonly [
  system: keyof typeof experiments,
  invalidChange: Readonly<Record<string, unknown>>,
  manualFix?: Readonly<Record<string, unknown>>,
];

export const withOverrides = (
  experiment: ExperimentInput,
  changes: Readonly<Record<string, unknown>>,
): ExperimentInput =>
  Object.entries(changes).reduce((edited, [path, value]) => setAtPath(edited, path, value), experiment);

const objective = (metric: string, bounds: object = { min: 0 }) => ({ objectives: [{ metric, ...bounds }] });
const kill = (target: object, at = "5s") => ({ at, kind: "kill", target });
const pause = (target: object, at = "5s") => ({ at, for: "10s", kind: "pause", target });
const timedFault = (fault: object) => ({ at: "5s", for: "10s", target: { ordinals: [0] }, ...fault });
const slow = (cpu: string) => ({ at: "5s", for: "10s", kind: "slow", cpu, target: { ordinals: [0] } });
const partition = (links: unknown) => ({ at: "5s", for: "10s", kind: "partition", links });
const members = (...changes: readonly (readonly [string, number])[]) => ({
  actions: changes.map(([at, replicas]) => ({ at, reconfigure: { replicas } })),
});
const upgrades = (...changes: readonly object[]) => ({
  actions: changes.map((upgrade, index) => ({ at: `${5 + index}s`, upgrade })),
});
const coordinatedUpgrade = (fields: object) => ({
  actions: [{ at: { height: 20 }, upgrade: { image: "node:2", switch: "height", ...fields } }],
});
const requestAction = (fields: object) => ({
  actions: [{ at: "8s", request: { target: { ordinals: [0] }, post: "/vote", ...fields } }],
});
const account = `0x${"0a".repeat(20)}`;
const observed = { observe: { replication: {} } };

const chain = (changes: object) => ({
  "network.chain": {
    head: { get: "/head", height: "body" },
    block: { get: "/block/{height}", hash: "json.hash", transactions: "json.transactions" },
    final: "head",
    ...changes,
  },
});
const sequence = (first: object, second: object) => ({
  "network.replicas": 3,
  faults: [
    { ...kill({ ordinals: [0] }), name: "first", ...first },
    { ...kill({ ordinals: [1] }), name: "second", ...second },
  ],
});
const sentries = (fields: object = {}) => ({
  "network.groups": { sentry: { replicas: 2, ports: { http: 8080 }, ...fields } },
});
const twins = (section: object) => ({ ...chain({}), "network.setup": { command: ["keys"] }, "network.twins": section });
const request = (fields: object) => ({ "network.operations.get": { get: "/kv/{key}", reads: "body", ...fields } });

/** One example for every error message in schema/. advice.test.ts fails if a message has no example. */
export const mistakes: readonly Mistake[] = [
  // schema/capture
  ["custom", { "capture.paths": { WAL: "/data/wal" } }, { "capture.paths": { wal: "/data/wal" } }],
  ["custom", { "capture.paths": { goroutines: "/tmp/stacks" } }, { "capture.paths": { stacks: "/tmp/stacks" } }],
  // schema/systems/custom.ts, custom-pods.ts, custom-requests.ts
  ["custom", { "network.image": { packages: ["No Package"] } }],
  ["ceramic", { "network.groups": [{ ipfs: { kind: "rust" } }], "workload.operations": { ipfs_put: 1 } }],
  [
    "ceramic",
    { "network.groups": [{ env: { TOKEN: { secret: "default/a", key: "b" } } }] },
    { "network.groups": [{ env: { TOKEN: "text" } }] },
  ],
  ["custom", { "network.image": 7 }],
  ["custom", { "network.image": { go: "example.com/node@latest" } }],
  ["custom", { "network.image": { conda: ["etcd"] } }],
  ["custom", { "network.image": { npm: ["ganache@^7.9.2"] } }],
  ["custom", { "network.image": { packages: ["curl"], cgo: true } }],
  ["custom", { "network.image": { pull: "example/node:1" } }],
  ["custom", { "network.image": { files: { node: "./node" } } }, { "network.image": { files: { "/node": "./node" } } }],
  ...[
    "",
    "//4A",
    "\ufeffa",
    "version https://git-lfs.github.com/spec/v1",
    "#!/bin/sh\r\n",
    "Y2Fm6T0x",
    "a".repeat(2 ** 20 + 1),
  ].map((text): Mistake => {
    const content = ["//4A", "Y2Fm6T0x"].includes(text) ? { base64: text } : text;
    return ["custom", { "network.files": { "/etc/a": content } }, { "network.files": { "/etc/a": "a" } }];
  }),
  ["custom", { "network.args": ["awk '{print}'"] }],
  ["custom", { "network.env": { NAME: null } }],
  ["custom", { "network.args": ['-bind={{ GetInterfaceIP "eth0" }}'] }],
  ["custom", { "network.command": ["sh", "-c", `echo $$ \${name}`] }],
  ["custom", { "network.env": { NAME: `\${HOME}` } }, { "network.env": { NAME: "$(HOME)" } }],
  ["custom", { "network.volume": { path: "data" } }],
  ["custom", { "network.ports": {} }],
  ["custom", { "network.ports.peer": "1/sctp" }, { "network.ports.peer": "1/udp" }],
  ["custom", { "network.ports.peer": "65536/udp" }, { "network.ports.peer": "1/udp" }],
  ["custom", { "network.ports": { peer: "1/udp" } }, { "network.ports": { peer: "1/udp", http: 80 } }],
  ["custom", { "network.ports.peer": "1/udp", "network.ready": { get: "/", port: "peer" } }],
  ["custom", { "network.setup": { command: ["init"], copyTo: "/data" } }],
  ["custom", { "network.setup": {} }],
  ["custom", { "network.setup": { command: ["init"], steps: [{ command: ["init"] }] } }],
  ["custom", { "network.setup": { command: ["init"], groups: { boot: {} } } }],
  ...["shared", "boot"].map(
    (name): Mistake => [
      "custom",
      {
        "network.groups": { [name]: { ports: { peer: 1 } } },
        "network.setup": { command: ["init"], groups: { [name]: { copyTo: "/data" } } },
      },
    ],
  ),
  [
    "custom",
    { "network.setup": { command: ["init"] }, "network.volume": { path: "/setup" } },
    { "network.volume": { path: "/data" } },
  ],
  ["custom", request({ resendAfter: "always" }), request({ resendAfter: "never" })],
  ["custom", request({ ok: "bytes(body).json().ok" }), request({ ok: "body.json().ok" })],
  ["custom", request({ get: "kv" })],
  ["custom", { "network.operations": { Get: { get: "/" } } }, { "network.operations": { get: { get: "/" } } }],
  ["custom", { "network.operations": {} }],
  [
    "custom",
    { "network.groups": { One: { ports: { peer: 1 } } } },
    { "network.groups": { one: { ports: { peer: 1 } } } },
  ],
  ["custom", { "network.ready": { get: "/", port: "web" } }],
  ["custom", { objectives: [{ metric: "lost_writes", max: 0 }] }],
  ["custom", { "network.operations": { get: { call: "get it" } } }, request({})],
  ["custom", { "network.operations": { get: { call: "get" } } }, request({})],
  // schema/systems/custom-chain.ts
  ["custom", chain({ preset: "cometbft", final: "finalized" })],
  ["custom", { "network.chain": { preset: "cometbft", port: "none" } }],
  ["custom", chain({ accounts: 4 })],
  ["custom", chain({ path: "/rpc" })],
  ["custom", chain({ preset: "evm", path: "rpc" })],
  ["custom", chain({ quorum: "75%" })],
  ["custom", chain({ quorum: "over 3/3" })],
  ["custom", { actions: [{ at: "1s", request: { target: { ordinals: [0] }, post: "/leave" }, removes: [99] }] }],
  ["custom", chain({ preset: "cosmos", prefix: "Wasm" })],
  ["custom", chain({ preset: "cosmos", denom: "1" })],
  ["custom", { "network.chain": { preset: "cosmos", denom: "utest" } }],
  ["custom", { "network.chain": { preset: "cosmos", feeDenom: "utest" } }],
  ["custom", { actions: [{ at: "1s", upgrade: { image: "node:2", proposal: "v2" } }] }],
  [
    "custom",
    {
      "network.chain": { preset: "cosmos" },
      actions: [{ at: { blocks: 5 }, upgrade: { image: "node:2", proposal: "a b" } }],
    },
  ],
  ["custom", chain({ preset: "evm", fundFrom: "0x12" })],
  ["custom", chain({ preset: "evm", mayDiffer: ["logs[0]"] })],
  ["custom", chain({ preset: "evm", block: { get: "/{height}", hash: "body" } })],
  ["custom", { ...chain({ preset: "evm", accounts: 1 }), "workload.workers": 2 }],
  ["custom", { ...chain({}), ...sentries({ chain: { state: { get: "/{height}", value: "body" } } }) }],
  ["custom", chain({ final: "latest" }), chain({})],
  ["custom", chain({ block: { get: "/block/{height}" } })],
  ["custom", chain({ block: { get: "/block/{height}", hash: "body", entry: "body" } })],
  ["custom", chain({ block: { get: "/block", hash: "body" } }), chain({})],
  ["custom", request({ transaction: "key" })],
  ["custom", { ...chain({}), objectives: [{ metric: "forked_heights", max: 3 }] }],
  ["custom", { ...chain({}), objectives: [{ metric: "lost_transactions", max: 0 }] }],
  ["custom", { ...chain({}), ...request({ transaction: "key", resendAfter: "1s" }) }, request({ transaction: "key" })],
  // schema/network/validators.ts, systems/custom-twins.ts
  ["custom", { "network.weights": [1] }],
  ["custom", twins({ of: [5] })],
  ["custom", twins({ of: [0], share: ["/key"] }), twins({ of: [0] })],
  ["custom", { "network.twins": { of: [0] } }],
  ["custom", { faults: [kill({ role: "twin" })] }],
  ["custom", { faults: [kill({ weight: "under 1/3" })] }],
  ["custom", { faults: [{ at: "5s", for: "5s", kind: "partition", links: "twins" }] }],
  [
    "custom",
    { ...twins({ of: [0] }), faults: [{ at: "5s", for: "5s", kind: "partition", links: "alternating-twins" }] },
  ],
  // systems/quorum-twins.ts
  ["quorum", { "network.twins": { of: [0] }, "network.validators": 2 }],
  ["quorum", { "network.twins": { of: [0] }, "network.consensus": "raft" }],
  ["quorum", { "network.twins": { of: [0] }, "network.privacy": "tessera" }],
  ["quorum", { "network.twins": { of: [0] }, "network.bootnode": true }],
  ["quorum", { "network.twins": { of: [0] }, "network.addresses": { bootnode: "10.96.0.100" } }],
  // schema/experiment.ts, units.ts, issues.ts
  ["kv", { schema: "orrery/v9" }],
  ["kv", { name: "Upper" }],
  ["kv", { name: null }],
  ["kv", { name: undefined }],
  ["kv", { objectives: null }],
  ["kv", { "network.replica": 3 }],
  ["kv", { "network.replicas": "$N" }],
  ["kv", { "network.replicas": 2.5 }],
  ["kv", { "network.links": { profile: "moon" } }],
  ["ceramic", { "workload.parameters.shapes": [] }],
  ["kv", { "network.replicas": 99 }],
  ["kv", { "network.replicas": "3" }],
  ["kv", { "workload.arrival": {} }],
  ["kv", { "workload.arrival.rate": "fast" }],
  ["kv", { "workload.arrival.rate": "0/s" }],
  ["kv", { "network.electionTimeout": 500 }],
  ["kv", { "workload.operations": {} }],
  ["kv", { "observe.ingress": "Host" }],
  ["kv", { "observe.goose": true }],
  ["kv", { "observe.grafana": true }],
  // schema/actions/actions.ts
  ["mesh", members(["5s", 5])],
  ["kv", members(["5s", 0])],
  ["kv", members(["5s", 3])],
  ["kv", members(["5s", 5], ["8s", 4])],
  ["kv", members(["90s", 5])],
  ["kv", { ...members(["5s", 5]), ...observed }],
  ["kv", { actions: [{ at: "5s" }] }, { actions: [] }],
  ["kv", upgrades({ image: "store:2", members: 4 })],
  ["kv", upgrades({ image: "store:2" }, { image: "store:2" })],
  ["custom", upgrades({ env: {} })],
  // schema/faults/rollout-problems.ts
  ["kv", { ...upgrades({ image: "store:2" }), faults: [{ at: "20s", kind: "rolling-restart" }] }],
  // checkers/planned-restarts/checker.ts
  ["kv", { objectives: [{ metric: "forced_stops", max: 0 }] }],
  // schema/actions/upgrade-problems.ts
  ["kv", { actions: [{ at: "start", reconfigure: { replicas: 5 } }] }],
  ["kv", { actions: [{ at: "start", upgrade: { image: "store:2", interval: "1s" } }] }],
  ["kv", upgrades({ image: "store:2", members: { ordinals: [3] } })],
  ["kv", upgrades({ image: "store:2", members: { weight: "under 1/3" } })],
  ["kv", upgrades({ image: "store:2", switch: "exit" })],
  ["kv", upgrades({ image: "store:2", late: [{ members: 1, delay: "1s" }] })],
  ["kv", upgrades({ image: "store:2", members: 1, crashes: [{ members: 2, call: "sync" }] })],
  ["mesh", upgrades({ image: "peer:2", crashes: [{ members: 1, call: "sync" }] })],
  ["custom", upgrades({ image: "store:2", group: "sentry" })],
  ["quorum", upgrades({ image: "node:2", switch: "exit" })],
  ["kv", upgrades({ image: "store:2", members: "half" }), { "actions[0].upgrade.members": 2 }],
  ["quorum", coordinatedUpgrade({ switch: true }), { "actions[0].upgrade.switch": "exit" }],
  ["custom", chain({ replay: [] }), { "network.chain.replay": true }],
  ["quorum", coordinatedUpgrade({ interval: "1s" })],
  ["quorum", coordinatedUpgrade({ late: [{ members: 1, delay: "1h" }] })],
  // schema/faults/sequence-problems.ts
  ["custom", sequence({}, { name: "first" })],
  ["custom", sequence({}, { at: { after: "third" } })],
  ["custom", sequence({}, { at: { after: "first", event: "caught-up" } })],
  ["custom", sequence({ repeat: { every: "3s", times: 2 } }, { at: { after: "first" } })],
  ["custom", sequence({ until: { after: "second" } }, {})],
  ["custom", sequence({ for: "3s", until: { after: "second" } }, { at: { after: "first" } })],
  ["custom", sequence({}, { target: { role: "furthest-behind" } })],
  // schema/faults/block-trigger-problems.ts
  ["kv", { faults: [{ ...kill({ ordinals: [0] }), at: { height: 20 } }] }],
  ["custom", { actions: [{ ...requestAction({}).actions[0], at: { blocks: 20 } }] }],
  ["quorum", { actions: [{ ...requestAction({}).actions[0], at: "soon" }] }],
  ["quorum", { faults: [0, 0].map((ordinal) => ({ ...kill({ ordinals: [ordinal] }), at: { height: 20 } })) }],
  [
    "quorum",
    { actions: [9, 5].map((height) => ({ at: { height }, upgrade: { image: `node:${height}` } })) },
    { "actions[1].at": { height: 15 } },
  ],
  // schema/actions/request-action.ts, request-problems.ts
  ["kv", requestAction({ target: { ordinals: [7] } })],
  ["kv", requestAction({ port: "admin" })],
  ["custom", requestAction({ port: "admin" })],
  ["kv", requestAction({ post: undefined, call: "vote" }), requestAction({})],
  ["kv", requestAction({ json: { name: "{key.base64()}" } }), requestAction({ json: { name: "a" } })],
  ["kv", { ...requestAction({}), faults: [pause({ ordinals: [0] })] }],
  ["kv", { ...requestAction({ target: { share: 1 } }), faults: [pause({ role: "leader" })] }],
  // schema/faults/faults.ts, fault-meetings.ts
  ["kv", { faults: [{ at: "1s", kind: "flood", target: { ordinals: [0] } }] }],
  ["kv", { faults: [{ at: "1s", target: { ordinals: [0] } }] }],
  ["kv", { faults: [kill({ role: "king" })] }],
  ["kv", { faults: [kill({})] }],
  ["kv", { faults: [kill({ ordinals: [0] }, "90s")] }],
  ["kv", { faults: [pause({ ordinals: [0] }, "55s")] }],
  ["kv", { faults: [{ ...pause({ ordinals: [0] }), for: "1s" }] }],
  ["kv", { faults: [kill({ ordinals: [7] })] }],
  ["quorum", { faults: [kill({ role: "minter" })] }],
  ["quorum", { "network.consensus": "raft", faults: [kill({ role: "validator" })] }],
  ["kv", { faults: [kill({ role: "leader", count: 2 })] }],
  ["kv", { faults: [kill({ role: "follower", count: 3 })] }],
  ["kv", { faults: [slow("2")] }],
  ["kv", { faults: [timedFault({ kind: "pause", container: "kv" })] }],
  ["kv", { faults: [timedFault({ kind: "power", container: "kv" })] }],
  ["kv", { faults: [timedFault({ kind: "kill", crashAgain: { call: "sync" } })] }],
  ["custom", { faults: [timedFault({ kind: "kill", crashPoint: { call: "sync" } })] }],
  ["custom", { faults: [timedFault({ kind: "kill", container: "execution" })] }],
  ["custom", { faults: [pause({ ordinals: [1] }), { ...kill({ ordinals: [1] }, "9s"), container: "member" }] }],
  ["custom", { faults: [{ at: "5s", kind: "wipe", target: { ordinals: [0] } }] }],
  ["custom", { faults: [timedFault({ kind: "disk", hangs: true })] }],
  ["kv", { faults: [timedFault({ kind: "disk" })] }],
  ["kv", { faults: [timedFault({ kind: "disk", sync: "fails", hangs: false })] }],
  ["kv", { faults: [timedFault({ kind: "clock", drift: "0.01%" })] }],
  ["kv", { faults: [timedFault({ kind: "clock", offset: "-5m" })], "observe.replication": {} }],
  ["quorum", { "network.layout": "set-per-node", faults: [{ at: "5s", kind: "wipe", target: { ordinals: [0] } }] }],
  [
    "quorum",
    {
      "network.layout": "set-per-node",
      "network.volumes": { path: "/data", hosts: ["one"] },
      faults: [{ at: "5s", kind: "power", target: { share: 1 } }],
    },
  ],
  ["ceramic", { "network.devMode": true, faults: [slow("50m")] }],
  ["kv", { faults: [pause({ ordinals: [1] }), pause({ ordinals: [1] }, "8s")] }],
  ["kv", { faults: [pause({ ordinals: [1] }), kill({ ordinals: [1] }, "6s")] }],
  ["kv", { faults: [{ at: "5s", kind: "start", target: { role: "follower" } }] }],
  ["kv", { faults: [{ at: "5s", kind: "start", target: { share: 1 } }] }],
  ["kv", { faults: [{ at: "5s", kind: "start", target: { ordinals: [0] }, repeat: { every: "9s", times: 2 } }] }],
  ["kv", { faults: [pause({ role: "follower", count: 2 }), pause({ role: "follower", count: 2 }, "8s")] }],
  // schema/faults/link-faults.ts, link-problems.ts
  ["kv", { faults: [partition("some")] }],
  ["ceramic", { "network.replicas": 1, faults: [partition("all")] }],
  ["ceramic", { "network.replicas": 1, "network.links": { profile: "world" } }],
  ["kv", { faults: [partition("ring")] }],
  ["kv", { faults: [partition({ from: "others", to: "others" })] }],
  ["kv", { faults: [partition({ isolate: { share: 1 } })] }],
  ["kv", { faults: [partition({ isolate: { ordinals: [7] } })] }],
  ["quorum", { "network.consensus": "raft", faults: [partition({ isolate: { role: "validator" } })] }],
  ["kv", { faults: [partition({ between: [{ role: "leader", count: 2 }, "others"] })] }],
  // schema/objectives/objectives.ts, experiment-problems.ts
  ["kv", objective("speed")],
  ["kv", objective("put.inclusion.p99", { max: "1s" })],
  ["kv", objective("success_ratio", {})],
  ["kv", objective("success_ratio", { min: "50ms" })],
  ["kv", objective("get.latency.p99", { max: 5 })],
  ["kv", objective("lost_writes", { max: 0.5 })],
  ["kv", objective("success_ratio", { min: 0.9, max: 0.1 })],
  ["kv", objective("failover", { max: "1s" })],
  ["kv", objective("delete.rate", { min: "1/s" })],
  ["kv", objective("put.rate", { min: "5000/s" })],
  ["kv", { objectives: [{ max: 1 }] }],
  ["kv", objective("failover", { max: "1s", during: "run" }), objective("success_ratio")],
  ...["max(rate(a_total[30s])", "rat(a_total[30s])", "a_total[30s]", '("a")'].map(
    (promql): Mistake => ["kv", { objectives: [{ promql, max: 1 }] }],
  ),
  ["kv", { objectives: [{ promql: "max(a)", max: "1s" }] }],
  ["kv", { objectives: [{ promql: "mad_over_time(a[30s])", max: 1 }] }, { objectives: [{ promql: "max(a)", max: 1 }] }],
  ...["(panic", '|= "panic"', "panic\\|fatal", "a || b"].map(
    (log): Mistake => ["kv", { objectives: [{ log, max: 0 }] }],
  ),
  ["custom", { "network.command": ["sh", "-c", "while true; do server; done"] }, { "network.command": ["server"] }],
  ["kv", { faults: [{ ...kill({ ordinals: [0] }), at: "soon" }] }],
  ["kv", { faults: [{ ...kill({ ordinals: [0] }), at: { log: "a", by: "9s" }, repeat: { every: "9s", times: 2 } }] }],
  ...[
    { metric: "get.rate", min: "1/s", during: "rush" },
    { metric: "lost_writes", max: 0, during: "rush" },
    { log: "panic", max: 0, during: "run" },
  ].map((entry): Mistake => ["kv", { objectives: [entry] }, { objectives: [] }]),
  [
    "kv",
    {
      "workload.arrival": { rate: "50/s", peaks: { every: "20s", rate: "500/s", for: "1s" } },
      objectives: [{ promql: "max(a)", max: 1, during: "peaks" }],
    },
  ],
  [
    "kv",
    {
      faults: [{ ...kill({ ordinals: [0] }), at: { writes: 9, by: "9s" } }],
      "workload.operations": { get: 1 },
      objectives: [],
    },
  ],
  // schema/workload/value-sizes.ts
  ["kv", { "workload.parameters.valueSize": true }],
  ["kv", { "workload.parameters.valueSize": { from: "64B", to: "32B" } }, { "workload.parameters.valueSize": "64B" }],
  // schema/workload/arrival.ts
  ["kv", { "workload.arrival": { stages: [{ rate: "50/s", for: "30s", name: "run" }] } }],
  ["kv", { "workload.arrival": { stages: [{ rate: "50/s", for: "30s", name: "The rush" }] } }],
  ["kv", { "workload.arrival": { stages: [{ to: "500/s", for: "30s" }] } }],
  ["kv", { "workload.arrival": { stages: [{ users: 5, for: "90s" }] } }],
  [
    "kv",
    {
      "workload.arrival": {
        stages: [
          { rate: "50/s", for: "30s" },
          { rate: "50/s", to: "500/s", for: "30s" },
        ],
      },
    },
  ],
  ["kv", { "workload.arrival": { rate: "50/s", peaks: { every: "2s", rate: "500/s", for: "5s" } } }],
  [
    "kv",
    {
      "workload.arrival": { rate: "50/s", peaks: { every: "2s", rate: "500/s", for: "1s" } },
      "workload.phases.measure": "1h",
    },
  ],
  ["kv", { objectives: [{ promql: "max(a)", max: 1 }], "workload.phases.measure": "4s" }],
  ["kv", objective("replicated_ratio")],
  ["kv", { ...observed, ...objective("replication.7.p50", { max: "1s" }) }],
  ["kv", { ...observed, ...objective("replicated_ratio"), "workload.operations": { get: 1 } }],
  ["kv", { ...objective("lost_writes", { max: 0 }), "workload.operations": { get: 1 } }],
  ["kv", { ...objective("linearizable", { min: 1 }), "workload.operations": { put: 1, get_local: 1 } }],
  ["quorum", objective("lost_writes", { max: 0 })],
  ["dht", objective("lost_writes", { max: 0 })],
  ["dht", objective("replicated_ratio", { min: 1 })],
  ["dht", { "observe.replication": {} }],
  ["dht", objective("found_ratio.js", { min: 0.5 })],
  ["mesh", objective("message_latency.3", { max: "1s" })],
  ["mesh", objective("message_latency.3.20", { max: "1s" })],
  ["mesh", { ...objective("message_latency.0.1", { max: "1s" }), "network.peers": 25 }],
  ["mesh", { ...objective("write_gap", { max: "1s" }), "workload.parameters.interval": "2m" }],
  ["mesh", objective("resync_time", { max: "1s" })],
  // schema/objectives/problems.ts: the run will, or probably will, have too few operations to evaluate an objective.
  ["kv", { ...objective("put.latency.p99", { max: "1s" }), "workload.arrival.rate": "30/s" }],
  ["kv", { ...objective("get.latency.p99", { max: "1s" }), "workload.arrival": { users: 2, thinkTime: "1s" } }],
  ["kv", { ...objective("get.latency.p99", { max: "1s" }), "workload.arrival.rate": "18/s" }],
  ["kv", { ...observed, ...objective("replication.p999", { max: "1s" }) }],
  [
    "kv",
    { ...objective("failover", { max: "1s" }), faults: [kill({ ordinals: [0] })], "workload.arrival.rate": "2/s" },
  ],
  ["kv", { ...objective("failover", { max: "1s" }), faults: [kill({ ordinals: [0] }, "57s")] }],
  ["kv", { ...objective("failover", { max: "50ms" }), faults: [kill({ ordinals: [0] })] }],
  ["quorum", objective("reference_ratio")],
  ["ceramic", { ...objective("bad_anchors", { max: 0 }), "network.networkType": "local" }],
  ["ceramic", { ...objective("member_rate", { min: "1/s" }), "workload.operations": { update: 1 } }],
  // schema/systems/dht.ts
  ["dht", { "network.fleets": [{ name: "A", count: 2 }] }],
  ["dht", { "network.fleets": [1, 2].map((count) => ({ name: "a", count })) }],
  ["dht", { "network.fleets": [{ name: "a", count: 1 }] }],
  ["dht", { "network.fleets": [{ name: "a", count: 20, client: "optprov" }] }],
  ["dht", { "network.fleets": [{ name: "a", count: 2, client: "optprov" }] }],
  ["dht", { "workload.operations": { find: 1 } }],
  ["dht", { "workload.arrival": { rate: "1/s" } }],
  ["dht", { "workload.workers": 2 }],
  // schema/systems/kv.ts
  ["kv", { "network.replicas": 4 }],
  ["kv", { "network.replicas": 2 }],
  ["kv", { "workload.parameters": { valueSize: "1Mi" }, "workload.operations": { put: 1 } }],
  // schema/systems/quorum-*.ts
  ["quorum", { "network.client": "geth" }],
  ["quorum", { "network.consensus": "clique", "network.privacy": "tessera" }],
  ["quorum", { "network.chainId": 1 }],
  ["quorum", { "network.volumes": { path: "/data", hosts: ["a"] } }],
  ["quorum", { "network.volumes": { path: "/data", hosts: ["a"] }, "network.nodes": 20 }],
  ["quorum", { "network.volumes": { path: "data", hosts: ["a"] }, "network.layout": "set-per-node" }],
  ["quorum", { "network.manager": "tessera" }],
  ["quorum", { "network.manager": "tessera", "network.client": "geth", "network.consensus": "clique" }],
  ["quorum", { "network.layout": "set-per-node", "network.nodes": 17 }],
  ["quorum", { "network.validators": 9 }],
  ["quorum", { "network.consensus": "raft", "network.validators": 3 }],
  ["quorum", { "network.nodes": 1, "network.privacy": "constellation" }],
  ["quorum", { "network.blockPeriod": "1500ms" }],
  ["quorum", { "network.addresses": { bootnode: "10.96.0.1" }, "network.bootnode": false }],
  ["quorum", { "network.addresses": { bootnode: "10.96.0.1", nodes: "10.96.0.1" } }],
  ["quorum", { "network.allocations": [{ address: "0x12", balance: "1" }] }],
  ["quorum", { "network.allocations": [{ address: account, balance: "-1" }] }],
  ["quorum", { "network.allocations": [{ address: account, balance: "9".repeat(78) }] }],
  ["quorum", { "network.allocations": [account, account].map((address) => ({ address, balance: "1" })) }],
  ["quorum", { "workload.operations": { private_transfer: 1 } }],
  ["quorum", { "workload.operations.private_transfer": 1, "network.client": "geth", "network.consensus": "clique" }],
  [
    "quorum",
    { "workload.operations": { contract_call: 1 }, "network.gasLimit": 5e6, "workload.parameters.valueSize": "8Ki" },
  ],
  ["quorum", { "workload.workers": 80 }],
  ["quorum", { "network.blockPeriod": "5s" }],
  ["quorum", { "network.blockPeriod": "2m", "workload.timeout": "4m", "workload.operations": { contract_call: 1 } }],
  ["quorum", { "network.deterministic": true }],
  ["quorum", { "network.nodes": 2 }],
  ["quorum", { "network.nodes": 2, "network.validators": 2 }],
  ["quorum", { "network.racecourse": { tls: {} } }],
  ["quorum", { "network.racecourse": { host: "A" } }],
  ["quorum", { "network.racecourse": { host: "a", tls: { secret: "A" } } }],
  // schema/systems/ceramic-*.ts
  ["ceramic", { "network.groups": [{ env: { "1": "a" } }] }, { "network.groups": [{ env: { A: "a" } }] }],
  ["ceramic", { "network.groups": [{ resources: { cpu: "1", cpuLimit: "500m" } }] }],
  ["ceramic", { "network.groups": [{ ipfs: { kind: "go", commands: ["rm -r /"] } }] }],
  ["ceramic", { "network.groups": [{ name: "A" }] }],
  ["ceramic", { "network.groups": [{ name: "a" }, { name: "a" }] }],
  ["ceramic", { "network.groups": [{}, {}], "network.replicas": 1 }],
  ["ceramic", { "network.groups": [{ weight: 999 }, {}] }],
  ["ceramic", { "network.groups": [{}, { ipfs: { kind: "rust" } }] }],
  ["ceramic", { "network.casApiUrl": "cas", "network.networkType": "mainnet" }],
  ["ceramic", { "network.privateKeySecret": "admin" }],
  ["ceramic", { "network.cas": { service: "ceramic-anchor-service" } }],
  ["ceramic", { "network.casApiUrl": "http://cas" }],
  ["ceramic", { "network.networkType": "local", "network.cas": { enabled: false } }],
  ["ceramic", { "network.networkType": "local", "network.ethRpcUrl": "http://eth" }],
  ["ceramic", { "network.networkType": "local", "network.casApiUrl": "http://cas" }],
  ["ceramic", { "network.networkType": "mainnet" }],
  ["ceramic", { "network.networkType": "mainnet", "network.casApiUrl": "http://cas" }],
  ["ceramic", { "network.bootstrap": { enabled: false } }],
  ["ceramic", { "workload.parameters.documents": 0 }],
  ["ceramic", { "workload.operations": { query: 1 }, "workload.parameters.shapes": ["small"] }],
  ["ceramic", { "workload.operations": { recon_event: 1 } }],
  ["ceramic", { "workload.parameters.anchors": { wait: 60 } }],
  // schema/systems/custom-containers.ts, and upgrades of containers
  ["custom", { "network.cpuLimit": "100m" }],
  ["custom", { "network.containers": { shell: {} } }, { "network.containers": { side: {} } }],
  ["custom", { "network.containers": { member: {} } }, { "network.containerName": "first" }],
  ["custom", { "network.containerName": "First" }, { "network.containerName": "first" }],
  ["custom", { "network.containers": { side: { ports: { http: 1 } } } }, { "network.containers.side.ports": {} }],
  ["custom", { "network.containers": { side: { volume: { path: "/data" } } } }],
  [
    "custom",
    { "network.volume": { path: "/data" }, "network.containers": { side: { volume: { path: "/a", folder: "../a" } } } },
    { "network.containers.side.volume.folder": "a" },
  ],
  ["custom", upgrades({ container: "side", image: "side:2" })],
  // schema/systems/connector-program.ts
  ["custom", { "network.connector": 7 }, { "network.connector": { command: ["client"] } }],
  ["custom", { "network.connector": {} }],
  ["custom", { "network.connector": { module: "a.ts", command: ["client"] } }],
  ["custom", { "network.connector": { command: ["client"], files: ["a"] } }, { "network.connector.files": [] }],
  ["custom", { "network.connector": { module: "a/b.ts", files: ["c"] } }, { "network.connector.files": ["a/c"] }],
  // schema/systems/custom-ingress.ts
  ["custom", { "network.ingress": { web: {} } }],
  ["custom", { "network.ports.web": 80, "network.ingress": { http: {}, web: {} } }],
  [
    "custom",
    {
      "network.ingress": { http: {} },
      "network.groups": { members: { ports: { http: 80 }, ingress: { http: { host: "a" } } } },
    },
    { "network.groups": {} },
  ],
  // schema/systems/custom-groups.ts
  ["custom", { ...sentries(), ...request({ to: "rpc" }) }],
  ["custom", { ...sentries({ ports: { rpc: 8545 } }), ...request({ to: "sentry", port: "http" }) }],
  ["custom", sentries({ chain: true })],
  ["custom", { ...chain({}), ...sentries({ chain: "yes" }) }, sentries({ chain: true })],
  ["custom", { ...chain({}), ...sentries({ chain: true, ports: { peer: "9000/udp" } }) }],
  ["custom", { ...chain({}), ...sentries({ chain: { block: { get: "/{height}", hash: "body" } } }) }],
  ["custom", { ...chain({}), ...sentries({ chain: { final: { get: "/final", height: "body" } } }) }],
  // schema/placement/endpoint-groups.ts
  ["custom", { ...sentries(), faults: [{ ...kill({ group: "sentry" }), kind: "wipe" }] }],
  ["custom", { ...sentries(), faults: [kill({ group: "relay" })] }],
  ["custom", { ...sentries(), faults: [kill({ group: "sentry", ordinals: [2] })] }],
  ["custom", { ...sentries(), faults: [kill({ group: "sentry", count: 3 })] }],
  ["custom", { ...sentries(), faults: [kill({ group: "sentry", count: 1, ordinals: [0] })] }],
  ["custom", { ...sentries(), faults: [partition({ isolate: [{ group: "sentry" }, { ordinals: [7] }] })] }],
  ["custom", { ...sentries(), placement: { zones: { a: [{ group: "sentry" }], b: [{ group: "sentry" }] } } }],
  // schema/placement/declared-zones.ts
  ["kv", { placement: { zones: "a" } }, { placement: { zones: ["a"] } }],
  [
    "kv",
    { faults: [{ at: "5s", kind: "kill", target: { zone: 1 } }] },
    { faults: [{ at: "5s", kind: "kill", target: { zone: "a" } }] },
  ],
  ["kv", { placement: { zones: { a: [0, 1], b: [1, 7] } } }],
  ["kv", { placement: { tolerations: [{ key: "a=b:NoSchedule" }] } }, { placement: { tolerations: [{ key: "a" }] } }],
  ["kv", { faults: [{ zone: "a" }, { zone: "a" }].map((target) => ({ at: "5s", kind: "kill", target })) }],
  ["kv", { faults: [{ node: { of: 0 } }, { ordinals: [0] }].map((target) => ({ at: "5s", kind: "kill", target })) }],
  ["kv", { placement: { tolerations: [{ value: "test" }] } }],
  ["kv", { placement: { zones: ["a", "b"] }, faults: [{ at: "5s", kind: "kill", target: { zone: "c" } }] }],
  ["kv", { faults: [{ at: "5s", kind: "kill", target: { node: { of: 3 } } }] }],
  ["kv", { faults: [{ at: "5s", kind: "start", target: { node: { of: 0 } } }] }],
  ["dht", { "network.fleets": ["a", "b"].map((name) => ({ name, count: 600 })) }],
  // schema/systems/mesh.ts
  ["mesh", { "network.peers": 0 }],
  ["mesh", { "network.peers": 2, "network.graph": "ring" }],
  ["mesh", { "network.peers": 100, "network.graph": "full" }],
  ["mesh", { "network.peers": 200, "network.graph": "tree", "workload.parameters.interval": "100ms" }],
  ["mesh", { "network.secret": "default/ditto" }],
  ["mesh", { "workload.parameters.entries": 10_000, "workload.parameters.valueSize": "1Ki" }],
  ["mesh", { "workload.parameters.entries": 10_000, "workload.parameters.valueSize": "64Ki", "network.memory": "4Gi" }],
  ["mesh", { "network.peers": 4, faults: [{ at: "5s", kind: "rewire", target: { ordinals: [0] } }] }],

  // schema/links/relays.ts
  [
    "custom",
    {
      "network.groups": { sentry: { ports: { peer: 9000 } } },
      faults: [{ at: "5s", for: "5s", kind: "partition", links: { isolate: { ordinals: [0] } } }],
    },
  ],
  [
    "kv",
    {
      faults: [{ at: "5s", for: "5s", kind: "partition", links: { between: [{ ordinals: [0] }, { ordinals: [1] }] } }],
    },
  ],

  // waivers
  ["kv", { waive: ["agreement"] }, { waive: ["durability"] }],
  ["kv", { waive: ["durability"], ...objective("lost_writes", { max: 0 }) }],
];
