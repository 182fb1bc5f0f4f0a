import { expect, test } from "vitest";
import { afterLines, signal, watch } from "../../../support/event-watch.ts";

test("a log trigger ignores lines from before its start time, and reports if no line matched by the deadline", async () => {
  let nowMs = 1_000;
  const events = watch({ now: () => nowMs });
  const logLine = (atMs: number, text: string) => events.notice({ atMs, pod: "member-0", container: "member", text });
  const found = events.until({ log: "snap(shot)?" }, 1_000, 60_000, signal);
  logLine(900, "snapshot");
  logLine(1_100, "compaction");
  expect(await Promise.race([found, new Promise((resolve) => setTimeout(resolve, 50, "waiting"))])).toBe("waiting");
  logLine(1_200, "snapshot 7");
  expect(await found).toBeUndefined();
  nowMs = 60_000;
  expect(await events.until({ log: "snapshot" }, 1_000, 60_000, signal)).toContain("no member logged the line");
});

test("a log trigger reports that its pattern exceeded the time limit, and ignores later lines", async () => {
  expect(await afterLines("^(?=a)(a+)+$", `${"a".repeat(100)}!`, "aa")).toContain("time limit");
});
