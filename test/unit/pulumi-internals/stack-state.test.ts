import { expect, test, vi } from "vitest";
import { readWithRetries } from "../../../pulumi-internals/stack-state.ts";

const incomplete = new Error("failed to load checkpoint: EOF");

test("the state is read again if the engine was writing it", async () => {
  const invoke = vi.fn().mockRejectedValueOnce(incomplete).mockResolvedValue("state");
  expect(await readWithRetries(invoke, 0)).toBe("state");
});

test.for([
  [incomplete, 5],
  [new Error("permission denied"), 1],
] as const)("the lasting error %s is thrown after %i attempts", async ([error, attempts]) => {
  const invoke = vi.fn().mockRejectedValue(error);
  await expect(readWithRetries(invoke, 0)).rejects.toBe(error);
  expect(invoke).toHaveBeenCalledTimes(attempts);
});
