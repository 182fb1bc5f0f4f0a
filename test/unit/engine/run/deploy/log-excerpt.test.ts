import { expect, test } from "vitest";
import { logExcerpt } from "../../../../../engine/run/deploy/log-excerpt.ts";

test("keeps the cause visible among the lines of failed probes, and counts the repetitions", () => {
  const probes = Array.from({ length: 40 }, (_, second) => `12:00:${second} request from port ${4000 + second} failed`);
  expect(logExcerpt(["11:59:59 cannot join member-1", ...probes, ""].join("\n"))).toEqual([
    "11:59:59 cannot join member-1",
    "12:00:39 request from port 4039 failed (and 39 similar)",
  ]);
});

test("shows the last 15 of many different lines, in the order of their last occurrence", () => {
  const lines = [..."abcdefghijklmnopqrstuvwxyz"];
  expect(logExcerpt([...lines, "a"].join("\n"))).toEqual([...lines.slice(-14), "a (and 1 similar)"]);
});
