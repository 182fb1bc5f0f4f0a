/** A report card as the gate of a release. */

import { existsSync, globSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { allFinished } from "../../analysis/all-finished.ts";
import { coreApi } from "../../targets/kube-client.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { linkedProject, openPulumiStack } from "../support/pulumi-project.ts";

const program = `
  const card = new orrery.ReportCard("candidate", {
    file: ${JSON.stringify(resolve("test/e2e/relayed-chain.yaml"))},
    image: { packages: ["python3"], files: { "/node.py": process.cwd() + "/node.py" } },
    only: ["restart-all"],
    parallel: 1,
  });
  new pulumi.ComponentResource("team:index:Release", "release", {}, { dependsOn: card });
  export const { verdict, scenarios, report, testedImages } = card;`;

/** Opens a stack whose build keeps its database in the given place. */
async function openCandidate(name: string, database: string) {
  const folder = await linkedProject(program);
  const source = await readFile("test/support/chains/aging-chain.py", "utf8");
  await writeFile(join(folder, "node.py"), source.replace("/data/chain.db", database));
  const stack = await openPulumiStack(folder, name, cluster.environment());
  return {
    ...stack,
    files: (pattern: string) => globSync(pattern, { cwd: folder }),
    isReleased: async () => (await stack.pulumi("stack", "export")).includes("team:index:Release::release"),
  };
}

const runs = "results/*/*/summary.json";

async function expectHeldBack(): Promise<void> {
  const { attemptUp, outputs, files, isReleased } = await openCandidate("forgetful", ":memory:");
  const failure = {
    code: expect.toSatisfy((code) => code !== 0),
    text: expect.stringMatching(/report card candidate: FAIL.*Failed: restart-all/),
  };
  expect(await attemptUp()).toMatchObject(failure);
  const before = files(runs);
  expect(await attemptUp()).toMatchObject(failure);
  expect(files(runs)).toEqual(before);
  const { testedImages, ...others } = await outputs();
  expect(others).toMatchObject({ verdict: "fail", scenarios: { "no-fault": "pass", "restart-all": "fail" } });
  expect(testedImages).toBeUndefined();
  expect(await isReleased()).toBe(false);
}

async function expectReleased(): Promise<void> {
  const { up, pulumi, outputs, files, isReleased } = await openCandidate("sound", "/data/chain.db");
  expect(await up()).toMatch(/PASS[:,] /);
  const passed = await outputs();
  expect(passed).toMatchObject({
    scenarios: { "no-fault": "pass", "restart-all": "pass", "restart-one": "skipped" },
    testedImages: { network: expect.any(String) },
  });
  expect(existsSync(passed.report)).toBe(true);
  expect(await isReleased()).toBe(true);

  const before = files(runs);
  expect(before.length).toBeGreaterThanOrEqual(2);
  await pulumi("up", "--yes", "--skip-preview", "--expect-no-changes");
  expect(files(runs)).toEqual(before);
  expect(files("{,stacks/}Pulumi.*.yaml").filter((file) => file.includes("card"))).toEqual([]);
}

describe.skipIf(!cluster.available)("a report card in a Pulumi program", () => {
  test("is announced by a preview, which runs nothing", async () => {
    const { pulumi, files } = await openCandidate("previewed", "/data/chain.db");
    expect(await pulumi("preview")).toMatch(/ReportCard.*a preview sends no load/s);
    expect(files("results")).toEqual([]);
  });

  describeExtended("as a gate", () => {
    // The two stacks run at once, which halves the time and shows that their networks do not clash.
    test("holds back a build that loses its data in a restart, releases a sound one, and repeats neither", async () => {
      await allFinished([expectHeldBack(), expectReleased()]);
      const { items } = await coreApi(cluster.config()).listNamespace();
      expect(items.filter(({ metadata }) => metadata?.name?.includes("candidate-card"))).toEqual([]);
    });
  });
});
