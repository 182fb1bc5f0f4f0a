import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { reportCardRows } from "../../analysis/study/report-card.ts";
import { orrery } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { temporaryFolder } from "../support/toolchain.ts";

const timeout = 1_200_000;
const nats = ["examples/known-bugs/nats-7564.yaml", "--set", `name=card-${process.pid}`];

async function check(...args: readonly string[]) {
  const results = await temporaryFolder();
  const { code, stdout, stderr } = await orrery(
    ["check", ...args, "--results", results, "--json"],
    cluster.environment(),
  );
  expect(stdout, stderr).not.toBe("");
  const record = JSON.parse(stdout);
  const rows = reportCardRows(record).filter(({ state }) => state !== "skipped");
  const junit = await readFile(join(dirname(record.page), "junit.xml"), "utf8");
  return { code, junit, states: Object.fromEntries(rows.map(({ name, state }) => [name, state])) };
}

describe.skipIf(!cluster.available)("orrery check", () => {
  test("fails NATS for a power failure, but not for a crash, because it syncs late", { timeout }, async () => {
    const { code, junit, states } = await check(...nats, "--only", "restart-all,power-failure");
    expect(states).toEqual({ "no-fault": "pass", "restart-all": "pass", "power-failure": "fail" });
    expect(junit).toContain('failures="1"');
    expect(code).toBe(1);
  });

  // The same name shows that the previous command has destroyed its network.
  test("passes the power failure if NATS syncs every message", { timeout }, async () => {
    const { code, states } = await check(
      ...nats,
      "--only",
      "power-failure",
      "--set",
      "network.env.SYNC_INTERVAL=always",
    );
    expect(states).toEqual({ "no-fault": "pass", "power-failure": "pass" });
    expect(code).toBe(0);
  });
});
