/** The figures of a report card: the setup that was tested, and the measurements of each scenario. */
import { allCheckers } from "../../schema/checkers/registry.ts";
import type { StudyRecord, StudyRun } from "../../schema/study/record.ts";
import { baselineScenario } from "../../schema/study/standard-scenarios.ts";
import { formatMetric, formatNames, formatTenths } from "../report/format.ts";
import type { SummaryTable } from "../report/tables.ts";
import type { ReportCardRow } from "./report-card.ts";

interface Column {
  readonly name: string;
  readonly textOf: (run: StudyRun) => string | undefined;
}

const faultColumn: Column = {
  name: "fault lasted",
  textOf: ({ details }) =>
    formatNames(details?.faultsMs.map((ms) => (ms === null ? "unknown" : formatTenths(ms))) ?? []) || undefined,
};

function haltColumn(metric: string): Column {
  const definition = allCheckers().find(({ metrics }) => metric in metrics)?.metrics[metric];
  return {
    name: definition?.keyFigure?.name ?? "longest halt",
    textOf: ({ record: { values } }) => {
      const ms = values[metric];
      if (ms === undefined) return undefined;
      return ms === null ? "never resumed" : ms === 0 ? "none" : formatTenths(ms);
    },
  };
}

/** Returns a column for each key figure of a checker, such as the number of lost transactions. */
function keyFigureColumns(haltMetric: string): Column[] {
  return allCheckers().flatMap((checker) =>
    Object.entries(checker.metrics).flatMap(([metric, { kind, keyFigure }]) => {
      if (keyFigure === undefined || metric === haltMetric) return [];
      const textOf = ({ record, details }: StudyRun) => {
        const value = record.values[metric];
        // An older record does not show whether a zero rests on any evidence.
        const hidesZero = keyFigure.hidesZero || (details?.unprovedCheckers.includes(checker.name) ?? true);
        return value == null || (value === 0 && hidesZero) ? undefined : formatMetric(kind, value);
      };
      return { name: keyFigure.name, textOf };
    }),
  );
}

/** Returns the figures that some row has. The measurements of an invalid run do not count. */
export function figureColumns({ haltMetric = "" }: StudyRecord, rows: readonly ReportCardRow[]) {
  return [faultColumn, haltColumn(haltMetric), ...keyFigureColumns(haltMetric)]
    .map(({ name, textOf }) => ({
      name,
      cellOf: ({ run, state }: ReportCardRow) => (run === undefined || state === "invalid" ? undefined : textOf(run)),
    }))
    .filter(({ cellOf }) => rows.some((row) => cellOf(row) !== undefined));
}

export function figuresTable(record: StudyRecord, rows: readonly ReportCardRow[]): SummaryTable {
  const columns = figureColumns(record, rows);
  const measured = rows.filter((row) => columns.some(({ cellOf }) => cellOf(row) !== undefined));
  return {
    caption: "The measurements of each scenario",
    heads: ["scenario", ...columns.map(({ name }) => `${name}:`)],
    rows: measured.map((row) => [row.name, ...columns.map(({ cellOf }) => cellOf(row) ?? "–")]),
  };
}

/** Returns lines such as `Load: send at 10/s`. A value that only some scenarios have is followed by their names. */
export function setupLines(rows: readonly ReportCardRow[]): string[] {
  const described = rows.flatMap(({ name, run }) => (run?.details ? { name, ...run.details } : []));
  const line = (label: string, valuesOf: (row: (typeof described)[number]) => readonly string[]): string[] => {
    const known = described.filter((row) => valuesOf(row).length > 0);
    const texts = [...new Set(known.flatMap(valuesOf))].map((value) => {
      const names = known.filter((row) => valuesOf(row).includes(value)).map(({ name }) => name);
      return names.length === known.length ? value : `${value} in ${formatNames(names)}`;
    });
    return texts.length === 0 ? [] : [`${label}: ${texts.join("; ")}`];
  };
  return [
    ...line("Program", ({ programs }) => programs),
    ...line("Commit", ({ commit }) => (commit === undefined ? [] : [commit])),
    ...line("Network", ({ size }) => [size]),
    ...line("Data", ({ savedAt }) => (savedAt === undefined ? [] : [`the network saved at ${savedAt}`])),
    ...line("Load", ({ load }) => [load]),
    ...baselineLines(rows),
  ];
}

function baselineLines(rows: readonly ReportCardRow[]): string[] {
  const baseline = rows.find(({ name, state }) => name === baselineScenario && state === "pass")?.run;
  return allCheckers().flatMap(({ baselineFigures = {}, metrics }) =>
    Object.entries(baselineFigures).flatMap(([metric, label]) => {
      const value = baseline?.record.values[metric];
      return value == null ? [] : `${label}: ${formatMetric(metrics[metric]?.kind ?? "value", value)} without a fault`;
    }),
  );
}
