/** Allows members on the control plane node, so that each of three members can run on a separate node. */
const placement = "placement: {tolerations: [{key: node-role.kubernetes.io/control-plane}]}";

interface Variation {
  readonly warmup?: string;
  readonly measure: string;
  /** The value of the experiment's `faults` field, in YAML. */
  readonly faults?: string;
}

export const kv = (name: string, { warmup = "3s", measure, faults = "[]" }: Variation): string => `schema: orrery/v1
name: ${name}
seed: 7
network: {system: kv, replicas: 3, storage: 64Mi, cpu: 50m, memory: 128Mi, electionTimeout: 1s}
${placement}
workload:
  operations: {put: 1, get: 1}
  arrival: {rate: 20/s}
  phases: {warmup: ${warmup}, measure: ${measure}, cooldown: 2s}
objectives: [{metric: lost_writes, max: 0}]
faults: ${faults}
`;

export const allFaults = kv("all", {
  measure: "215s",
  faults: `
  - {at: 2s, kind: start, target: {ordinals: [2]}}
  - {at: 12s, for: 7s, kind: partition, links: {isolate: {zone: b}}}
  - {at: 22s, for: 6s, kind: delay, delay: 50ms, links: {between: [{zone: a}, others]}}
  - {at: 31s, for: 6s, kind: loss, share: 0.2}
  - {at: 38s, for: 5s, kind: duplicate, share: 0.2}
  - {at: 44s, for: 5s, kind: reorder, share: 0.2, by: 50ms}
  - {at: 51s, for: 7s, kind: bandwidth, rate: 1Mbit/s}
  - {at: 61s, for: 5s, kind: pause, target: {zone: c}}
  - {at: 70s, for: 10s, kind: slow, cpu: 20m, target: {ordinals: [1]}}
  - {at: 84s, for: 5s, kind: clock, offset: -5m, target: {share: 1}}
  - {at: 92s, for: 5s, kind: disk, sync: 100ms, target: {share: 1}}
  - {at: 101s, kind: memory, target: {ordinals: [1]}}
  - {at: 116s, kind: corrupt, damage: truncate, fromEnd: 1B, target: {ordinals: [0]}}
  - {at: 133s, kind: wipe, target: {ordinals: [2]}}
  - {at: 150s, kind: evict, target: {ordinals: [0]}}
  - {at: 162s, kind: stop, target: {ordinals: [1]}}
  - {at: 174s, kind: rolling-restart}`,
});

export const rewiredMesh = `schema: orrery/v1
name: rewired
seed: 7
network: {system: mesh, peers: 6, graph: ring}
${placement}
workload:
  operations: {read: 1}
  arrival: {rate: 10/s}
  phases: {warmup: 3s, measure: 30s}
faults:
  - {at: 2s, kind: rewire, target: {ordinals: [1]}}
  - {at: 10s, kind: kill, target: {node: {of: 0}}}
`;
