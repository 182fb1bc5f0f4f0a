import fc from "fast-check";
import { expect, test } from "vitest";
import { lacksPods, nextResizeStep, type ResizeState } from "../../../../workloads/conductor/resize-step.ts";

const firstOrdinals = (count: number): number[] => Array.from({ length: count }, (_, ordinal) => ordinal);
const resizeState = (
  scale: number,
  desired: number,
  members: number,
  change?: number,
  isAgreed = true,
): ResizeState => ({
  scale,
  desired,
  group: {
    members: firstOrdinals(members),
    change: change ? { members: firstOrdinals(change), waitsFor: null } : null,
    isAgreed,
  },
  isStuck: false,
});
const stuck = (...args: Parameters<typeof resizeState>): ResizeState => ({ ...resizeState(...args), isStuck: true });

test.each([
  ["does nothing at the desired size", resizeState(3, 3, 3), { do: "nothing" }],
  ["adds pods before it adds members", resizeState(3, 5, 3), { do: "scale", to: 5 }],
  ["adds members once their pods exist", resizeState(5, 5, 3), { do: "resize", to: 5 }],
  ["waits for a membership change that is in progress", resizeState(5, 5, 3, 5), { do: "wait" }],
  ["removes members before it removes their pods", resizeState(5, 3, 5), { do: "resize", to: 3 }],
  ["removes pods that are no longer members", resizeState(5, 3, 3), { do: "scale", to: 3 }],
  ["removes no pods while there is no leader", resizeState(5, 3, 3, undefined, false), { do: "wait" }],
  [
    "continues to shrink if pods were removed externally but a majority remains",
    resizeState(3, 3, 5),
    { do: "resize", to: 3 },
  ],
  ["restores pods that are needed for a majority", resizeState(2, 2, 5, undefined, false), { do: "scale", to: 5 }],
  [
    "restores no pods while the remaining members may still elect a leader",
    resizeState(3, 3, 5, undefined, false),
    { do: "resize", to: 3 },
  ],
  [
    "restores pods if the remaining members fail to elect a leader",
    stuck(3, 3, 5, undefined, false),
    { do: "scale", to: 5 },
  ],
  ["restores pods if the leader cannot reach a majority", stuck(3, 3, 5), { do: "scale", to: 5 }],
  ["restores pods if a membership change is stuck", stuck(3, 3, 5, 3, false), { do: "scale", to: 5 }],
  [
    "keeps restored pods until the members have agreed on the change",
    resizeState(5, 3, 5, undefined, false),
    { do: "resize", to: 3 },
  ],
  ["cancels a membership change that is no longer desired", resizeState(5, 3, 3, 5), { do: "resize", to: 3 }],
])("nextResizeStep %s", (_, state, step) => {
  expect(nextResizeStep(state)).toEqual(step);
});

/**
 * Simulates one step in a group whose pods start immediately, except for the `broken` pod. The group applies requested
 * changes as long as it has a majority.
 */
function simulateStep({ scale, desired, group }: ResizeState, broken: number, isPatient: boolean): ResizeState {
  const serves = (ordinal: number) => ordinal < scale && ordinal !== broken;
  const hasMajority = (set: readonly number[]) => set.filter(serves).length > set.length / 2;
  const isAgreed = hasMajority(group.members);
  const isStuck = lacksPods(group, scale) && !(isPatient && isAgreed);
  const state = { scale, desired, group: { ...group, isAgreed }, isStuck };
  const step = nextResizeStep(state);
  if (step.do === "scale") {
    if (step.to < scale) expect(group.members.every((ordinal) => ordinal < step.to)).toBe(true);
    return { ...state, scale: step.to };
  }
  if (step.do === "resize" && isAgreed) {
    const isPresent = step.to === group.members.length;
    return {
      ...state,
      group: { ...state.group, change: isPresent ? null : { members: firstOrdinals(step.to), waitsFor: null } },
    };
  }
  const { change } = group;
  const canChange = change?.members.every((ordinal) => group.members.includes(ordinal) || serves(ordinal));
  return step.do === "wait" && isAgreed && change && canChange && hasMajority(change.members)
    ? { ...state, group: { members: change.members, change: null, isAgreed } }
    : state;
}

test("converges to the desired size from any number of pods, and never removes the pod of a current member", () => {
  const size = fc.integer({ min: 2, max: 9 });
  const change = fc.option(size, { nil: undefined });
  const scales = fc.integer({ min: 1, max: 9 });
  fc.assert(
    fc.property(
      scales,
      size,
      size,
      change,
      fc.nat(8),
      fc.boolean(),
      (scale, desired, members, next, ordinal, isPatient) => {
        const smallestSize = Math.min(desired, members, next ?? members);
        // A member is broken only if it is not needed for a quorum at any of these cluster sizes.
        const broken = smallestSize > 2 && ordinal < smallestSize ? ordinal : -1;
        let state = resizeState(scale, desired, members, next === members ? undefined : next);
        for (let step = 0; step < 12; step += 1) state = simulateStep(state, broken, isPatient);
        expect(state).toMatchObject({ scale: desired, group: { members: firstOrdinals(desired), change: null } });
      },
    ),
  );
});
