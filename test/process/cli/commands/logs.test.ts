import { join } from "node:path";
import { expect, test } from "vitest";
import { orrery } from "../../../support/cli.ts";
import { analyseCrashedRun, exitAt, lineAt } from "../../../support/results/crashed-run.ts";

test("prints events among the lines, but plain --json has only the raw lines", async () => {
  const lines = [lineAt(1_000, "\u001b[31mpanic: x"), lineAt(-9_000, "start", "kv-2")];
  const { folder } = (await analyseCrashedRun([exitAt(1_500)], lines)).data;
  const logs = async (...flags: string[]) =>
    (await orrery(["logs", "kv", "-o", join(folder, "../.."), ...flags], {})).stdout;
  expect(JSON.parse(await logs("--json"))).toEqual(lines.toReversed());
  const text = await logs("--from", "-5s");
  expect(text).toMatch(/1\.000 s +kv-1 +panic: x\n +1\.500 s +\[exit\] +kv-1: /);
  expect(text).not.toContain("-9.000 s");
});
