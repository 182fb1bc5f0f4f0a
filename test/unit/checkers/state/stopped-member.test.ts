import { expect, test } from "vitest";
import { AnswerCheck } from "../../../../checkers/state/answer-check.ts";
import { newObservations } from "../../../../checkers/state/observations.ts";
import type { Endpoint } from "../../../../schema/run/spec.ts";

test.each([
  ["other", true],
  ["same", false],
])("a member that stops between two samples with the %s state is compared there", async (itsState, hasConflict) => {
  const members = [0, 1, 2].map((ordinal) => ({ ordinal, pod: `member-${ordinal}` }) as Endpoint);
  const reader = {
    block: async (_: Endpoint, height: number) => ({ hash: `block ${height}`, transactions: [] }),
    state: async ({ ordinal }: Endpoint, height: number) => (ordinal === 2 && height === 13 ? itsState : "same"),
  };
  const observed = newObservations();
  const check = new AnswerCheck(reader, members, observed);
  for (let height = 10; height <= 20; height += 2) {
    check.sample(height);
    for (const member of members) {
      const final = member.ordinal === 2 ? Math.min(height, 13) : height;
      await check.check({ member, final, atMs: height * 1_000, isThorough: false });
    }
  }
  expect(observed.answers.filter(({ height }) => height === 13)).toHaveLength(members.length);
  expect(check.hasConflict).toBe(hasConflict);
});
