import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { conductorResultSchema } from "../../schema/results/run-files.ts";
import { removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { runExperiment } from "../support/run-experiment.ts";

const name = `corrupt-${process.pid}`;
/** Each member serves one file, and logs its content at every start. */
const experiment = `schema: orrery/v1
name: ${name}
network:
  system: custom
  image: {files: {/start.sh: ./start.sh}}
  command: [sh, /start.sh]
  cpu: 50m
  ports: {http: 8080}
  volume: {path: /data}
  operations: {get: {get: /letters.db}}
workload: {operations: {get: 1}, arrival: {rate: 5/s}, phases: {warmup: 1s, measure: 20s}}
faults:
  - {at: 1s, kind: corrupt, damage: truncate, fromEnd: 2B, target: {ordinals: [0]}}
  - {at: 1s, for: 3s, kind: corrupt, damage: flip, file: "*.db", fromEnd: 4B, target: {ordinals: [1]}}
  - {at: 1s, kind: corrupt, damage: flip, file: "*.wal", target: {ordinals: [2]}}
objectives:
  - {log: "^found abcd$", min: 1}
  - {log: "^found abbdef$", min: 1}
`;
const start = `cd /data
[ -e letters.db ] || printf abcdef > letters.db
echo "found $(cat letters.db)"
exec httpd -f -p 8080
`;

test.skipIf(!cluster.available)(
  "members restart with the corrupted files, and a fault that matches no file makes the run invalid",
  async () => {
    const env = cluster.environment();
    const folder = await mkdtemp(join(tmpdir(), "orrery-corrupt-"));
    const file = join(folder, "experiment.yaml");
    await writeFile(file, experiment);
    await writeFile(join(folder, "start.sh"), start);
    onTestFinished(async () => {
      await removeStack(file, env);
      await rm(folder, { recursive: true, force: true });
    });
    const { summary } = await runExperiment([file, "--results", folder], env, () => removeStack(file, env));
    const conductor = await readFile(join(folder, name, summary.run, "conductor.json"), "utf8");
    const path = "/data/letters.db";
    expect(conductorResultSchema.parse(JSON.parse(conductor)).faults).toMatchObject([
      { applied: true, members: [{ damaged: { path, offset: 4, before: 6, after: 4 } }] },
      { applied: true, members: [{ damaged: { path, offset: 2, before: 99, after: 98 } }] },
      { applied: false, reason: "member-2 has no file with data that matches *.wal" },
    ]);
    expect(summary.objectives.filter(({ implied }) => !implied).map(({ met }) => met)).toEqual([true, true]);
    expect(summary.verdict).toBe("invalid");
  },
);
