/** Swarm testing: each deployment of a search gets its own settings, kinds of faults and load. */

import type { FaultChoice } from "../../schema/study/fault-choices.ts";
import { survived } from "../../schema/study/fault-search.ts";
import type { Settings } from "../../schema/study/record.ts";
import type { SearchHistory } from "./history.ts";
import type { SearchPlan } from "./plan.ts";
import type { Variant } from "./schedule.ts";

/** The number of random combinations of settings, of which the least tried one is deployed. */
const candidateCount = 30;
const loadFactors = [0.5, 1, 1, 2];
/** A bug can stay hidden while some other fault keeps repairing its precondition, so each kind is sometimes omitted. */
const omittedKindShare = 0.2;

export interface Draw {
  readonly variant: Variant;
  readonly choices: readonly FaultChoice[];
  readonly load: number;
}

export const pick = <Item>(items: readonly Item[], random: () => number): Item =>
  items[Math.floor(random() * items.length)] as Item;

/** Chooses the variant of the experiment for the next run, with its faults and its load. */
export function drawVariant(plan: SearchPlan, history: SearchHistory, random: () => number): Draw {
  const settings = drawSettings(plan, history, random);
  const hasActions = includesActions(plan, history);
  const variant = { ...(settings && { settings }), ...(hasActions && { hasActions }) };
  // An upgrade can take a member down while another one has lost its data.
  const all = ((settings && plan.choicesWith?.(settings)) ?? plan.choices).filter(
    ({ forgets }) => !(hasActions && forgets),
  );
  if (all.length === 0 && !(hasActions && plan.upgrade)) return { variant: {}, choices: plan.choices, load: 1 };
  if (settings === undefined || hasUntriedValue(variant, history)) return { variant, choices: all, load: 1 };
  const kinds = [...new Set(all.map(({ fault }) => fault.kind))].filter(() => random() >= omittedKindShare);
  const choices = all.filter(({ fault }) => kinds.length === 0 || kinds.includes(fault.kind));
  return { variant, choices, load: pick(loadFactors, random) };
}

/**
 * Every second run has the actions. An upgrade is in every run, except in a few for the faults that erase data. These need an
 * old version that does not halt, and come only after the upgrade has been survived, so that a pass covers it.
 */
function includesActions({ actionsEndMs, upgrade, choices }: SearchPlan, { runs, schedules }: SearchHistory): boolean {
  if (upgrade === undefined) return actionsEndMs !== undefined && schedules.length % 2 === 1;
  const canOmit = !upgrade.isCoordinated && choices.some(({ forgets }) => forgets);
  return !(canOmit && schedules.length % 5 === 4 && runs.some(({ seen }) => survived(seen)));
}

/** Returns each value and each pair of values. */
function featuresOf(settings: Settings = {}): string[] {
  const entries = Object.entries(settings);
  return entries.flatMap((one, index) => entries.slice(index).map((other) => JSON.stringify([one, other])));
}

/** Draws a value for each varied field. It prefers the values and pairs of values that were deployed least often. */
function drawSettings({ vary = {}, allows }: SearchPlan, { schedules }: SearchHistory, random: () => number) {
  if (Object.keys(vary).length === 0) return undefined;
  const tried = Map.groupBy(
    schedules.flatMap(({ settings }) => featuresOf(settings)),
    String,
  );
  const noveltyOf = (settings: Settings): number =>
    featuresOf(settings).reduce((sum, feature) => sum + 0.3 ** (tried.get(feature)?.length ?? 0), 0);
  const draw = (): Settings =>
    Object.fromEntries(Object.entries(vary).map(([path, values]) => [path, pick(values, random)]));
  return Array.from({ length: candidateCount }, draw)
    .sort((one, other) => noveltyOf(other) - noveltyOf(one))
    .find((settings) => allows([], { settings }));
}

/** Returns true if a variant has a value that no earlier run had. */
export const hasUntriedValue = ({ settings = {} }: Variant, { schedules }: SearchHistory): boolean =>
  Object.entries(settings).some(([path, value]) => schedules.every((schedule) => schedule.settings?.[path] !== value));
