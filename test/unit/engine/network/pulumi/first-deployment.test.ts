import { expect, test } from "vitest";
import {
  hasManualUpdate,
  hasNeverSucceeded,
  hasUnreadyMembers,
} from "../../../../../engine/network/pulumi/first-deployment.ts";

const update = (result: string, resourceChanges: Record<string, number>) => ({
  kind: "update",
  result,
  resourceChanges,
});
const refresh = { kind: "refresh", result: "succeeded", resourceChanges: { same: 9 } };
const failedFirst = update("failed", { create: 9 });
const failedAgain = update("failed", { same: 8, update: 1 });
const succeeded = update("succeeded", { create: 9 });

test.each([
  ["the first update failed", [failedFirst], true],
  ["the first two updates failed", [failedAgain, refresh, failedFirst], true],
  ["the first update after a destroy failed", [failedFirst, { ...refresh, kind: "destroy" }, succeeded], true],
  ["a later update failed", [failedAgain, succeeded], false],
  ["the second update succeeded", [update("succeeded", { same: 9 }), failedFirst], false],
  ["an update of an imported state failed", [failedAgain], false],
  ["there is no history", [], false],
])("hasNeverSucceeded classifies a stack correctly if %s", (_, history, expected) => {
  expect(hasNeverSucceeded(history)).toBe(expected);
});

test("hasUnreadyMembers is false if all members became ready, even if another resource failed", () => {
  const set = { urn: "set", type: "kubernetes:apps/v1:StatefulSet" };
  const job = { urn: "job", type: "kubernetes:batch/v1:Job", initErrors: ["failed"] };
  expect(hasUnreadyMembers({ resources: [set, job] })).toBe(false);
  expect(hasUnreadyMembers({ resources: [{ ...set, initErrors: ["not ready"] }] })).toBe(true);
  expect(hasUnreadyMembers({ resources: [job] })).toBe(true);
});

test("a network belongs to the user after plain pulumi up, until it is destroyed", () => {
  const entry = (kind: string, by: string) => ({ kind, result: "succeeded", environment: { "exec.kind": by } });
  const [manual, own, destroy] = [entry("update", "cli"), entry("update", "auto.inline"), entry("destroy", "cli")];
  const histories = [[entry("refresh", "cli"), manual, destroy, own], [destroy, manual], [own, destroy, manual], []];
  expect(histories.map(hasManualUpdate)).toEqual([true, false, false, false]);
});
