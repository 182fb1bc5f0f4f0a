/** The disk operations of a simulated store, as a tracer sees them. */
import { crashPointFields, type DiskActivity } from "../../../schema/faults/crash-points.ts";
import type { WrittenFault } from "../../../schema/study/fault-choices.ts";

type Step = readonly [call: DiskActivity["operations"][number]["call"], file: string];

/** Recurring sequences of disk operations. The sequence without an interval runs once after a restart. */
const routines: Readonly<Record<string, { readonly everyMs?: number; readonly steps: readonly Step[] }>> = {
  append: {
    everyMs: 50,
    steps: [
      ["write", "*.wal"],
      ["sync", "*.wal"],
    ],
  },
  commit: {
    everyMs: 500,
    steps: [
      ["write", "db"],
      ["sync", "db"],
      ["write", "db"],
      ["sync", "db"],
    ],
  },
  snapshot: {
    everyMs: 8_000,
    steps: [
      ["write", "*.tmp"],
      ["sync", "*.tmp"],
      ["rename", "*.snap"],
      ["sync", "snapshots"],
    ],
  },
  recovery: {
    steps: [
      ["write", "index.new"],
      ["sync", "index.new"],
      ["rename", "index"],
    ],
  },
};

/** Names each gap between two disk operations in which a crash can occur. `commit 1` follows a commit's first step. */
export const crashWindows = Object.entries(routines).flatMap(([name, { steps }]) =>
  steps.slice(1).map((_, index) => `${name} ${index + 1}`),
);

export interface Trace {
  readonly diskActivity?: DiskActivity;
  /** The entry of `crashWindows` in which the crash happened, or null if the crash point was not reached. */
  readonly window?: string | null;
}

/** Returns the simulated disk operations of a member during a disk fault, or up to the point at which it crashes. */
export function traceDisk(fault: WrittenFault, forMs: number, random: () => number): Trace {
  const point = crashPointFields.crashPoint.parse(fault.crashPoint ?? fault.crashAgain);
  if (point === undefined && fault.kind !== "disk") return {};
  const isRecovery = fault.crashAgain !== undefined;
  const limitMs = point?.within ?? forMs;
  const allOperations = operationsUntil(limitMs, isRecovery, random);
  const hit =
    point &&
    allOperations.filter(({ call, file }) => call === point.call && ["*", file].includes(point.file))[point.nth - 1];
  const groups = Map.groupBy(
    hit ? allOperations.slice(0, allOperations.indexOf(hit) + 1) : allOperations,
    ({ call, file }) => `${call} ${file}`,
  );
  const operations = [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map(({ call, file }) => ({ call, file, count: group.length })),
  );
  return {
    diskActivity: { tracedMs: hit?.atMs ?? limitMs, isRecovery, operations },
    ...(point && { window: hit ? `${hit.name} ${hit.index + Number(point.when === "after")}` : null }),
  };
}

function operationsUntil(limitMs: number, isRecovery: boolean, random: () => number) {
  const operations = Object.entries(routines).flatMap(([name, { everyMs, steps }]) => {
    const firstMs = (everyMs ?? 0) * random();
    const length = everyMs === undefined ? Number(isRecovery) : Math.ceil((limitMs - firstMs) / everyMs);
    return Array.from({ length }, (_, turn) => firstMs + turn * (everyMs ?? 0)).flatMap((atMs) =>
      steps.map(([call, file], index) => ({ name, index, atMs, call, file })),
    );
  });
  return operations.sort((a, b) => a.atMs - b.atMs);
}
