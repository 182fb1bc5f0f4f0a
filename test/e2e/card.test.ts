import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { Summary } from "../../schema/results/summary.ts";
import type { StudyRecord } from "../../schema/study/record.ts";
import { cluster } from "../support/cluster.ts";
import { recordedPath, releasesToOpen } from "../support/releases.ts";
import { succeed, testNetwork } from "../support/saved-runs.ts";

const savedBy = (release: string): string => recordedPath(release, "stacks/released-kv/network.orrery");
const saving = releasesToOpen.filter((release) => existsSync(savedBy(release)));

describe.skipIf(!cluster.available).each(saving)("a network that release %s saved", (release) => {
  test("passes a report card in two slots, and every run finds the saved data", async () => {
    const { args, folder, name } = await testNetwork(
      recordedPath(release, "stacks/released-kv/released-kv.json"),
      `network.from=${savedBy(release)}`,
      "network.electionTimeout=1s",
      "workload.arrival.rate=20/s",
    );
    const options = ["--only", "restart-one,restart-all", "--parallel", "2", "--results", folder, "--json"];
    const { runs }: StudyRecord = JSON.parse(await succeed("check", ...args(), ...options));
    const passed = runs.filter(({ verdict }) => verdict === "pass");
    expect(new Set(passed.map(({ settings }) => settings.scenario))).toEqual(
      new Set(["no-fault", "restart-one", "restart-all"]),
    );
    expect(new Set(runs.map(({ slot }) => slot ?? 1))).toEqual(new Set([1, 2]));
    const savedData = globSync(join(folder, name, "**/summary.json"))
      .map((file): Summary => JSON.parse(readFileSync(file, "utf8")))
      .filter(({ verdict }) => verdict === "pass")
      .map(({ properties }) => properties?.find((property) => property.name === "saved-data")?.state);
    expect(savedData).toEqual(passed.map(() => "held"));
  });
});
