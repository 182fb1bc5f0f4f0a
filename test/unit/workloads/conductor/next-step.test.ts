import fc from "fast-check";
import { expect, test } from "vitest";
import { lacksPods, nextResizeStep, type ResizeState } from "../../../../workloads/conductor/resize-step.ts";

const first = (count: number): number[] => Array.from({ length: count }, (_, ordinal) => ordinal);
const situation = (scale: number, desired: number, members: number, change?: number, isAgreed = true): ResizeState => ({
  scale,
  desired,
  group: { members: first(members), change: change ? { members: first(change), waitsFor: null } : null, isAgreed },
  isStuck: false,
});
const stuck = (...given: Parameters<typeof situation>): ResizeState => ({ ...situation(...given), isStuck: true });

test.each([
  ["has what it wishes for", situation(3, 3, 3), { do: "nothing" }],
  ["needs pods before there can be more members", situation(3, 5, 3), { do: "scale", to: 5 }],
  ["asks for members that have pods", situation(5, 5, 3), { do: "resize", to: 5 }],
  ["waits for members that were asked for", situation(5, 5, 3, 5), { do: "wait" }],
  ["asks members to leave before their pods go", situation(5, 3, 5), { do: "resize", to: 3 }],
  ["takes pods away that are no members", situation(5, 3, 3), { do: "scale", to: 3 }],
  ["takes none away while nobody leads", situation(5, 3, 3, undefined, false), { do: "wait" }],
  ["goes on with a majority when others took pods away", situation(3, 3, 5), { do: "resize", to: 3 }],
  ["brings pods back without which there is no majority", situation(2, 2, 5, undefined, false), { do: "scale", to: 5 }],
  ["lets those that are left elect a leader first", situation(3, 3, 5, undefined, false), { do: "resize", to: 3 }],
  ["brings pods back when those that are left elect none", stuck(3, 3, 5, undefined, false), { do: "scale", to: 5 }],
  ["brings pods back when a leader gets no majority", stuck(3, 3, 5), { do: "scale", to: 5 }],
  ["does so during a change, too", stuck(3, 3, 5, 3, false), { do: "scale", to: 5 }],
  ["keeps pods that are back until all have agreed", situation(5, 3, 5, undefined, false), { do: "resize", to: 3 }],
  ["gives up a change that nobody wishes for any more", situation(5, 3, 3, 5), { do: "resize", to: 3 }],
])("a network %s", (_, given, step) => {
  expect(nextResizeStep(given)).toEqual(step);
});

/** A group whose pods start at once, except a broken one. It does what it is asked for as long as it has a majority. */
function follow({ scale, desired, group }: ResizeState, broken: number, isPatient: boolean): ResizeState {
  const serves = (ordinal: number) => ordinal < scale && ordinal !== broken;
  const hasMajority = (set: readonly number[]) => set.filter(serves).length > set.length / 2;
  const isAgreed = hasMajority(group.members);
  const isStuck = lacksPods(group, scale) && !(isPatient && isAgreed);
  const now = { scale, desired, group: { ...group, isAgreed }, isStuck };
  const step = nextResizeStep(now);
  if (step.do === "scale") {
    if (step.to < scale) expect(group.members.every((ordinal) => ordinal < step.to)).toBe(true);
    return { ...now, scale: step.to };
  }
  if (step.do === "resize" && isAgreed) {
    const isPresent = step.to === group.members.length;
    return { ...now, group: { ...now.group, change: isPresent ? null : { members: first(step.to), waitsFor: null } } };
  }
  const { change } = group;
  const canChange = change?.members.every((ordinal) => group.members.includes(ordinal) || serves(ordinal));
  return step.do === "wait" && isAgreed && change && canChange && hasMajority(change.members)
    ? { ...now, group: { members: change.members, change: null, isAgreed } }
    : now;
}

test("whatever others do to the scale, the network gets there, and members keep their pods until they have left", () => {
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
        const least = Math.min(desired, members, next ?? members);
        const broken = least > 2 && ordinal < least ? ordinal : -1; // one that every majority can do without
        let now = situation(scale, desired, members, next === members ? undefined : next);
        for (let step = 0; step < 12; step += 1) now = follow(now, broken, isPatient);
        expect(now).toMatchObject({ scale: desired, group: { members: first(desired), change: null } });
      },
    ),
  );
});
