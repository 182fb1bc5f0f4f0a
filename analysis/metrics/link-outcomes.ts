import { type LinkSet, linksOf } from "../../schema/links/link-set.ts";
import { type LinkAspect, type LinkProfile, type LinkShape, linkAspects } from "../../schema/links/links.ts";
import type { Summary } from "../../schema/results/summary.ts";
import type { LinkOutcome } from "../../schema/results/summary-faults.ts";
import type { RunExecution } from "../measured-run.ts";
import { compareLinks, type LinkComparison, linkAspectRules } from "./link-aspects.ts";
import { type LinkPeriod, type LinkReading, linkKey, linkPeriods } from "./links.ts";
import { median } from "./numbers.ts";

/** A change to links, either temporary by a fault or for the entire run by a profile. */
export interface LinkChange {
  /** The index of the fault. Absent for a profile. */
  readonly fault?: number;
  readonly shapes: readonly LinkShape[];
  /** The affected links. If absent, all shaped links are affected. */
  readonly links?: LinkSet | undefined;
}

export const linkChangeFromProfile = ({ shapes }: LinkProfile): LinkChange => ({
  shapes: Object.values(shapes).flatMap((to) => Object.values(to)),
});

/**
 * Compares the configured shape of links with the probe measurements. Aspects that cannot be measured because the link
 * is cut are omitted.
 */
export function linkOutcomesOf(
  { fault, shapes, links }: LinkChange,
  comparisons: readonly LinkComparison[],
): LinkOutcome[] {
  const isAffected = ({ link }: LinkReading): boolean =>
    link.shape !== undefined && (links === undefined || links.has(link.from, link.to));
  const concerned = comparisons.filter(
    ({ period, readings }) => (fault === undefined || period.faults.includes(fault)) && readings.some(isAffected),
  );
  return linkAspects.flatMap((aspect) => {
    const most = Math.max(...shapes.map(linkAspectRules[aspect].asked));
    const relevant = concerned.filter((one) => one.aspect === aspect && one.asked > 0);
    const isHidden = relevant.length === 0 && concerned.some((one) => one.aspect === "cut");
    return most === 0 || isHidden ? [] : outcomeOf(aspect, most, relevant, isAffected);
  });
}

function outcomeOf(
  aspect: LinkAspect,
  wanted: number,
  relevant: readonly LinkComparison[],
  isAffected: (reading: LinkReading) => boolean,
): LinkOutcome {
  const readings = relevant.flatMap((one) => one.readings.filter(isAffected));
  const asked = relevant.length === 0 ? [wanted] : relevant.map((one) => one.asked);
  const values = readings.flatMap((reading) => linkAspectRules[aspect].measured(reading) ?? []);
  const tolerances = relevant.flatMap(({ period, readings: all }) =>
    all.filter(isAffected).flatMap((reading) => linkAspectRules[aspect].tolerance?.(reading, period) ?? []),
  );
  const off = new Set(relevant.flatMap((one) => one.off.filter(isAffected).map(({ link }) => linkKey(link))));
  const isOff = off.size > 0 || relevant.some(({ isOffTogether }) => isOffTogether);
  const isSettled = relevant.some((one) => one.isProven || one.off.length > 0);
  return {
    aspect,
    asked: { least: Math.min(...asked), most: Math.max(...asked) },
    measured:
      values.length === 0
        ? null
        : {
            least: Math.min(...values),
            mean: values.reduce((sum, value) => sum + value, 0) / values.length,
            most: Math.max(...values),
          },
    tolerance: tolerances.length === 0 ? null : Math.max(...tolerances),
    links: new Set(readings.map(({ link }) => linkKey(link))).size,
    off: off.size,
    probes: readings.reduce((sum, { link }) => sum + link.sent, 0),
    state: isOff ? "off" : isSettled ? "as asked" : "unproven",
  };
}

type RegionDelays = NonNullable<NonNullable<Summary["links"]>["profile"]>["delays"];

/**
 * Returns the delays between the regions of a profile that have members. The delay within a region is included only if
 * it has at least two members.
 */
function regionDelays({ regions, shapes }: LinkProfile, periods: readonly LinkPeriod[]): RegionDelays {
  const members = Object.values(regions);
  const found = new Map<string, number[]>();
  for (const { link, asked, addedMs } of periods.flatMap(({ readings }) => readings)) {
    const from = regions[link.from] ?? "";
    const to = regions[link.to] ?? "";
    if (addedMs !== null && asked.delayMs === shapes[from]?.[to]?.delayMs) {
      found.set(`${from} ${to}`, [...(found.get(`${from} ${to}`) ?? []), addedMs]);
    }
  }
  return Object.entries(shapes).flatMap(([from, all]) =>
    Object.entries(all)
      .filter(([to]) => from !== to || members.filter((region) => region === from).length > 1)
      .map(([to, { delayMs }]) => {
        const measured = found.get(`${from} ${to}`) ?? [];
        return { from, to, asked_ms: delayMs, measured_ms: measured.length === 0 ? null : median(measured) };
      }),
  );
}

/**
 * Summarizes the probe measurements of a run, both overall and per fault in the order of `faults`. Returns null if the
 * run changes no links.
 */
export function linksSummary({ spec, conductor }: RunExecution) {
  const { network, faults } = conductor;
  const { profile } = spec.linkAgents ?? {};
  if (profile === undefined && !spec.faults.some((fault) => "links" in fault)) return null;
  const periods = network === undefined ? [] : linkPeriods(network, faults);
  const comparisons = periods.flatMap(compareLinks);
  const probes = periods.flatMap(({ readings }) => readings).reduce((sum, { link }) => sum + link.sent, 0);
  const alone = comparisons.filter(({ period }) => period.faults.length === 0);
  return {
    links: {
      probes,
      problems: [...new Set(network?.problems.map(({ what }) => what))],
      ...(profile === undefined
        ? {}
        : {
            profile: {
              name: profile.name,
              regions: profile.regions,
              measured: linkOutcomesOf(linkChangeFromProfile(profile), alone),
              // Probes that a killed pod did not receive do not affect delays, so no links are excluded.
              delays: regionDelays(profile, network === undefined ? [] : linkPeriods(network, [])),
            },
          }),
    },
    faults: faults.map(({ index, shape, ...fault }) => {
      const links = linksOf(fault);
      return shape && links && linkOutcomesOf({ fault: index, shapes: [shape], links }, comparisons);
    }),
  };
}
