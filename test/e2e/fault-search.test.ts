import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { loadExperiment, parseExperiment } from "../../schema/load.ts";
import type { StudyRecord } from "../../schema/study/record.ts";
import { execute, orrery } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { isFullLength, testSeed } from "../support/level.ts";
import { checkoutWithWriteLossBug } from "../support/stubs/write-loss-kv.ts";

/** Known bugs in example networks. The search gets no hint about them. */
const knownBugs: readonly (readonly [what: string, example: string, finding: string])[] = [
  ["stale reads from etcd's v2 API", "custom-stale-reads", "old-values"],
  ["lost writes in Redis", "custom-redis", "lost-writes"],
  ["lost writes in a service that replicates too late", "custom-script", "lost-writes"],
  ["lost writes in a key-value store whose leader changes twice", "kv", "lost-writes"],
];
const hourMs = 3_600_000;

describe.skipIf(!cluster.available)("fault search", () => {
  let folder: string;
  let hasFailed = false;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-break-"));
  });
  afterAll(async () => {
    if (folder !== undefined && !hasFailed) await rm(folder, { recursive: true, force: true });
  });

  test("finds a data loss bug in a service within a minute, and writes an experiment file that reproduces the bug", async () => {
    const file = join(folder, "break.yaml");
    const experiment = resolve("examples/custom-script.yaml");
    await writeFile(file, `schema: orrery/study/v1\nexperiment: ${experiment}\nbreak: {with: [kill], for: 1m}\n`);
    const values = [`name=break-${process.pid}`, "network.cpu=150m", `seed=${testSeed}`];
    const foundFolder = join(folder, "found");
    const flags = ["--results", folder, "--found", foundFolder, "--destroy", "--json"];
    const args = ["study", file, ...flags, ...values.flatMap((value) => ["--set", value])];
    const outcome = await orrery(args, cluster.environment());
    expect(outcome.code, outcome.stderr).toBe(1);
    expect(outcome.stdout).toContain("different-data");
    const { faults, recover } = (await loadExperiment(join(foundFolder, "different-data.yaml"))).experiment;
    expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(["kill"]));
    expect(recover).toBe(15_000);
  });

  test.each(isFullLength ? knownBugs : [])(
    "finds %s within ten minutes, and writes an experiment with at most two faults that reproduces it in 8 of 10 runs",
    { timeout: hourMs },
    async (description, example, finding) => {
      onTestFailed(() => {
        hasFailed = true;
        console.log(`studies and what they found are kept in ${folder}`);
      });
      const project = example === "kv" ? await checkoutWithWriteLossBug(join(folder, "checkout")) : resolve(".");
      const exampleFolder = join(folder, example);
      await mkdir(exampleFolder);
      const study = async (content: object): Promise<StudyRecord> => {
        const file = join(exampleFolder, "study.yaml");
        await writeFile(file, JSON.stringify({ schema: "orrery/study/v1", ...content }));
        const flags = ["--json", "--destroy", "--found", exampleFolder, "--results", exampleFolder];
        const args = [join(project, "cli/orrery.js"), "study", file, ...flags];
        const { code, stdout, stderr } = await execute(process.execPath, args, { env: cluster.environment() });
        expect(code, stderr).toBe(1);
        return JSON.parse(stdout);
      };
      const { found = [] } = await study({
        experiment: resolve(`examples/${example}.yaml`),
        set: { "network.cpu": "100m" },
        break: { with: ["kill", "pause", "partition", "delay"], for: "10m" },
      });
      expect(found.map(({ what }) => what)).toContain(finding);
      const reproducerFile = join(exampleFolder, `${finding}.yaml`);
      const { experiment } = parseExperiment(await readFile(reproducerFile, "utf8"), finding);
      expect(experiment.faults.length).toBeLessThanOrEqual(2);

      const seeds = Array.from({ length: 10 }, (_, index) => index + 1);
      const { runs } = await study({ experiment: reproducerFile, vary: { seed: seeds }, repeat: 1 });
      const verdicts = runs.map(({ verdict }) => verdict).filter((verdict) => verdict !== "invalid");
      console.log(`${description}: ${verdicts.join(", ")}`);
      expect(verdicts.filter((verdict) => verdict === "fail").length).toBeGreaterThanOrEqual(8);
    },
  );
});
