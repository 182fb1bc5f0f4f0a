import { formatCount } from "../../analysis/report/format.ts";
import { markdownTable } from "../../analysis/report/markdown.ts";
import { excuseOf, isWrong } from "../../test/support/verdicts/grading.ts";
import { restartDefectKinds } from "../../test/support/verdicts/planned-restarts.ts";
import { blamesSoundRestart, statesCause } from "../../test/support/verdicts/restart-grading.ts";
import { isPlanned, timelineOf } from "../../test/support/verdicts/timeline.ts";
import { type Cases, shareOf } from "./shares.ts";

/** Returns a table of the defects of planned restarts, and the share of untrue findings about sound ones. */
export function restartTables(cases: Cases): string[] {
  const effective = cases.filter((judged) => excuseOf(judged) !== "no effect");
  const rows = restartDefectKinds.map((kind) => {
    const own = effective.filter(({ scenario }) => scenario.plannedRestarts.defect?.kind === kind);
    return [
      kind,
      formatCount(own.length),
      shareOf(own, statesCause),
      shareOf(own, isWrong),
      shareOf(own, ({ verdict }) => verdict === "invalid"),
    ];
  });
  const sound = cases.filter(
    ({ truth, scenario }) => truth === "sound" && timelineOf(scenario).outages.some(isPlanned),
  );
  return [
    markdownTable(["mishandled, by defect", "runs:", "cause in the first sentence:", "wrong pass:", "invalid:"], rows),
    `Untrue findings about the planned restarts of ${formatCount(sound.length)} sound networks: ${shareOf(sound, blamesSoundRestart)}`,
  ];
}
