/** Reports members whose final height fell. That is no violation, because they can fetch the same blocks again. */
import { formatNames, formatTenths } from "../../../analysis/report/format.ts";
import { faultTraits } from "../../../schema/faults/faults.ts";
import { isGroupPod } from "../../../schema/network/groups.ts";
import type { Endpoint } from "../../../schema/run/spec.ts";
import { never } from "../../shared/liveness/limits.ts";
import type { HeightSample, HeightTimeline } from "../heights.ts";
import { type ChainFindings, type ChainRun, formatRunTime } from "./run.ts";

const maxRows = 10;

interface HeightDrop {
  readonly pod: string;
  readonly timeline: HeightTimeline;
  readonly before: HeightSample;
  readonly after: HeightSample;
}

const depthOf = ({ before, after }: HeightDrop): number => before.final - after.final;
const formatFinal = ({ final }: HeightSample): string => (final < 0 ? "none" : String(final));

/**
 * Adds a table of the deepest drops.
 *
 * @returns a clause that names the members and the deepest drop
 */
export function reportHeightDrops(run: ChainRun, { tables }: ChainFindings): string[] {
  const { finalHeight } = run.terms;
  const found = run.spec.endpoints.flatMap((endpoint, place) =>
    dropsOf(run, endpoint, run.timelines[place] as HeightTimeline),
  );
  const drops = found.toSorted((one, other) => depthOf(other) - depthOf(one));
  const [deepest] = drops;
  if (deepest === undefined) return [];
  tables.push({
    caption: `Members whose ${finalHeight} fell${drops.length > maxRows ? ", the ten deepest drops" : ""}`,
    heads: [`${finalHeight} fell at`, "time:", "from:", "to:", "regained after:"],
    rows: drops.slice(0, maxRows).map(({ pod, timeline, before, after }) => {
      const regained = [...timeline].find(({ atMs, final }) => atMs > after.atMs && final >= before.final);
      const waited = regained === undefined ? "never" : formatTenths(regained.atMs - after.atMs);
      return [pod, formatRunTime(run, after.atMs), formatFinal(before), formatFinal(after), waited];
    }),
  });
  const rangeOf = ({ before, after }: HeightDrop) => `from ${formatFinal(before)} to ${formatFinal(after)}`;
  const pods = formatNames([...new Set(found.map(({ pod }) => pod))]);
  const qualifier = drops.every((drop) => rangeOf(drop) === rangeOf(deepest)) ? "" : ", at worst";
  return [`the ${finalHeight} of ${pods} fell${qualifier} ${rangeOf(deepest)}`];
}

function dropsOf(run: ChainRun, endpoint: Endpoint, timeline: HeightTimeline): HeightDrop[] {
  // A pod of a group may be a load balancer, and a final height by depth is an estimate that follows reorgs.
  const isEstimate = run.settings.depth > 0;
  const needsOutage = isGroupPod(endpoint) || isEstimate;
  const drops: HeightDrop[] = [];
  let before: HeightSample | undefined;
  let wasDown = false;
  for (const after of timeline) {
    if (after.state === "ok") {
      if (
        before &&
        after.final < before.final &&
        (!isEstimate || after.head < before.head) &&
        (wasDown || !needsOutage)
      )
        drops.push({ pod: endpoint.pod, timeline, before, after });
      before = after;
    }
    wasDown = after.state !== "ok";
  }
  return drops.filter((drop) => !followsErasedDisk(run, drop));
}

const followsErasedDisk = ({ faults }: ChainRun, { pod, before, after }: HeightDrop): boolean =>
  faults.some(
    ({ kind, actedAtMs, members }) =>
      faultTraits[kind]?.erases === "volumes" &&
      (actedAtMs ?? never) < after.atMs &&
      members.some((member) => member.pod === pod && before.atMs < (member.readyAtMs ?? never)),
  );
