import { assert, expect, test } from "vitest";
import { reportDamage } from "../../../../checkers/shared/liveness/findings.ts";
import { analyseCrashedRun, exitAt, lineAt, measureFromMs } from "../../../support/results/crashed-run.ts";
import { longOutage, withCpuSamples } from "../../../support/results/run-edits.ts";

const busy = { ...longOutage, editWorker: withCpuSamples({ nodeBusy: 1 }) };

test.each([
  ["panic: nil map", 2, 1, "fail"],
  ["working", 139, 1, "fail"],
  ["Fatal: incompatible database", 1, 3, "fail"],
  ["Fatal: lost the election", 1, 1, "invalid"],
  ["panic: context deadline exceeded", 2, 1, "invalid"],
  ["working", 137, 3, "invalid"],
])("on a busy machine, %j and exit code %i, %i times, make the verdict %s", async (text, code, count, verdict) => {
  const times = Array.from({ length: count }, (_, index) => 3_000 + 2_000 * index);
  const { summary, completeRun } = await analyseCrashedRun(
    times.map((ms) => exitAt(ms + 500, code)),
    times.map((ms) => lineAt(ms, text)),
    busy,
  );
  expect(summary.verdict).toBe(verdict);
  expect(summary.damage?.[0]?.kind).toBe("crash");
  expect([...summary.reasons, ...summary.warnings].some(({ machine }) => machine)).toBe(verdict === "invalid");
  assert(completeRun);
  const finding = reportDamage(completeRun, { kind: "halt", text: "halt" }, measureFromMs, measureFromMs + 10_000);
  expect(Object.keys(finding)).toEqual([verdict === "fail" ? "violation" : "unknown"]);
});

test("a panic that the experiment allows does not fail a run on a busy machine", async () => {
  const objectives = [...(busy.objectives ?? []), { metric: "restarts", max: 1 }];
  const { summary } = await analyseCrashedRun([exitAt(3_500)], [lineAt(3_000, "panic: x")], { ...busy, objectives });
  expect(summary.verdict).toBe("invalid");
});

test("a late driver does not hide a panic", async () => {
  const { summary } = await analyseCrashedRun([exitAt(3_500)], [lineAt(3_000, "panic: x")], {
    latenessMs: () => 200,
  });
  expect(summary.warnings).toContainEqual(expect.objectContaining({ check: "driver-saturated", machine: true }));
  expect(summary.verdict).toBe("fail");
});
