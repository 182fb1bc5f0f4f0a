import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { loadExperiment, parseExperiment } from "../../schema/load.ts";
import type { StudyRecord } from "../../schema/study/record.ts";
import { execute, orrery } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { enduranceSeed, isFullLength } from "../support/level.ts";
import { checkoutWithForgetfulStore } from "../support/stubs/forgetful-kv.ts";

/** Known faults of networks; nothing tells the search where to look. */
const known: readonly (readonly [what: string, example: string, finding: string])[] = [
  ["old values that the second API of etcd returns", "custom-stale-reads", "old-values"],
  ["writes that Redis loses", "custom-redis", "lost-writes"],
  ["writes of a service that copies them late", "custom-script", "lost-writes"],
  ["writes that a key-value store loses when its leader changes twice", "kv", "lost-writes"],
];
const hourMs = 3_600_000;

describe.skipIf(!cluster.available)("a search for faults", () => {
  let folder: string;
  let hasFailed = false;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-break-"));
  });
  afterAll(async () => {
    if (folder !== undefined && !hasFailed) await rm(folder, { recursive: true, force: true });
  });

  test("finds the data that a service loses within a minute, and writes the experiment that shows it", async () => {
    const file = join(folder, "break.yaml");
    const experiment = resolve("examples/custom-script.yaml");
    await writeFile(file, `schema: orrery/study/v1\nexperiment: ${experiment}\nbreak: {with: [kill], for: 1m}\n`);
    const values = [`name=break-${process.pid}`, "network.cpu=150m", `seed=${enduranceSeed}`];
    const found = join(folder, "found");
    const flags = ["--results", folder, "--found", found, "--destroy", "--json"];
    const args = ["study", file, ...flags, ...values.flatMap((value) => ["--set", value])];
    const outcome = await orrery(args, cluster.environment());
    expect(outcome.code, outcome.stderr).toBe(1);
    expect(outcome.stdout).toContain("different-data");
    const { faults, recover } = (await loadExperiment(join(found, "different-data.yaml"))).experiment;
    expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(["kill"]));
    expect(recover).toBe(15_000);
  });

  test.each(isFullLength ? known : [])(
    "finds %s within ten minutes, and hands back an experiment with two faults at most that shows them in 8 of 10 runs",
    { timeout: hourMs },
    async (what, example, finding) => {
      onTestFailed(() => {
        hasFailed = true;
        console.log(`studies and what they found are kept in ${folder}`);
      });
      const project = example === "kv" ? await checkoutWithForgetfulStore(join(folder, "checkout")) : resolve(".");
      const place = join(folder, example);
      await mkdir(place);
      const study = async (content: object): Promise<StudyRecord> => {
        const file = join(place, "study.yaml");
        await writeFile(file, JSON.stringify({ schema: "orrery/study/v1", ...content }));
        const flags = ["--json", "--destroy", "--found", place, "--results", place];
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
      const handedBack = join(place, `${finding}.yaml`);
      const { experiment } = parseExperiment(await readFile(handedBack, "utf8"), finding);
      expect(experiment.faults.length).toBeLessThanOrEqual(2);

      const seeds = Array.from({ length: 10 }, (_, index) => index + 1);
      const { runs } = await study({ experiment: handedBack, vary: { seed: seeds }, repeat: 1 });
      const verdicts = runs.map(({ verdict }) => verdict).filter((verdict) => verdict !== "invalid");
      console.log(`${what}: ${verdicts.join(", ")}`);
      expect(verdicts.filter((verdict) => verdict === "fail").length).toBeGreaterThanOrEqual(8);
    },
  );
});
