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
}

/** The time that is shown before and after an anchor. */
export const defaultWindowMs = 10_000;

/** Returns the start of the measure phase in Unix milliseconds, or 0 if the load never started. */
export const measureStartOf = ({ started, phases }: Summary): number =>
  started === null ? 0 : Date.parse(started) + (phases?.warmup_ms ?? 0);

/** Returns the anchors of a run, the best starting point for debugging first. Of several with one name, the first counts. */
export function anchorsOf(summary: Summary): Anchor[] {
  const { damage = [], checkers = [], halts = [], faults, phases, started } = summary;
  if (started === null || phases === null) return [];
  const at = (atMs: number | null, name: string, title: string, pod?: string): Anchor[] =>
    atMs === null ? [] : [{ name, title, atMs, pod }];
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
