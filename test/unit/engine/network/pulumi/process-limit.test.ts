import { totalmem } from "node:os";
import { expect, onTestFinished, test, vi } from "vitest";
import { engineLimit } from "../../../../../engine/network/pulumi/process-limit.ts";

test.each([
  [2, 20, 3],
  [16, 8, 5],
  [64, 256, 12],
  [4, 0.5, 1],
])("%d cores and %d GiB allow %d engines", (cores, gibibytes, engines) => {
  expect(engineLimit(cores, gibibytes * 2 ** 30)).toBe(engines);
});

test("on macOS, few unused pages do not limit the engines to one", () => {
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(process, "availableMemory").mockReturnValue(2 ** 27);
  const platform = vi.spyOn(process, "platform", "get").mockReturnValue("linux");
  expect(engineLimit(8)).toBe(1);
  platform.mockReturnValue("darwin");
  expect(engineLimit(8)).toBe(engineLimit(8, totalmem() / 2));
});
