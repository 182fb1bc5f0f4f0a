import { collectFindings, type ValidationFinding } from "../advice/fixes.ts";
import type { Experiment } from "../experiment.ts";
import type { AnySystem } from "../systems/index.ts";
import { faultTraits } from "./faults.ts";
import { type FaultEvent, isFaultEvent, type RunRole } from "./sequences.ts";

type Fault = Experiment["faults"][number];

const untilOf = (fault: Fault): FaultEvent | undefined => ("until" in fault ? fault.until : undefined);
const triggerOf = ({ when }: Fault): FaultEvent | undefined => (isFaultEvent(when) ? when : undefined);

/** Returns how many members can hold each run role in an experiment. */
export const runRoleHolders = ({ faults, actions }: Experiment, { hasBlocks }: AnySystem): Record<RunRole, number> => ({
  "last-restarted": Number(
    actions.some(({ upgrade }) => upgrade !== undefined) ||
      (faults.length > 1 && faults.some(({ kind }) => faultTraits[kind].erases ?? faultTraits[kind].startsLate)),
  ),
  "furthest-behind": Number(hasBlocks === true),
});

/** Finds the events of other faults that a fault would wait for in vain. */
export const sequenceProblems = ({ faults }: Experiment, system: AnySystem): ValidationFinding[] =>
  faults.flatMap((fault, index) => {
    const place = `faults[${index}]`;
    const trigger = triggerOf(fault);
    const until = untilOf(fault);
    const startRule = trigger && whyImpossible(trigger, faults, system);
    const endRule = until && (whyCannotEnd(fault) ?? whyImpossible(until, faults, system));
    return collectFindings(
      fault.name !== undefined &&
        faults.findIndex(({ name }) => name === fault.name) < index && {
          path: `${place}.name`,
          rule: "an earlier fault has the same name.",
          fix: { [`${place}.name`]: null },
        },
      startRule !== undefined && {
        path: `${place}.at`,
        rule: startRule,
        fix: ["wait for another event", { [`${place}.at`]: "10s" }],
      },
      endRule !== undefined && { path: `${place}.until`, rule: endRule, fix: { [`${place}.until`]: null } },
    );
  });

function whyCannotEnd(fault: Fault): string | undefined {
  if (!("for" in fault) || fault.for === undefined) return "`until` needs `for`, which limits the wait.";
  if (fault.repeat !== undefined) return "a fault that repeats cannot end at an event.";
  return "container" in fault && fault.container !== undefined
    ? "the downtime of one container cannot end at an event."
    : undefined;
}

function whyImpossible(awaited: FaultEvent, faults: readonly Fault[], { hasBlocks }: AnySystem): string | undefined {
  const other = faults.find(({ name }) => name === awaited.after);
  if (other === undefined) return `no fault has the name "${awaited.after}".`;
  if (other.repeat !== undefined) return `the fault "${awaited.after}" repeats, so the event is ambiguous.`;
  if (awaited.event === "caught-up" && !hasBlocks) return "caught-up needs block heights, and this network has none.";
  return waitsForItself(awaited, faults) ? "the faults wait for each other." : undefined;
}

function waitsForItself(awaited: FaultEvent, faults: readonly Fault[]): boolean {
  const prerequisitesOf = ({ after, event }: FaultEvent): FaultEvent[] => {
    const fault = faults.find(({ name }) => name === after);
    const needsEnd = event === "ended" || event === "caught-up";
    return [fault && triggerOf(fault), fault && needsEnd && untilOf(fault)].flatMap((one) => one || []);
  };
  const all = new Set(prerequisitesOf(awaited));
  for (const event of all) for (const earlier of prerequisitesOf(event)) all.add(earlier);
  return all.has(awaited);
}
