import { expect, onTestFinished, test, vi } from "vitest";
import { createReporter } from "../../../../../engine/events.ts";
import { SlotProgress } from "../../../../../engine/studies/slots/slot-progress.ts";

test("one slot prints as a single run does, and several get one line each", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const lines: string[] = [];
  const print = (text: string) => void lines.push(...text.split("\n"));
  const progress = new SlotProgress(createReporter((event) => "text" in event && print(event.text)));
  progress.outlook = () => "about 2 min left";
  progress.begin(1, "no-fault");
  progress.reporterOf(1).info("3 of 3 pods ready");
  progress.finishRun(1);
  progress.begin(2, "wipe");
  progress.reporterOf(2).info("measure 4 of 30 s");
  progress.reporterOf(2).warn("a pod was evicted");
  vi.advanceTimersByTime(500);
  progress.stop();
  vi.advanceTimersByTime(60_000);
  expect(lines).toEqual([
    "3 of 3 pods ready",
    "slot 2: a pod was evicted",
    "1 run finished, 7200 an hour · about 2 min left",
    "  slot 1  idle",
    "  slot 2  wipe  measure 4 of 30 s",
  ]);
});
