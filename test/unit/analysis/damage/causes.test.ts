import { expect, test } from "vitest";
import { rankOf } from "../../../../analysis/damage/causes.ts";

const endpoints = [0, 1, 2, 3, 10].map((ordinal) => ({ pod: `kv-${ordinal}`, ordinal }));
const symptom = { needsHealthyCluster: true } as const;

test.each([
  ["the chain forked", {}, "defect"],
  ["the upgrade failed", { ...symptom, isCause: true }, "defect"],
  ["no put succeeded at kv-10", symptom, "member"],
  ["3 writes are missing at members 1, 2", symptom, "member"],
  ["validator abc did not sign", { ...symptom, isOfMember: true }, "member"],
  ["kv-0 named no leader; also affected: kv-1 and kv-2", symptom, "network"],
  ["the chain stopped 3 times", symptom, "network"],
] as const)("%j has its rank", (text, traits, rank) => {
  expect(rankOf({ text, rule: { description: "", ...traits } }, endpoints)).toBe(rank);
});
