import { expect, onTestFinished, test, vi } from "vitest";
import { defaultTarget, targetName } from "../../../../../engine/run/prepare/target.ts";

test.each([
  ["linux", 0, "local"],
  ["linux", 1000, "kind"],
  ["darwin", 501, "kind"],
  ["darwin", 0, "kind"],
] as const)("on %s, user ID %i deploys to %s unless a target or context is specified", (platform, user, expected) => {
  vi.spyOn(process, "platform", "get").mockReturnValue(platform);
  vi.spyOn(process, "getuid").mockReturnValue(user);
  onTestFinished(() => void vi.restoreAllMocks());
  expect(targetName({})).toBe(expected);
  expect(defaultTarget().reason).toContain(expected === "local" ? "embedded cluster" : "kind on your Docker");
  expect(targetName({ context: "office" })).toBe("context");
  expect(targetName({ target: "minikube", context: "office" })).toBe("minikube");
});
