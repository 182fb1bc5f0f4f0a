/** Learns which kinds of files a program writes, and derives crashes at the operations on each of them. */
import {
  type DiskActivity,
  maxFilePatternLength,
  operationText,
  type WrittenCrashPoint,
} from "../../schema/faults/crash-points.ts";
import { faultTraits } from "../../schema/faults/faults.ts";
import type { FaultChoice } from "../../schema/study/fault-choices.ts";
import type { SearchHistory } from "./history.ts";
import { toSecondsString } from "./schedule.ts";

type Operation = Pick<DiskActivity["operations"][number], "call" | "file">;
type Position = Pick<WrittenCrashPoint, "when" | "nth"> & { readonly kind: "kill" | "power"; readonly rank: number };

/**
 * The crashes that leave different states behind. A kill keeps every completed operation, and a power failure only what
 * was synced. The second of two calls on one file is often the one that commits the first.
 */
const positions: Readonly<Record<Operation["call"], readonly Position[]>> = {
  sync: [
    { kind: "power", when: "before", rank: 0 },
    { kind: "power", when: "after", rank: 0.5 },
    { kind: "power", when: "before", nth: 2, rank: 1 },
  ],
  write: [
    { kind: "kill", when: "after", rank: 1 },
    { kind: "kill", when: "before", rank: 1 },
    { kind: "kill", when: "after", nth: 2, rank: 2 },
  ],
  rename: [
    { kind: "kill", when: "after", rank: 0.5 },
    { kind: "kill", when: "before", rank: 0.5 },
    { kind: "power", when: "after", rank: 0.5 },
  ],
};

/** The writes after a restart to crash at. The highest number comes first, because it reveals the most files. */
const recoveryWrites = [50, 1, 5, 15];
const recoveryWaitMs = 8_000;
/** The search waits for this many of an operation's mean intervals, within limits. */
const wait = { intervals: 2, minMs: 2_000, maxMs: 30_000 };

const crashesOf = (choices: readonly FaultChoice[]): FaultChoice[] =>
  choices.filter(({ fault, forgets, rank }) => "crashPoint" in faultTraits[fault.kind].fields && !forgets && rank <= 1);

/** Returns a disk fault that hardly disturbs a member, for each role. Its evidence lists the member's operations. */
export const surveyChoices = (choices: readonly FaultChoice[]): FaultChoice[] =>
  crashesOf(choices)
    .filter(({ fault }) => Object(fault.target).count === 1)
    .map(({ name, fault, rank }) => ({
      name: `${name.replace(fault.kind, "disk")} writes 1ms`,
      fault: { kind: "disk", target: fault.target, writes: "1ms" },
      lasts: true,
      forgets: false,
      rank,
    }));

/** Returns crashes at the operations that earlier runs have observed, and crashes during recovery. */
export function crashPointChoices(choices: readonly FaultChoice[], history: SearchHistory): FaultChoice[] {
  const crashes = crashesOf(choices);
  const activities = history.runs.flatMap(({ seen }) => seen.faults.flatMap(({ diskActivity }) => diskActivity ?? []));
  const usual = operationsIn(activities.filter(({ isRecovery }) => !isRecovery)).filter(
    ({ intervalMs }) => intervalMs <= wait.maxMs,
  );
  // An operation that is too rare to wait for may belong to an election or a catch-up, which a restart causes.
  const onlyInRecovery = operationsIn(activities).filter((one) => usual.every((other) => keyOf(other) !== keyOf(one)));
  const choicesAt = (field: CrashField, { call, file }: Operation, { kind, ...position }: Position, waitMs: number) => {
    const preferred = crashes.filter(({ fault }) => fault.kind === kind);
    const point = { call, file: file.slice(-maxFilePatternLength), ...position };
    return (preferred.length > 0 ? preferred : crashes).map((crash) => withCrashPoint(crash, field, point, waitMs));
  };
  const inRecovery = (operation: Operation, position: Position) =>
    choicesAt("crashAgain", operation, position, recoveryWaitMs * history.slowdown);
  return [
    ...usual.flatMap((operation) =>
      positions[operation.call].flatMap((position) =>
        choicesAt("crashPoint", operation, position, waitMsFor(operation.intervalMs * (position.nth ?? 1))),
      ),
    ),
    ...recoveryWrites.flatMap((nth, rank) =>
      inRecovery({ call: "write", file: "*" }, { kind: "kill", when: "after", nth, rank }),
    ),
    ...onlyInRecovery.flatMap((operation) =>
      positions[operation.call].filter(({ nth }) => !nth).flatMap((position) => inRecovery(operation, position)),
    ),
  ];
}

const keyOf = ({ call, file }: Operation): string => `${call} ${file}`;

/** No crash leaves an unlinked file behind. The kernel adds this suffix to its path. */
const isUnlinked = ({ file }: Operation): boolean => file.endsWith(" (deleted)");

/** Lists the distinct operations, each with the mean time between two of them. */
function operationsIn(activities: readonly DiskActivity[]): (Operation & { readonly intervalMs: number })[] {
  const tracedMs = activities.reduce((sum, one) => sum + one.tracedMs, 0);
  const all = activities.flatMap(({ operations }) => operations).filter((operation) => !isUnlinked(operation));
  return [...Map.groupBy(all, keyOf).values()].map((same) => ({
    ...(same[0] as Operation),
    intervalMs: tracedMs / same.reduce((sum, { count }) => sum + count, 0),
  }));
}

const waitMsFor = (intervalMs: number): number =>
  Math.min(wait.maxMs, Math.max(wait.minMs, Math.ceil((wait.intervals * intervalMs) / 1_000) * 1_000));

type CrashField = "crashPoint" | "crashAgain";

function withCrashPoint(
  { mayLast: _, ...crash }: FaultChoice,
  field: CrashField,
  { rank, ...point }: Operation & Omit<Position, "kind">,
  waitMs: number,
): FaultChoice {
  return {
    ...crash,
    name: `${crash.name}${field === "crashAgain" ? " and again" : ""} ${point.when} ${operationText(point)}`,
    fault: { ...crash.fault, [field]: { ...point, within: toSecondsString(waitMs) } },
    // Points that are quick to reach come first.
    rank: crash.rank + rank + waitMs / wait.maxMs,
    waitMs,
    plainCrash: crash,
  };
}
