import { expect, test } from "vitest";
import { failuresOf } from "../../fuzz/run-cases.ts";

/** This is a quick check. The `fuzz` suite fuzzes every parser, with different cases each day. */
test("the experiment parser rejects malformed input", async () => {
  expect(await failuresOf("experiment", 300)).toEqual([]);
});
