import { expect, test, vi } from "vitest";
import { exec } from "../../../../toolchain/exec.ts";

const runSequences = (...args: string[]) =>
  exec(
    process.execPath,
    ["--import", "./test/support/ownership/replace-modules.ts", "test/support/ownership/sequences.ts", ...args],
    { timeoutMs: 1_200_000 },
  );

vi.setConfig({ testTimeout: 1_200_000 });

test("in 1,000 sequences of commands and kills, a user's data survives and gc leaves no temporary network", {
  retry: 0,
}, async () => {
  const { code, stdout, stderr } = await runSequences("1000");
  expect(code, stderr).toBe(0);
  const { finished, killed, refused } = JSON.parse(stdout);
  expect(Math.min(finished, killed, refused)).toBeGreaterThan(200);
});

test("the sequences find a resumed study that trusts its record", async () => {
  expect((await runSequences("1000", "trust-record")).stderr).toMatch(/(sweep|card) deleted a user's data/);
});
