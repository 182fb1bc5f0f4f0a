/** The changes that make a schedule simpler without removing faults. Each returns an equal schedule if it does not apply. */

import type { SearchHistory } from "./history.ts";
import { type FaultSchedule, type TimedFault, toTenths } from "./schedule.ts";
import { faultDurationsMs, spanMarginMs } from "./schedule-builder.ts";

/** The longest time between two faults in close succession. */
const closeGapMs = 1_500;

export function withShorterFault(from: FaultSchedule, index: number): FaultSchedule {
  const { forMs, spans: _, ...fault } = from.faults[index] as TimedFault;
  const leastMs = fault.choice.lasts ? Math.min(...faultDurationsMs(fault.choice)) : 0;
  if (forMs === undefined || forMs <= leastMs) return from;
  return { ...from, faults: from.faults.with(index, leastMs === 0 ? fault : { ...fault, forMs: leastMs }) };
}

export const withoutCrashPoints = (from: FaultSchedule): FaultSchedule => ({
  ...from,
  faults: from.faults.map((fault) => ({ ...fault, choice: fault.choice.plainCrash ?? fault.choice })),
});

/** Resets one drawn setting to the value in the experiment. */
export function withDefault({ settings = {}, ...from }: FaultSchedule, path: string): FaultSchedule {
  const others = Object.entries(settings).filter(([one]) => one !== path);
  return { ...from, ...(others.length > 0 && { settings: Object.fromEntries(others) }) };
}

export const withoutActions = ({ hasActions: _, upgrade: __, ...from }: FaultSchedule): FaultSchedule => from;

/** Returns a function for each variation of the upgrade that removes it, and one for each crash and each set of late members. */
export function variationRemovals({ upgrade = {} }: FaultSchedule): ((from: FaultSchedule) => FaultSchedule)[] {
  const { crash = [], late = [], ...others } = upgrade;
  return [...Object.values(others), ...crash, ...late].map((part) => (from) => {
    if (from.upgrade === undefined) return from;
    const kept = Object.entries(from.upgrade).flatMap(([name, value]) => {
      const rest = Array.isArray(value) && value.includes(part) ? value.filter((item) => item !== part) : value;
      return value === part || rest.length === 0 ? [] : [[name, rest]];
    });
    return { ...from, upgrade: Object.fromEntries(kept) };
  });
}

/** Faults that select members by ordinal or by weight depend on the network size, and so can drawn settings and upgrades. */
export function withFewerMembers(from: FaultSchedule, members: number | undefined): FaultSchedule {
  const isNamed = from.faults.some(({ choice }) => /"(ordinals|weight)"/.test(JSON.stringify(choice.fault)));
  return members === undefined || isNamed || (from.settings ?? from.upgrade) !== undefined
    ? from
    : { ...from, members };
}

/** Removes the idle time that removed faults have left within each spanning fault. */
export function withTightSpans(faults: readonly TimedFault[], history: SearchHistory): TimedFault[] {
  const [first, ...others] = faults;
  if (first === undefined) return [];
  const { atMs, forMs = 0, marginMs = spanMarginMs } = first;
  const inner = others.filter((fault) => fault.atMs < atMs + forMs);
  if (!first.spans) return [first, ...withTightSpans(others, history)];
  let endMs = atMs + history.leaderMs(first.choice.fault);
  const moved = inner.map((fault) => {
    const early = { ...fault, atMs: Math.min(fault.atMs, toTenths(endMs + closeGapMs)) };
    endMs = history.endOf(early);
    return early;
  });
  const savedMs = Math.max(
    0,
    toTenths(forMs - Math.max(endMs + marginMs - atMs, Math.min(...faultDurationsMs(first.choice)))),
  );
  const later = others.slice(inner.length).map((fault) => ({ ...fault, atMs: fault.atMs - savedMs }));
  return [{ ...first, forMs: forMs - savedMs }, ...moved, ...withTightSpans(later, history)];
}
