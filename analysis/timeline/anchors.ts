/** The moments of a run that `orrery logs --around` accepts by name. */
import type { Summary } from "../../schema/results/summary.ts";
import { violationName } from "../../schema/results/violation-names.ts";
import { faultName } from "../report/format.ts";

export interface Anchor {
  readonly name: string;
  /** A noun phrase, such as `the first damage`. */
  readonly title: string;
  /** Milliseconds into the measure phase. */
  readonly atMs: number;
  /** The pod whose log most likely has the cause. */
  readonly pod?: string | undefined;
  /** The last start of that pod's containers before the anchor, if they were restarted in the run. */
  readonly startMs?: number | undefined;
}

/** The time that is shown before and after an anchor. */
export const defaultWindowMs = 10_000;

/** Returns the start of the measure phase in Unix milliseconds, or 0 if the load never started. */
export const measureStartOf = ({ started, phases }: Summary): number =>
  started === null ? 0 : Date.parse(started) + (phases?.warmup_ms ?? 0);

/** Kubernetes reports a new pod or an exit with a delay, in which the new container can already log. */
const reportDelayMs = 2_000;

/** Returns a time shortly before the last start of each container of a pod, or undefined if none started in the run. */
function lastStartMs(summary: Summary, pod: string | undefined, atMs: number): number | undefined {
  const measureFromMs = measureStartOf(summary);
  // The time of an anchor is rounded, and the exit that is the anchor itself must not count.
  const beforeMs = measureFromMs + atMs - 1;
  const records = (summary.members?.pods ?? []).filter((one) => one.pod === pod && one.seenAtMs < beforeMs);
  const record = records.at(-1);
  if (record === undefined) return undefined;
  const isNew = records.length > 1 || record.seenAtMs > measureFromMs;
  const startsMs = record.containers.flatMap(({ name }) => {
    const end = record.ends.findLast((one) => one.container === name && one.atMs < beforeMs);
    return end?.atMs ?? (isNew ? record.seenAtMs : []);
  });
  return startsMs.length === 0 ? undefined : Math.min(...startsMs) - measureFromMs - reportDelayMs;
}

/** Returns the anchors of a run, the best starting point for debugging first. Of several with one name, the first counts. */
export function anchorsOf(summary: Summary): Anchor[] {
  const { damage = [], checkers = [], halts = [], faults, phases, started } = summary;
  if (started === null || phases === null) return [];
  const at = (atMs: number | null, name: string, title: string, pod?: string): Anchor[] =>
    atMs === null ? [] : [{ name, title, atMs, pod, startMs: lastStartMs(summary, pod, atMs) }];
  const violations = checkers
    .flatMap((checker) => checker.violations)
    .toSorted((one, other) => Number(one.allowed) - Number(other.allowed) || (one.at_ms ?? 0) - (other.at_ms ?? 0));
  return [
    ...damage.flatMap(({ at_ms, pod }, index) =>
      at(at_ms, "damage", index === 0 ? "the first damage" : "the first damage whose time is known", pod),
    ),
    ...violations.flatMap(({ at_ms, kind, property = violationName(kind) }) => [
      ...at(at_ms, "violation", "the first violation"),
      ...at(at_ms, `violation:${property}`, `the violation of ${property}`),
    ]),
    ...halts
      .toSorted((one, other) => one.from_ms - other.from_ms)
      .flatMap(({ from_ms }) => at(from_ms, "halt", "the start of the first halt")),
    ...faults.flatMap((fault) =>
      at(fault.actedAtMs && fault.actedAtMs - measureStartOf(summary), `fault:${fault.index + 1}`, faultName(fault)),
    ),
    ...at(phases.measure_ms, "end", "the planned end of the measure phase"),
  ];
}
