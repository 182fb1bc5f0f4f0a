import { isDeepStrictEqual } from "node:util";
import { upgradeActions } from "../actions/upgrade-problems.ts";
import { collectFindings, type ValidationFinding } from "../advice/fixes.ts";
import type { Experiment } from "../experiment.ts";
import type { ExperimentWithOrdinals } from "../placement/endpoint-groups.ts";
import type { AnySystem } from "../systems/index.ts";
import { type BlockEvent, hasUnknownStart, isBlockEvent } from "./timing.ts";

/** Returns problems for block triggers on a network without blocks, and for upgrades whose order is ambiguous. */
export function blockTriggerProblems({ faults, actions }: Experiment, { hasBlocks }: AnySystem): ValidationFinding[] {
  const withoutBlocks = Object.entries({ faults, actions }).flatMap(([list, entries]) =>
    entries.flatMap(({ when }, index) =>
      collectFindings(
        isBlockEvent(when) &&
          !hasBlocks && {
            path: `${list}[${index}].at`,
            rule: "this network has no block height; a custom network needs a `chain` section for that.",
            fix: { [`${list}[${index}].at`]: "10s" },
          },
      ),
    ),
  );
  // Each upgrade is planned from the version that the previous upgrade installs, so their order must be known.
  const upgrades = upgradeActions({ actions }).filter(({ precedesLoad }) => !precedesLoad);
  const unordered = upgrades.flatMap(({ when, index, upgrade }, place) => {
    const before = upgrades[place - 1];
    // Members and groups can share the block of a coordinated upgrade.
    const concurrent = upgrades.slice(0, place).filter((other) => isDeepStrictEqual(other.when, when));
    const sharesBlock =
      concurrent.length > 0 &&
      concurrent.every((other) => upgrade.switch && other.upgrade.switch && other.upgrade.group !== upgrade.group);
    return collectFindings(
      before !== undefined &&
        !sharesBlock &&
        !isOrderedAfter(when, before.when) && {
          path: `actions[${index}].at`,
          rule: `this upgrade may be due before that of actions[${before.index}], which runs first.`,
          fix: "Start all upgrades at times, or all at ascending values of `height` or of `blocks`.",
        },
    );
  });
  return [...withoutBlocks, ...unordered];
}

function isOrderedAfter(one: BlockEvent | undefined, before: BlockEvent | undefined): boolean {
  if (one === undefined || before === undefined) return one === before;
  return "height" in one
    ? "height" in before && one.height > before.height
    : "blocks" in before && one.blocks > before.blocks;
}

/**
 * Groups faults whose start times can be compared before the run: one group for time triggers, and one for each block
 * or event of another fault. Overlaps between groups are detected later, from the evidence. To preserve the indexes of the file, each
 * group replaces the faults of other groups with an empty link fault, which never conflicts.
 */
export function groupFaultsByTrigger(faults: ExperimentWithOrdinals["faults"]) {
  const eventOf = ({ when }: (typeof faults)[number]) => (hasUnknownStart(when) ? JSON.stringify(when) : undefined);
  return [...new Set(faults.map(eventOf))].map((event) =>
    faults.map((fault) => (eventOf(fault) !== event ? { links: [] } : { ...fault, at: event ? 0 : fault.at })),
  );
}
