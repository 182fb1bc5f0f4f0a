import { expect, test } from "vitest";
import { engineLimit } from "../../../../cli/pulumi/process-limit.ts";

test.each([
  [2, 20, 3],
  [16, 8, 5],
  [64, 256, 12],
  [4, 0.5, 1],
])("%d cores and %d GiB allow %d engines", (cores, gibibytes, engines) => {
  expect(engineLimit(cores, gibibytes * 2 ** 30)).toBe(engines);
});
