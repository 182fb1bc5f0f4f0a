import { inOrder } from "../actions/actions.ts";
import { type Finding, found } from "../advice/fixes.ts";
import type { Experiment } from "../experiment.ts";
import type { AnySystem } from "../systems/index.ts";
import { type BlockEvent, isBlockEvent } from "./timing.ts";

/** Refuses faults and actions that start at a block where there are no blocks, or in an order that is not known. */
export function heightProblems({ faults, actions }: Experiment, { hasBlocks }: AnySystem): Finding[] {
  const withoutBlocks = Object.entries({ faults, actions }).flatMap(([list, entries]) =>
    entries.flatMap(({ when }, index) =>
      found(
        isBlockEvent(when) &&
          !hasBlocks && {
            path: `${list}[${index}].at`,
            rule: "this network has no block height; a custom network needs a `chain` section for that.",
            fix: { [`${list}[${index}].at`]: "10s" },
          },
      ),
    ),
  );
  // Each upgrade is planned from the version that the previous one leaves.
  const upgrades = inOrder(actions).filter(({ upgrade }) => upgrade !== undefined);
  const unordered = upgrades.flatMap(({ when, index }, place) => {
    const before = upgrades[place - 1];
    return found(
      before !== undefined &&
        !follows(when, before.when) && {
          path: `actions[${index}].at`,
          rule: `this upgrade may be due before that of actions[${before.index}], which runs first.`,
          fix: "Start all upgrades at times, or all at ascending values of `height` or of `blocks`.",
        },
    );
  });
  return [...withoutBlocks, ...unordered];
}

function follows(one: BlockEvent | undefined, before: BlockEvent | undefined): boolean {
  if (one === undefined || before === undefined) return one === before;
  return "height" in one
    ? "height" in before && one.height > before.height
    : "blocks" in before && one.blocks > before.blocks;
}

/**
 * Groups faults whose start times can be compared before the run: those that start at times, and those that start at one
 * block. Overlaps between groups are detected in the evidence. Each group keeps the positions of the file, with a link
 * fault, which overlaps nothing, in place of every other fault.
 */
export function timelinesOf(faults: Experiment["faults"]) {
  const blockOf = ({ when }: (typeof faults)[number]) => (isBlockEvent(when) ? JSON.stringify(when) : undefined);
  return [...new Set(faults.map(blockOf))].map((block) =>
    faults.map((fault) => (blockOf(fault) !== block ? { links: [] } : { ...fault, at: block ? 0 : fault.at })),
  );
}
