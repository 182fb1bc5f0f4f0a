/** Experiments for a machine that may be twenty times slower than a real one. They show function, and never timing. */

export const kv = (measureSeconds: number, faults: readonly object[]): string =>
  JSON.stringify({
    schema: "orrery/v1",
    name: "guest",
    seed: 7,
    network: { system: "kv", replicas: 3, storage: "64Mi", cpu: "200m", memory: "128Mi", electionTimeout: "3s" },
    workload: {
      operations: { put: 1, get: 1 },
      arrival: { rate: "2/s" },
      phases: { warmup: "10s", measure: `${measureSeconds}s` },
      timeout: "30s",
    },
    objectives: [{ metric: "lost_writes", max: 0 }],
    faults,
    observe: { logs: faults.length === 0 }, // An emulated API server cannot stream the logs and also keep up with faults.
  });

const member = (ordinal: number) => ({ target: { ordinals: [ordinal] } });
const everyMember = { target: { share: 1 } };

/** Returns the faults that leave the pods in place, one after another, and then a crash. */
export function faultsInPlace(): string {
  const lasting = [
    { kind: "partition", links: { isolate: { ordinals: [0] } } },
    { kind: "delay", delay: "500ms" },
    { kind: "loss", share: 0.2 },
    { kind: "duplicate", share: 0.2 },
    { kind: "reorder", share: 0.2, by: "500ms" },
    { kind: "bandwidth", rate: "1Mbit/s" },
    { kind: "pause", ...member(1) },
    { kind: "slow", cpu: "20m", ...member(1) },
    { kind: "clock", offset: "-5m", ...member(2) },
    { kind: "disk", sync: "200ms", ...everyMember },
  ];
  const turnSeconds = 30;
  const faults = [...lasting.map((fault) => ({ ...fault, for: "20s" })), { kind: "kill", ...member(0) }];
  return kv(
    5 + turnSeconds * faults.length,
    faults.map((fault, index) => ({ ...fault, at: `${5 + turnSeconds * index}s` })),
  );
}

/**
 * Returns the faults that replace pods, as a sequence, because their durations vary widely in emulation.
 *
 * @param turnSeconds The time to allow for one replacement
 */
export function replacingFaults(turnSeconds: number): string {
  const faults = [
    { kind: "start", ...member(2) },
    { kind: "memory", ...member(0) },
    { kind: "stop", ...member(1) },
    { kind: "corrupt", damage: "truncate", fromEnd: "1B", ...member(0) },
    { kind: "wipe", ...member(2) },
    { kind: "power", ...everyMember },
    { kind: "evict", ...member(0) },
    { kind: "rolling-restart" },
  ];
  const sequence = faults.map((fault, index) => {
    const previous = faults[index - 1];
    return { ...fault, name: fault.kind, at: previous === undefined ? "5s" : { after: previous.kind, delay: "5s" } };
  });
  // The power failure and the rolling restart each replace three pods.
  const replacements = faults.length + 4;
  return kv(turnSeconds * replacements, sequence);
}
