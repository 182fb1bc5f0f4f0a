import type { Endpoint } from "../../schema/run/spec.ts";
import type { CompleteRun } from "../measured-run.ts";
import { forEachOperation } from "../results/events.ts";
import { concatFloats, FloatList, nearestRank } from "./numbers.ts";

/** The responses of one member in one time bucket. */
export interface MemberCell {
  /** The number of completed operations, including failed ones. */
  readonly count: number;
  readonly failed: number;
  /** The p99 latency of all responses, measured from the scheduled time. Null if there were none. */
  readonly p99Ms: number | null;
}

/** The statistics of one member for the entire run. Ordinal -1 stands for operations to which no member responded. */
export interface MemberRow {
  readonly pod: string;
  readonly group: string;
  readonly ordinal: number;
  /** Present for a pod of a group. */
  readonly groupOrdinal?: number;
  readonly count: number;
  readonly failed: number;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
  /** One cell per column of the grid. */
  readonly cells: readonly MemberCell[];
}

/**
 * A grid of members by time. Each operation is counted once, at its completion time and at the member that responded
 * last.
 */
export interface MemberGrid {
  /**
   * The start of the first column, in milliseconds since the start of the measure phase. It is negative during the
   * warm-up.
   */
  readonly fromMs: number;
  readonly widthMs: number;
  readonly columns: number;
  readonly rows: readonly MemberRow[];
}

const secondMs = 1000;
const noMember: Omit<Endpoint, "url"> = { pod: "no member", group: "", ordinal: -1 };

/**
 * Computes the rates and latencies of each member from the event log. Percentiles are exact, by nearest rank.
 *
 * @param maxColumns The maximum number of columns. In longer runs, each column covers several seconds.
 */
export function memberGrid(run: CompleteRun, maxColumns = 90): MemberGrid {
  const { spec, startAtMs, workers } = run;
  const lastUs = workers.reduce((last, { events }) => events.completedUs.reduce((a, b) => Math.max(a, b), last), 0);
  const seconds = Math.max(1, Math.ceil((lastUs / 1000 - startAtMs + 0.001) / secondMs));
  const widthMs = secondMs * Math.ceil(seconds / maxColumns);
  const columns = Math.ceil((seconds * secondMs) / widthMs);
  const members = [...new Map([noMember, ...spec.endpoints].map((one) => [one.ordinal, one])).values()];
  const answers = new Map(members.map(({ ordinal }) => [ordinal, Array.from({ length: columns }, emptyCell)]));
  const unattributed = answers.get(noMember.ordinal) ?? [];
  forEachOperation(workers, ({ endpoint, completedMs, latencyMs, ok }) => {
    const column = Math.floor((completedMs - startAtMs) / widthMs);
    const cell = (answers.get(endpoint) ?? unattributed)[Math.min(Math.max(column, 0), columns - 1)];
    cell?.latencies.push(latencyMs);
    if (cell !== undefined && !ok) cell.failed += 1;
  });
  const rows = members.map(({ pod, group, ordinal, groupOrdinal }) => {
    const own = answers.get(ordinal) ?? [];
    const all = concatFloats(own.map(({ latencies }) => latencies.all));
    return {
      pod,
      group,
      ordinal,
      ...(groupOrdinal !== undefined && { groupOrdinal }),
      count: all.length,
      failed: own.reduce((sum, { failed }) => sum + failed, 0),
      p50Ms: nearestRank(all, 0.5) ?? null,
      p99Ms: nearestRank(all, 0.99) ?? null,
      cells: own.map(({ latencies, failed }) => {
        return { count: latencies.all.length, failed, p99Ms: nearestRank(latencies.all, 0.99) ?? null };
      }),
    };
  });
  return {
    fromMs: -spec.phases.warmupMs,
    widthMs,
    columns,
    rows: rows.filter(({ ordinal, count }) => ordinal >= 0 || count > 0),
  };
}

/** Returns the time range of a grid, in milliseconds since the start of the measure phase. */
export const gridTimeRange = ({ fromMs, columns, widthMs }: MemberGrid) => ({
  fromMs,
  toMs: fromMs + columns * widthMs,
});

const emptyCell = () => ({ latencies: new FloatList(), failed: 0 });
