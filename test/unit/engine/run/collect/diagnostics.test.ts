import { expect, test } from "vitest";
import { readDiagnostics } from "../../../../../analysis/results/optional-files.ts";
import { reportCaptures } from "../../../../../engine/run/collect/diagnostics.ts";
import { analyseCrashedRun } from "../../../../support/results/crashed-run.ts";

test("suggests `capture` only if nothing was saved and the experiment does not have it", async () => {
  const stored = await readDiagnostics((await analyseCrashedRun([], [])).data.folder);
  if (stored === null || "reason" in stored) throw new Error("the run has no diagnostics");
  const hintsFor = (captures: typeof stored.captures, hasCaptureSection: boolean): string[] => {
    const lines: string[] = [];
    const print = (text: string) => void lines.push(text);
    reportCaptures({ ...stored, captures }, hasCaptureSection, { info: print, warn: print });
    return lines;
  };
  expect(hintsFor([], false)).toEqual([expect.stringContaining("add `capture` to the experiment")]);
  expect(hintsFor([], true)).toEqual([]);
  expect(
    hintsFor(
      stored.captures.filter(({ problem }) => problem === undefined),
      false,
    ),
  ).toEqual([]);
});
