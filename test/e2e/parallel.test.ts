import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { namespaceOf } from "../../components/names.ts";
import type { StudyRecord } from "../../schema/study/record.ts";
import { coreApi } from "../../targets/kube-client.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { runUntil } from "../support/run-until.ts";
import { temporaryFolder } from "../support/toolchain.ts";

const timeout = 1_200_000;
const name = `slots-${process.pid}`;
const cli = (...args: string[]) => orrery(args, cluster.environment());

/** Writes a network of which three fit on two cores. */
async function lightNetwork() {
  onTestFinished(() => removeStack(name, cluster.environment()), timeout);
  const folder = await temporaryFolder();
  const file = join(folder, "light.yaml");
  const experiment = {
    schema: "orrery/v1",
    name,
    network: { system: "kv", replicas: 3, storage: "64Mi", cpu: "100m", memory: "128Mi", electionTimeout: "1s" },
    workload: { operations: { put: 1, get: 1 }, arrival: { rate: "20/s" }, phases: { warmup: "3s", measure: "10s" } },
    objectives: [{ metric: "lost_writes", max: 0 }],
  };
  await writeFile(file, JSON.stringify(experiment));
  const results = join(folder, "results");
  return { results, args: [file, "--results", results, "--json"] };
}

async function leftovers(): Promise<string[]> {
  const { items } = await coreApi(cluster.config()).listNamespace();
  const namespaces = items
    .map(({ metadata }) => metadata?.name ?? "")
    .filter((one) => one.startsWith(namespaceOf(name)));
  return [...namespaces, ...(await readdir("stacks")).filter((file) => file.includes(`${name}-slot-`))];
}

describe.skipIf(!cluster.available)("several slots", { timeout }, () => {
  test("the same command finishes a card after SIGKILL, and leaves nothing behind", async () => {
    const { args, results } = await lightNetwork();
    const check = ["check", ...args, "--only", "restart-one,wipe,restart-all,power-failure", "--parallel", "3"];
    const kill = await runUntil(check, /slot [23] +(restart|wipe)\S* +(warm-up|measure)/);
    await kill();

    const { code, stdout, stderr } = await cli(...check);
    expect(code, stderr).toBe(0);
    const { runs }: StudyRecord = JSON.parse(stdout);
    expect(
      runs.some(({ slot, tookMs }) => slot !== undefined && tookMs === null),
      stderr,
    ).toBe(true);
    const rows = runs.filter(({ settings, verdict }) => settings.scenario !== "no-fault" && verdict === "pass");
    expect(rows.map(({ record }) => record.experiment)).toEqual(Array(4).fill(name));
    expect(rows.flatMap(({ blindSpots }) => blindSpots).join()).not.toContain("older data");
    expect([await leftovers(), await readdir(results)]).toEqual([[], [name]]);
  });

  test("gc removes the networks of a killed command, but not those of a running one", async () => {
    const { args } = await lightNetwork();
    const job = ["ci", "run", ...args, "--runs", "9", "--parallel", "2"];
    const gc = async () => JSON.parse((await cli("gc", "--yes", "--json")).stdout).deleted.sort();
    const kill = await runUntil(job, /slot 2 /);
    expect(await gc()).toEqual([]);
    expect((await cli(...job)).stderr).toContain(`the stack ${name}-local is in use by process`);
    await kill();
    expect(await gc()).toEqual([name, `${name}-slot-2`]);
    expect(await leftovers()).toEqual([]);
  });
});
