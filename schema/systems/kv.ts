import { z } from "zod";
import { orLess, orMore, type ValidationFinding } from "../advice/fixes.ts";
import { commonFaultKinds, volumeFaultKinds } from "../faults/faults.ts";
import { networkLinks } from "../links/profiles.ts";
import { savedNetworkField } from "../saved/fields.ts";
import { cpuSchema, durationSchema, formatBytes, sizeSchema } from "../units.ts";
import { sampledKeysPerWorker, sampledShare } from "../workload/key-sample.ts";
import { levelsOf, scheduleOf } from "../workload/rate-over-time.ts";
import { averageSize, type ValueSizes, valueSizeSchema } from "../workload/value-sizes.ts";
import { defineSystem, keyDistribution, type Load, nodeSelectorTerms } from "./system.ts";

export const kvMemberLimits = { least: 2, most: 9 };

/** A replicated key-value store that runs OmniPaxos over persistent logs. Every member accepts every request. */
export const kv = defineSystem({
  system: "kv",
  title: "Key-value store",
  roles: ["leader", "follower"],
  operations: ["put", "get", "get_local", "delete"],
  writes: ["put", "delete"],
  judged: { lost_writes: ["put", "delete"], linearizable: ["get"] },
  faults: [...commonFaultKinds, ...volumeFaultKinds],
  linearizable: true,
  captures: () => ({ status: { get: "/status" } }),
  series: [
    {
      name: "kv_requests_per_second",
      title: "Requests by member",
      unit: "reqps",
      query: "sum by (pod) (rate(orrery_kv_request_seconds_count[15s]))",
      label: "pod",
    },
    {
      name: "kv_request_p99_seconds",
      title: "p99 by operation",
      unit: "s",
      query: "histogram_quantile(0.99, sum by (operation, le) (rate(orrery_kv_request_seconds_bucket[15s])))",
      label: "operation",
    },
    { name: "kv_leader", title: "Leader", unit: "short", query: 'orrery_kv_role{role="leader"}', label: "pod" },
    {
      name: "kv_entries_behind",
      title: "Entries a member is behind",
      unit: "short",
      query: "scalar(max(orrery_kv_decided_index)) - orrery_kv_applied_index",
      label: "pod",
    },
    {
      name: "kv_commit_p99_seconds",
      title: "p99 of a commit, fsync included",
      unit: "s",
      query: "histogram_quantile(0.99, sum by (pod, le) (rate(orrery_kv_fsync_seconds_bucket[15s])))",
      label: "pod",
    },
    { name: "kv_log_bytes", title: "Log", unit: "bytes", query: "orrery_kv_log_bytes", label: "pod" },
    {
      name: "kv_recovery_seconds",
      title: "Last start or catch-up, until the member served",
      unit: "s",
      query: "orrery_kv_recovery_seconds",
      label: "pod",
    },
    {
      name: "kv_copied_bytes",
      title: "Log and state copied from other members",
      unit: "bytes",
      query: "orrery_kv_copied_bytes_total",
      label: "pod",
    },
  ],
  network: z
    .strictObject({
      system: z.literal("kv"),
      replicas: z.int().min(kvMemberLimits.least).max(kvMemberLimits.most).default(3).meta({
        description:
          "Number of members in the consensus group; odd counts give the best fault tolerance for their size. It can change while the network is serving.",
        unit: "pods",
      }),
      storage: sizeSchema({ min: "64Mi", max: "1Ti" }).prefault("1Gi").meta({
        description: "Volume size of each member; keys and values should use at most two fifths of it.",
      }),
      cpu: cpuSchema({ min: "50m", max: "64" }).prefault("250m").meta({
        description: "CPU request of each member; the limit is twice the request.",
      }),
      memory: sizeSchema({ min: "64Mi", max: "256Gi" })
        .prefault("256Mi")
        .meta({ description: "Memory request and limit of each member." }),
      image: z
        .string()
        .min(1)
        .optional()
        .meta({
          description: "Member image to use instead of the one that Orrery builds.",
          examples: ["registry.example/kv@sha256:…"],
        }),
      electionTimeout: durationSchema({ min: "50ms", max: "60s" })
        .prefault("500ms")
        .meta({ description: "Time without contact from the leader after which another member starts an election." }),
      snapshotEvery: z.int().min(5).max(10_000_000).default(10_000).meta({
        description: "Number of decided entries between snapshots; the log before a snapshot is trimmed.",
        unit: "entries",
      }),
      from: savedNetworkField,
      nodeSelectorTerms,
      links: networkLinks,
    })
    .meta({ description: "A replicated key-value store over OmniPaxos." }),
  parameters: z
    .strictObject({
      keys: z
        .int()
        .min(1)
        .max(10_000_000)
        .default(1_000)
        .meta({ description: "Number of distinct keys per worker; workers never share keys.", unit: "keys" }),
      valueSize: valueSizeSchema("128B"),
      distribution: keyDistribution,
    })
    .prefault({})
    .meta({ description: "Data that the driver reads and writes." }),
  savedLayout: ({ from, replicas, storage }) => ({
    from,
    volumes: [{ section: "network", pods: replicas, sizeField: "network.storage", bytes: storage, mountPaths: [] }],
    genesis: { hasSetup: false, twins: [] },
    secrets: [],
    configMaps: ["kv-peers"],
    countsSlots: false,
  }),
  members: ({ replicas }) => replicas,
  resizable: { ...kvMemberLimits, to: (network, replicas) => ({ ...network, replicas }) },
  holders: ({ replicas }) => ({ leader: 1, follower: replicas - 1 }),
  cpuLimit: ({ cpu }) => cpu * 2,
  images: (network) => (network.image === undefined ? ["kv"] : []),
  warnings: ({ replicas, storage }, load) => [...evenReplicaWarnings(replicas), ...storageWarnings(storage, load)],
});

const evenReplicaWarnings = (replicas: number): ValidationFinding[] =>
  replicas % 2 === 0
    ? [
        {
          path: "network.replicas",
          rule: `${replicas} members tolerate no more failures than ${replicas - 1}.`,
          fix: [replicas - 1, replicas + 1].filter((odd) => odd > 1).map((odd) => ({ "network.replicas": odd })),
        },
      ]
    : [];

interface KvParameters {
  readonly keys: number;
  readonly valueSize: ValueSizes;
  readonly distribution: "uniform" | "zipfian";
}

/**
 * Warns if the volumes are too small for the load. A member that was down stores a received copy of the state next to
 * its own. See nodes/kv/README.md.
 */
function storageWarnings(
  storage: number,
  { operations, arrival, phases, workers, parameters }: Load<KvParameters>,
): ValidationFinding[] {
  const { keys, distribution } = parameters;
  const valueSize = averageSize(parameters.valueSize);
  if (!("rate" in arrival) || distribution !== "uniform" || operations.delete !== undefined) return [];
  const weights = Object.values(operations).reduce<number>((sum, weight = 0) => sum + weight, 0);
  const sent = scheduleOf(levelsOf(arrival, phases)).dueBetween(0, phases.warmup + phases.measure);
  const writes = (sent * (operations.put ?? 0)) / weights;
  const all = keys * workers;
  const sampled = Math.min(writes * sampledShare, workers * sampledKeysPerWorker(workers, { keys, valueSize }));
  // Some keys are drawn twice, and others not at all.
  const written = Math.floor(sampled + all * (1 - Math.exp((sampled - writes) / all)));
  const usableBytes = storage * 0.4;
  const bytes = written * storedBytes(valueSize);
  if (bytes <= usableBytes) return [];
  const fewerKeys = Math.floor(usableBytes / 1.5 / storedBytes(valueSize) / workers); // The read-back sample adds 50 %.
  return [
    {
      path: "network.storage",
      rule: `about ${written} values of ${formatBytes(valueSize)} would be written and take ${mebibytes(bytes)}; a volume of ${formatBytes(storage)} can hold only ${mebibytes(usableBytes)} if a member that was down must receive a copy.`,
      fix: [
        { "network.storage": orMore(mebibytes(3 * bytes)) },
        ...(fewerKeys > 0 ? [{ "workload.parameters.keys": orLess(fewerKeys) }] : []),
      ],
    },
  ];
}

/**
 * Returns the bytes that a value and its key use on a member's volume. Mirrors `footprint` in
 * nodes/kv/src/store/totals.rs.
 */
function storedBytes(valueSize: number): number {
  const bytes = valueSize + 48;
  return bytes > 4096 / 3 ? Math.max(4096, 2 ** Math.ceil(Math.log2(bytes))) : bytes * 1.5;
}

const mebibytes = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)}Mi`;
