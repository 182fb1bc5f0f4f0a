import { median } from "../../analysis/metrics/numbers.ts";
import { formatCount } from "../../analysis/report/format.ts";
import { markdownTable } from "../../analysis/report/markdown.ts";
import type { Verdict } from "../../schema/results/summary.ts";
import type { JudgedCase } from "../../test/support/verdicts/cases.ts";
import { traitsOf } from "../../test/support/verdicts/describe.ts";
import {
  errorOf,
  excuseOf,
  excuses,
  figures,
  isSilentPass,
  isWrong,
  statesFalseChange,
} from "../../test/support/verdicts/grading.ts";
import {
  culpritOf,
  failsAsAWhole,
  hasSoleCause,
  namesOneMember,
  namingOf,
  namings,
} from "../../test/support/verdicts/headlines.ts";
import { timelineOf } from "../../test/support/verdicts/timeline.ts";
import { type CaseClass, classes, opinions, truths } from "../../test/support/verdicts/truth.ts";
import { restartTables } from "./restart-tables.ts";
import { type Cases, shareOf } from "./shares.ts";
import { slowdownTables } from "./slowdown-tables.ts";

const withVerdict = (wanted: Verdict) => (judged: JudgedCase) => judged.verdict === wanted;

const medianWait = (cases: Cases): string =>
  cases.length === 0 ? "–" : `${(median(cases.map(({ waitedMs }) => waitedMs)) / 1000).toFixed(0)} s`;

const withTruth = (cases: Cases, wanted: CaseClass): Cases => cases.filter(({ truth }) => truth === wanted);

/** Returns a table with one row for each group. A case can be in several groups. */
function verdictTable(title: string, cases: Cases, groupsOf: (judged: JudgedCase) => readonly string[]): string {
  const entries = cases.flatMap((judged) => groupsOf(judged).map((group) => ({ group, judged })));
  const groups = Map.groupBy(entries, ({ group }) => group);
  const rows = [...groups.keys()].sort().map((group) => {
    const own = groups.get(group)?.map(({ judged }) => judged) ?? [];
    return [
      group,
      formatCount(own.length),
      shareOf(own, isSilentPass),
      shareOf(own, (one) => one.verdict === "pass" && !isSilentPass(one)),
      shareOf(own, withVerdict("fail")),
      shareOf(own, withVerdict("invalid")),
      medianWait(own),
    ];
  });
  return markdownTable(
    [title, "runs:", "plain pass:", "pass with a caveat:", "fail:", "invalid:", "median wait:"],
    rows,
  );
}

function errorTable(cases: Cases): string {
  const rows = cases
    .filter(isWrong)
    .map(({ id, truth, verdict, reasons: [reason = "–"] }) => [id, truth, verdict, reason]);
  return rows.length === 0
    ? "No verdict was wrong."
    : markdownTable(["wrong verdict", "network", "verdict", "reason"], rows);
}

function figureTable(cases: Cases): string {
  const rows = Object.entries(figures).map(([name, figure]) => {
    const errors = cases.flatMap((judged) => errorOf(figure, judged) ?? []);
    const groups = [errors, errors.filter((error) => error < 0), errors.filter((error) => error > 0)];
    return [name, ...groups.map(({ length }) => formatCount(length)), formatCount(figure.tolerance)];
  });
  return markdownTable(["figure", "compared:", "too low:", "too high:", "tolerance:"], rows);
}

/** Returns a table of whom the headlines name, for the failed runs with exactly one damaged member. */
function headlineTable(cases: Cases): string {
  const failed = cases.filter((judged) => namingOf(judged) !== undefined);
  const undisputed = failed.filter(hasSoleCause);
  const byKind = Map.groupBy(undisputed, ({ scenario }) => culpritOf(scenario)?.kind ?? "");
  const rowOf = (group: string, own: Cases = []) => [
    group,
    formatCount(own.length),
    ...namings.map((naming) => shareOf(own, (judged) => namingOf(judged) === naming)),
  ];
  return markdownTable(
    ["headline, by damage of one member", "failed runs:", ...namings.map((naming) => `names ${naming}:`)],
    [
      ...[...byKind.keys()].sort().map((kind) => rowOf(kind, byKind.get(kind))),
      rowOf("all of these", undisputed),
      rowOf(
        "matters of opinion, and networks with a second problem",
        failed.filter((judged) => !hasSoleCause(judged)),
      ),
    ],
  );
}

/** @param drawn The class of every scenario that was drawn */
export function renderTables(cases: Cases, drawn: readonly CaseClass[]): string {
  const [sound, damaged] = [withTruth(cases, "sound"), withTruth(cases, "damaged")];
  const effective = withTruth(cases, "unsafe").filter((judged) => excuseOf(judged) === undefined);
  const byDesign = ({ scenario }: JudgedCase) => traitsOf(scenario.design);
  const byFault = ({ scenario }: JudgedCase) => [...new Set(timelineOf(scenario).outages.map(({ kind }) => kind))];
  const byDamage =
    (field: "pattern" | "subject") =>
    ({ scenario }: JudgedCase) => [timelineOf(scenario).damage?.[field] ?? "misses `recover`"];
  const definitions = classes.map((name) => [
    name,
    `${((100 * drawn.filter((one) => one === name).length) / drawn.length).toFixed(1)} %`,
    { ...truths, ...opinions }[name],
  ]);
  return [
    "A sound network should pass, and must not fail on a busy machine or during an outage. A damaged or unsafe one must not pass. The ranges are 95 % confidence intervals, and the wait follows the load.",
    markdownTable(
      ["class", `of ${formatCount(drawn.length)} draws:`, "definition"],
      [...definitions, ...Object.entries(excuses).map(([name, text]) => [`…, ${name}`, "", text])],
    ),
    verdictTable("class", cases, (judged) => [[judged.truth, excuseOf(judged) ?? []].flat().join(", ")]),
    `Sound networks that state a change that did not happen: ${shareOf(sound, statesFalseChange)}`,
    verdictTable("sound, by design", sound, byDesign),
    verdictTable("sound, by fault", sound, byFault),
    verdictTable("outage, by service", withTruth(cases, "outage"), ({ scenario }) => [
      scenario.clusterOutage?.service ?? "",
    ]),
    verdictTable("damaged, by design", damaged, byDesign),
    verdictTable("damaged, by pattern", damaged, byDamage("pattern")),
    verdictTable("damaged, by subject", damaged, byDamage("subject")),
    verdictTable("moderate, by subject", withTruth(cases, "moderate"), byDamage("subject")),
    verdictTable("unsafe, by defect", effective, ({ scenario }) => [timelineOf(scenario).defect?.kind ?? ""]),
    headlineTable(cases),
    `Headlines that name one member although the whole network is damaged: ${shareOf(cases.filter(failsAsAWhole), namesOneMember)}`,
    ...restartTables(cases),
    ...slowdownTables(cases),
    figureTable(cases),
    errorTable(cases),
  ].join("\n\n");
}
