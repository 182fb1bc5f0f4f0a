import { describe, expect, test } from "vitest";
import { judgeObjectives } from "../../../analysis/objectives.ts";
import type { Objective } from "../../../schema/objectives/objectives.ts";

describe("judgeObjectives", () => {
  const cases: [string, Objective, number | undefined, boolean, string | undefined][] = [
    [
      "accepts a value equal to the minimum",
      { metric: "success_ratio", kind: "ratio", min: 0.999 },
      0.999,
      true,
      undefined,
    ],
    [
      "rejects a value below the minimum",
      { metric: "success_ratio", kind: "ratio", min: 0.999 },
      0.99899,
      false,
      "99.899 % is less than 99.9 %",
    ],
    [
      "accepts a value equal to the maximum",
      { metric: "get.latency.p99", kind: "duration", max: 50 },
      50,
      true,
      undefined,
    ],
    [
      "rejects a value above the maximum",
      { metric: "get.latency.p99", kind: "duration", max: 50 },
      1_234,
      false,
      "1.23 s is more than 50 ms",
    ],
    [
      "accepts a value between the minimum and the maximum",
      { metric: "get.rate", kind: "rate", min: 100, max: 200 },
      150,
      true,
      undefined,
    ],
    [
      "rejects a value above both bounds",
      { metric: "get.rate", kind: "rate", min: 100, max: 200 },
      201,
      false,
      "201/s is more than 200/s",
    ],
    [
      "rejects one lost write if the maximum is 0",
      { metric: "lost_writes", kind: "count", max: 0 },
      1,
      false,
      "1 is more than 0",
    ],
    [
      "rejects a missing value",
      { metric: "get.latency.p99", kind: "duration", max: 50 },
      undefined,
      false,
      "the results are incomplete",
    ],
    [
      "rejects NaN",
      { metric: "get.latency.p99", kind: "duration", max: 50 },
      Number.NaN,
      false,
      "the value is not a number",
    ],
  ];
  test.each(cases)("%s", (_, objective, value, met, expectedReason) => {
    const metrics = value === undefined ? {} : { [objective.metric]: value };
    const [judged] = judgeObjectives([objective], metrics, null);
    expect(judged?.met).toBe(met);
    expect(judged?.reason).toBe(expectedReason);
    expect(judged?.value).toBe(value ?? null);
  });
});
