import { z } from "zod";
import { collectFindings, orLess, orMore } from "../advice/fixes.ts";
import { releaseChangeSchema } from "../charts/releases.ts";
import { upgradeLabel } from "../charts/upgrades.ts";
import { cpuSchema, durationSchema, shareSchema, signedDurationSchema, sizeSchema } from "../units.ts";
import { crashAgainProblems, crashPointFields, storedCrashPoints } from "./crash-points.ts";
import { faultDuration, type MemberFaultDefinition } from "./definition.ts";
import { untilSchema } from "./sequences.ts";

const define = <Fields extends z.core.$ZodShape, Stored extends z.core.$ZodShape = Record<never, never>>(
  definition: MemberFaultDefinition<Fields, Stored>,
) => definition;

const restartTraits = { state: "gone", back: "ready again", isAway: true, isReplaced: true, erases: "memory" } as const;

const downtime = {
  for: faultDuration("How long the members stay down. Without it, they restart at once.").optional(),
  until: untilSchema,
};

const crashOptions = {
  fields: { ...downtime, ...crashPointFields },
  stored: storedCrashPoints,
  problems: crashAgainProblems,
};

const kill = define({
  description:
    "Kill pods with SIGKILL. Kubernetes starts new pods on the same volumes. The node keeps running and keeps writes that were not synced to disk, so a kill cannot detect a missing fsync.",
  ...crashOptions,
  ...restartTraits,
  done: "killed",
  canLoseData: true,
  needs: ["pod-exec"],
  search: { rank: 0 },
});

const minPauseMs = 2_000;

const pause = define({
  description: "Suspend the processes of pods, then resume them.",
  fields: {
    for: durationSchema({ min: "100ms", statedMin: "2s", max: "20s" }).meta({
      description:
        "Duration, from 2s to 20s. A shorter pause looks like a slow response, and Kubernetes may restart the member during a longer one.",
      examples: ["10s"],
    }),
  },
  done: "paused",
  state: "silent",
  back: "answers again",
  isAway: true,
  endsWithPod: true,
  canLoseData: true,
  needs: ["pod-exec"],
  search: { rank: 0, longestMs: 20_000 },
  problems: ({ for: ms }, path) => {
    const rule = `a pause of ${ms} ms cannot be distinguished from a slow response, so it cannot be verified.`;
    const fix = { [`${path}.for`]: orMore(`${minPauseMs / 1000}s`) };
    return collectFindings(ms < minPauseMs && { path: `${path}.for`, rule, fix });
  },
});

const slow = define({
  description: "Lower the CPU limit of pods, as on an overloaded machine. Requires Kubernetes 1.33.",
  fields: {
    for: faultDuration("Duration, including the second or more that the kubelet needs to resize a container."),
    cpu: cpuSchema({ min: "10m", max: "64" }).meta({
      description: "CPU limit during the fault for each container that has a higher limit, except sidecars.",
      examples: ["50m"],
    }),
  },
  stored: { cpu: z.number().positive() },
  done: "slowed down",
  state: "slow",
  back: "CPU limit restored",
  endsWithPod: true,
  canLoseData: false,
  needs: ["pod-resize"],
  search: { rank: 1 },
  problems: ({ cpu }, faultPath, { cpuLimit }) => {
    const path = `${faultPath}.cpu`;
    if (cpuLimit === 0) {
      const fix = [{ [faultPath]: null }, "give the members a limit"];
      return [{ path, rule: "the members have no CPU limit to lower.", fix }];
    }
    const rule = `the members are already limited to ${cpuLimit} cores, so the fault would not slow them down.`;
    return collectFindings(cpu >= cpuLimit && { path, rule, fix: { [path]: orLess(`${cpuLimit * 500}m`) } });
  },
});

const rewire = define({
  description: "Connect members to different neighbors, as when peers move.",
  fields: {},
  hitsWholePod: "neighbors belong to the member",
  done: "moved",
  state: "disconnected",
  back: "has new neighbors",
  canLoseData: false,
  needs: ["neighbors"],
  search: { rank: 1 },
});

const wipe = define({
  description: "Delete the volumes of members and kill their pods, so that they restart with empty disks.",
  fields: downtime,
  ...restartTraits,
  hitsWholePod: "a volume can be deleted only together with its pod",
  done: "wiped",
  erases: "volumes",
  canLoseData: true,
  needs: ["volumes", "volume-deletion", "pod-exec"],
  search: { rank: 0 },
});

const power = define({
  description:
    "Simulate a power failure: members lose the writes that they have not synced to disk. Each volume needs a separate file system.",
  ...crashOptions,
  ...restartTraits,
  hitsWholePod: "a power failure stops the whole machine",
  done: "powered off",
  canLoseData: true,
  needs: ["volumes", "own-file-system", "agents", "privileged-agents"],
  search: { rank: 0, isOptIn: true }, // The network must be deployed with special volumes.
});

/** The smallest clock skew that the fault agents can verify. */
const minSkewMs = 10;

const clock = define({
  description: "Skew the clocks of members.",
  fields: {
    for: faultDuration("Duration. The clocks are correct again afterwards."),
    offset: signedDurationSchema({ min: "-24h", max: "24h" })
      .optional()
      .meta({ description: "How far the clocks are ahead; a negative value sets them back.", examples: ["-5m"] }),
    drift: shareSchema({ min: "-50%", max: "50%" })
      .optional()
      .meta({ description: "How much faster the clocks run; a negative value slows them down.", examples: ["1%"] }),
  },
  stored: { clock: z.strictObject({ offsetMs: z.number(), drift: z.number() }) },
  plan: ({ offset = 0, drift = 0 }) => ({ clock: { offsetMs: offset, drift } }),
  done: "given a skewed clock",
  state: "on a skewed clock",
  back: "clock restored",
  endsWithPod: true,
  label: ({ clock: { offsetMs, drift } = { offsetMs: 0, drift: 0 } }, { ms, ratio }) => {
    const offset = offsetMs === 0 ? [] : `${ms(Math.abs(offsetMs))} ${offsetMs < 0 ? "behind" : "ahead"}`;
    const speed = drift === 0 ? [] : `${ratio(Math.abs(drift))} too ${drift < 0 ? "slow" : "fast"}`;
    return `clock ${[offset, speed].flat().join(", ")}`.trim();
  },
  shiftsClocks: true,
  canLoseData: true,
  needs: ["agents", "x86-64"],
  search: { rank: 1 },
  problems: ({ offset = 0, drift = 0, for: ms }, path) => {
    const maxSkewMs = Math.max(Math.abs(offset), Math.abs(offset + drift * ms));
    const rule = `the clock error would stay below ${minSkewMs} ms, which is the smallest that can be verified.`;
    return collectFindings(maxSkewMs < minSkewMs && { path, rule, fix: { [`${path}.offset`]: "-5m" } });
  },
});

const disk = define({
  description: "Make the disks of members fail, fill up, slow down or hang.",
  fields: {
    for: faultDuration("Duration. The disks work again afterwards."),
    sync: z
      .union([z.literal("fails"), durationSchema({ min: "1ms", max: "1h" })])
      .optional()
      .meta({ description: "Syncs fail with an I/O error, or are delayed by this duration.", examples: ["fails"] }),
    writes: z
      .union([z.enum(["fails", "full"]), durationSchema({ min: "1ms", max: "1h" })])
      .optional()
      .meta({
        description: "Writes fail with an I/O error, fail because the disk is full, or are delayed by this duration.",
        examples: ["full"],
      }),
    hangs: z.literal(true).optional().meta({ description: "Syncs and writes block until the fault ends." }),
  },
  stored: {
    /** Numeric values are delays in milliseconds. */
    disk: z.strictObject({
      sync: z.union([z.literal("fails"), z.number()]).optional(),
      writes: z.union([z.enum(["fails", "full"]), z.number()]).optional(),
      hangs: z.literal(true).optional(),
    }),
  },
  plan: (fields) => ({ disk: fields }),
  done: "given a faulty disk",
  state: "on a faulty disk",
  back: "disk restored",
  endsWithPod: true,
  label: ({ disk: { sync, writes, hangs } = {} }, { ms }) => {
    const effect = (value: string | number): string =>
      typeof value === "number" ? `take ${ms(value)} longer` : value === "full" ? "find no space" : "fail";
    const calls = Object.entries({ syncs: sync, writes });
    const effects = calls.flatMap(([name, value]) => (value === undefined ? [] : `${name} ${effect(value)}`));
    return ["disk", ...(hangs ? ["hangs"] : effects)].join(", ");
  },
  canLoseData: true,
  tracesDisk: true,
  needs: ["volumes", "agents", "x86-64"],
  search: { rank: 1 },
  problems: ({ sync, writes, hangs }, path) => {
    const fix = [{ [`${path}.sync`]: "fails" }, { [`${path}.writes`]: "full" }, { [`${path}.hangs`]: true }];
    const rule = "the fault does not specify how the disks fail.";
    return collectFindings((sync ?? writes ?? hangs) === undefined && { path, rule, fix });
  },
});

const memory = define({
  description: "Make the kernel kill members for running out of memory. Kubernetes restarts their containers.",
  fields: {},
  ...restartTraits,
  done: "OOM-killed",
  isReplaced: false,
  canLoseData: true,
  needs: ["agents", "privileged-agents"],
  search: { rank: 1 }, // The program sees a kill, but Kubernetes delays repeated restarts of a container.
});

const start = define({
  description:
    "Start members late. Before the load of every run, their volumes are deleted as by `wipe`, and they stay down until `at`.",
  fields: {},
  hitsWholePod: "the pod is created again with empty volumes",
  done: "started",
  state: "down",
  back: "ready",
  isAway: true,
  isReplaced: true,
  startsLate: true,
  canLoseData: false, // The volumes are deleted before the first write.
  needs: ["volume-deletion", "pod-exec"],
  search: { rank: 1, isOptIn: true },
});

const damage = z.enum(["truncate", "flip"]);

const corrupt = define({
  description: "Crash members and damage one file on their volumes before they restart.",
  fields: {
    damage: damage.meta({
      description: "`truncate` cuts off the end of the file. `flip` inverts one bit.",
      examples: ["truncate", "flip"],
    }),
    file: z
      .string()
      .min(1)
      .max(200)
      .default("*")
      .meta({
        description:
          "Pattern for the end of the file's path, with `*` and `?`. Of the matching files that hold data, the most recently modified is damaged.",
        examples: ["*.wal"],
      }),
    fromEnd: sizeSchema({ min: "1B", max: "1Gi" }).prefault("64B").meta({
      description:
        "Distance of the damage from the end of the data. Trailing zeros of a preallocated file do not count.",
    }),
    ...downtime,
  },
  stored: { corrupt: z.strictObject({ damage, file: z.string(), fromEnd: z.number() }) },
  plan: (fields) => ({ corrupt: fields }),
  ...restartTraits,
  hitsWholePod: "the pod is replaced after the damage, and `file` selects whose data is damaged",
  done: "restarted with a damaged file",
  damagesFiles: true,
  label: ({ corrupt: planned }) => planned && (planned.damage === "flip" ? "flipped bit" : "truncated file"),
  canLoseData: true,
  needs: ["volumes", "pod-exec"],
  search: { rank: 1, isOptIn: true }, // A correct member may refuse to start afterward.
});

const plannedTraits = {
  ...restartTraits,
  state: "stopping",
  hitsWholePod: "Kubernetes stops all containers of a pod together",
  isGraceful: true,
  canLoseData: true,
  search: { rank: 0, isOptIn: true }, // A search that an earlier version has started must keep its faults.
} as const;

const rollingRestart = define({
  description:
    "Restart the StatefulSets of the targets, as `kubectl rollout restart` does. Kubernetes replaces all their pods with each StatefulSet's own strategy and probes.",
  fields: {},
  ...plannedTraits,
  targetsAllByDefault: true,
  done: "restarted in turn",
  label: () => "rolling restart",
  isGradual: true,
  needs: ["rollout", "pod-exec"],
});

const stop = define({
  description: "Shut members down gracefully, all at once. Kubernetes starts new pods on the same volumes.",
  fields: downtime,
  ...plannedTraits,
  done: "stopped",
  needs: ["pod-exec"],
});

const evict = define({
  description:
    "Evict pods through the Eviction API, as `kubectl drain` does. An eviction waits until the disruption budgets allow it.",
  fields: {},
  ...plannedTraits,
  done: "evicted",
  label: () => "eviction",
  isGradual: true,
  needs: ["eviction", "pod-exec"],
});

const chartUpgrade = define({
  description: "Upgrade Helm releases, with their hooks and their own rollout. An `upgrade` action runs as this fault.",
  fields: { to: releaseChangeSchema.optional() },
  stored: { upgradeName: z.string() },
  plan: ({ to }) => ({ upgradeName: upgradeLabel(to) }), // The values may be secret.
  ...plannedTraits,
  targetsAllByDefault: true,
  done: "upgraded in turn",
  label: ({ upgradeName }) => upgradeName,
  isGradual: true,
  needs: ["chart", "rollout", "pod-exec"],
});

/** All fault kinds that target members. README.md describes how to add one. */
export const memberFaults = {
  kill,
  pause,
  slow,
  rewire,
  wipe,
  power,
  clock,
  disk,
  memory,
  start,
  corrupt,
  "rolling-restart": rollingRestart,
  stop,
  evict,
  "chart-upgrade": chartUpgrade,
};

type Definitions = typeof memberFaults;
export type CrashKind = {
  [Kind in keyof Definitions]: "crashPoint" extends keyof Definitions[Kind]["fields"] ? Kind : never;
}[keyof Definitions];

/** The kinds of faults that can crash a member at a disk operation. */
export const crashKindSchema = z.enum(
  Object.entries(memberFaults).flatMap(([kind, { fields }]) => ("crashPoint" in fields ? (kind as CrashKind) : [])),
);
