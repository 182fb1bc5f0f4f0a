import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { waitForNames } from "../../../../workloads/setup/wait-for-dns.ts";
import { execute } from "../../../support/cli.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

describe("member startup", () => {
  test("looks up pod names only after the Service lists all pods", async () => {
    const addressCounts = [0, 1, 2, 1, 0, 1];
    const lookups: string[] = [];
    await waitForNames({ "member.ns": 2 }, async (name) => addressCounts[lookups.push(name) - 1] ?? 1);
    const service = "member.ns";
    const first = "member-0.member.ns";
    const second = "member-1.member.ns";
    expect(lookups).toEqual([service, service, service, first, second, second]);
  });

  test("does not wait for a missing pod after the network has started", async () => {
    const startedFile = join(await temporaryFolder(), "started");
    await writeFile(startedFile, "");
    const step = { services: { localhost: 100 }, startedFile };
    const { code, stderr } = await execute(process.execPath, [
      "workloads/setup/main.ts",
      "start",
      JSON.stringify(step),
    ]);
    expect(code, stderr).toBe(0);
  });
});
