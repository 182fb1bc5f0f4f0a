import { expect, test } from "vitest";
import { failuresOf } from "../nonsense/try.ts";

/** The suite `nonsense` fuzzes every reader, with different cases each day. */
test("nonsense in place of an experiment is refused", async () => {
  expect(await failuresOf("experiment", 300)).toEqual([]);
});
