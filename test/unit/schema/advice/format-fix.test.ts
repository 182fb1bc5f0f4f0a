import { expect, test } from "vitest";
import { toProblem } from "../../../../schema/advice/format-fix.ts";
import { linkProblems } from "../../../../schema/links/problems.ts";

test("rejects a link fault that selects members by role, without suggesting a fix, if the network has no roles", () => {
  const [finding] = linkProblems({ isolate: { role: "leader" } }, { members: 3, holders: {} }, "faults[0].links");
  expect(finding && toProblem(finding)).toEqual({
    path: "faults[0].links.isolate.role",
    rule: "no member of this network is ever a leader.",
  });
});
