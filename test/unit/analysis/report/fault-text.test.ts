import { expect, test } from "vitest";
import { faultText } from "../../../../analysis/report/fault-text.ts";

test.each([
  ["clock 5 min behind", { kind: "clock", clock: { offsetMs: -300_000, drift: 0 } }],
  ["clock 500 ms ahead, 1 % too slow", { kind: "clock", clock: { offsetMs: 500, drift: -0.01 } }],
  ["disk, syncs fail", { kind: "disk", disk: { sync: "fails" } }],
  ["disk, syncs take 100 ms longer, writes find no space", { kind: "disk", disk: { sync: 100, writes: "full" } }],
  ["disk, hangs", { kind: "disk", disk: { hangs: true } }],
] as const)("faultText describes a fault as: %s", (text, fault) => {
  expect(faultText(fault)).toBe(text);
});
