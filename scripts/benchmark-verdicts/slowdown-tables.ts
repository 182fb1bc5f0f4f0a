/** Compares the slowdowns of the simulation with the limits that the passes state. */
import { median } from "../../analysis/metrics/numbers.ts";
import { formatCount, formatMs, formatRatio } from "../../analysis/report/format.ts";
import { markdownTable } from "../../analysis/report/markdown.ts";
import type { JudgedCase } from "../../test/support/verdicts/cases.ts";
import { isSilentPass } from "../../test/support/verdicts/grading.ts";
import { addedMsOf, sizeInLimits } from "../../test/support/verdicts/slowdowns.ts";
import { type Cases, shareOf } from "./shares.ts";

const hasSize = (from: number, below: number) => (judged: JudgedCase) => {
  const size = sizeInLimits(judged) ?? Number.NaN;
  return size >= from && size < below;
};
const isAboveLimit = hasSize(1, Number.POSITIVE_INFINITY);
const hasOtherOnset = ({ scenario }: JudgedCase): boolean => scenario.slowdown?.start !== null;

const slowdownGroups: Readonly<Record<string, (judged: JudgedCase) => boolean>> = {
  "above the stated limit": isAboveLimit,
  "… of a chain": (judged) => isAboveLimit(judged) && judged.scenario.design.kind === "chain",
  "… of a store": (judged) => isAboveLimit(judged) && judged.scenario.design.kind === "store",
  "… by less than a factor of 2": hasSize(1, 2),
  "between half the limit and the limit": hasSize(0.5, 1),
  "below half the limit": hasSize(0, 0.5),
  "no slowdown could be detected": (judged) => judged.slowdownLimit === undefined && !hasOtherOnset(judged),
  "above the limit, but from another time than it covers": (judged) =>
    hasOtherOnset(judged) && addedMsOf(judged.scenario) >= (judged.slowdownLimit?.added_ms ?? Number.NaN),
};

const designGroups: Readonly<Record<string, (design: JudgedCase["scenario"]["design"]) => boolean>> = {
  chain: ({ kind }) => kind === "chain",
  "… with regular blocks, up to 3 s apart and without pauses": (design) =>
    design.kind === "chain" &&
    design.intervals === "regular" &&
    design.blocks === "always" &&
    design.blockMs <= 3_000 &&
    design.pauseMs === 0,
  store: ({ kind }) => kind === "store",
};

const medianText = (values: readonly number[], format: (value: number) => string): string =>
  values.length === 0 ? "–" : format(median(values));

function limitRow(name: string, passes: Cases): string[] {
  const limits = passes.flatMap(({ slowdownLimit }) => slowdownLimit ?? []);
  const addedMs = limits.map((limit) => limit.added_ms);
  const shares = limits.flatMap((limit) => (limit.usual_ms ? limit.added_ms / limit.usual_ms : []));
  return [
    name,
    formatCount(passes.length),
    shareOf(passes, ({ slowdownLimit }) => slowdownLimit === undefined),
    medianText(addedMs, formatMs),
    medianText(shares, (share) => formatRatio(share, 0)),
  ];
}

export function slowdownTables(cases: Cases): string[] {
  const passesOf = (wanted: string) => cases.filter(({ truth, verdict }) => truth === wanted && verdict === "pass");
  const slowdownRows = Object.entries(slowdownGroups).map(([name, isIn]) => {
    const own = passesOf("slowed").filter(isIn);
    const keepsPace = shareOf(own, ({ metrics }) => metrics.pace_ratio === 1);
    return [name, formatCount(own.length), shareOf(own, isSilentPass), keepsPace];
  });
  const limitRows = Object.entries(designGroups).map(([name, isIn]) => {
    const own = passesOf("sound").filter(({ scenario }) => isIn(scenario.design));
    return limitRow(name, own);
  });
  return [
    markdownTable(
      ["slowed, by the true size", "passes:", "without a caveat:", "with a pace_ratio of 1:"],
      slowdownRows,
    ),
    markdownTable(
      ["sound, by design", "passes:", "could detect no slowdown:", "median limit:", "of the block time:"],
      limitRows,
    ),
  ];
}
