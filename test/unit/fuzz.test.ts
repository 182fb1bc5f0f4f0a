import { expect, test } from "vitest";
import { failuresOf } from "../fuzz/try.ts";

/** The suite `fuzz` fuzzes every reader, with different cases each day. */
test("malformed input in place of an experiment is refused", async () => {
  expect(await failuresOf("experiment", 300)).toEqual([]);
});
