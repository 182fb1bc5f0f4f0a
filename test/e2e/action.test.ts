import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CoreV1Api } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { readSummary } from "../../analysis/stored-summary.ts";
import { runAction } from "../support/action.ts";
import { removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { commitBase, git } from "../support/repository.ts";
import { expectVerdict } from "../support/verdict.ts";

const name = `e2e-action-${process.pid}`;

/**
 * For each verdict, an objective that produces it. The p999 objective makes the run invalid, because that percentile
 * needs 10,000 operations and the run sends far fewer.
 */
const objectives = {
  pass: { metric: "success_ratio", min: 0.9 },
  fail: { metric: "success_ratio", max: 0.5 },
  invalid: { metric: "put.latency.p999", max: "10s" },
};

describe.skipIf(!cluster.available)("the shell steps of the GitHub Action, on the embedded cluster", () => {
  let folder: string;
  let workspace: string;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-e2e-"));
    workspace = join(folder, "workspace");
    await mkdir(workspace);
    for (const [verdict, objective] of Object.entries(objectives)) {
      const experiment = {
        schema: "orrery/v1",
        name,
        network: { system: "kv", replicas: 2, storage: "64Mi" },
        workload: {
          operations: { put: 1 },
          arrival: { users: 1 },
          phases: { warmup: "2s", measure: "2s", cooldown: "1s" },
          workers: 1,
        },
        objectives: [objective],
      };
      await writeFile(join(workspace, `${verdict}.yaml`), JSON.stringify(experiment));
    }
    commitBase(workspace);
    git(workspace, "remote", "add", "origin", workspace);
  });

  afterAll(async () => {
    await removeStack(name, cluster.environment());
    await rm(folder, { recursive: true, force: true });
  });

  test.for([
    ["pass", 0],
    ["fail", 1],
    ["invalid", 2],
  ] as const)(
    "verdict %s: exits with code %i and writes the summary, the JUnit file and the outputs",
    async ([verdict, exitCode]) => {
      const env = { ...cluster.environment(), GITHUB_BASE_REF: "main" };
      const { code, log, outputs, summary } = await runAction(
        workspace,
        { files: `${verdict}.yaml`, target: "local" },
        env,
      );
      expect(outputs.verdict, log).not.toBe("error");

      const runsFolder = join(outputs.results ?? "", name);
      const ids = (await readdir(runsFolder)).filter((entry) => /^[\d-]+$/.test(entry)).sort();
      const runs = await Promise.all(ids.map((id) => readSummary(join(runsFolder, id))));
      const last = runs.at(-1);
      if (last === undefined) throw new Error(`no run was recorded: ${log}`);
      expectVerdict({ summary: last, discarded: runs.at(-2) ?? null }, verdict);
      const isRepeated = runs[0]?.verdict === "invalid";
      expect(runs).toHaveLength(isRepeated ? 2 : 1);

      expect(code, log).toBe(exitCode);
      expect(outputs).toMatchObject({ verdict, repeated: isRepeated ? "1" : "0" });
      expect(summary).toContain(`Orrery: ${verdict}`);
      expect(summary.includes(`${ids[0]} was invalid and was repeated`)).toBe(isRepeated);
      const junit = await readFile(outputs.junit ?? "", "utf8");
      expect(junit).toContain(`<testsuite name="${name} validity"`);
      expect(junit.includes("<failure")).toBe(verdict !== "pass");
      expect(log.match(/^stack \S+ is destroyed$/gm)).toHaveLength(runs.length);
      const { items } = await cluster.config().makeApiClient(CoreV1Api).listNamespace();
      expect(items.map(({ metadata }) => metadata?.name)).not.toContain(`orrery-${name}`);
    },
  );
});
