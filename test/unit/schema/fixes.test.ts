import { expect, test } from "vitest";
import { toProblem } from "../../../schema/advice/format-fix.ts";
import { linkProblems } from "../../../schema/links/problems.ts";

test("a role that no member has is refused where there is no other role to propose, too", () => {
  const [finding] = linkProblems({ isolate: { role: "leader" } }, { members: 3, holders: {} }, "faults[0].links");
  expect(finding && toProblem(finding)).toEqual({
    path: "faults[0].links.isolate.role",
    rule: "no member of this network is ever a leader.",
  });
});
