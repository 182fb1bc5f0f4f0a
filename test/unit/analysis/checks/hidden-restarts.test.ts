import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { CheckFindings } from "../../../../analysis/checks/check.ts";
import { hiddenRestartsCheck } from "../../../../analysis/checks/logs.ts";
import type { CompleteRun } from "../../../../analysis/measured-run.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import type { PodRecord } from "../../../../schema/network/member-pods.ts";
import { experiments, withOverrides } from "../../../support/mistakes.ts";
import { analyseSimulatedRun, shortRun } from "../../../support/results/analysed-run.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";
import { startAtMs } from "../../../support/results/operation-results.ts";
import type { RunOptions } from "../../../support/results/results.ts";

const atMs = startAtMs + 2_000;

async function invalidatesRun(text: string, ends: PodRecord["ends"] = [], options: RunOptions = {}): Promise<boolean> {
  const members = { pods: [podRecord("kv-0", { ends }), podRecord("kv-1"), podRecord("kv-2")] };
  const analysis = await analyseSimulatedRun(
    { ...shortRun, ...options, editConductor: (conductor) => ({ ...conductor, members, logs: {} }) },
    (folder) =>
      writeFile(join(folder, "logs.jsonl"), `${JSON.stringify({ atMs, pod: "kv-0", container: "kv", text })}\n`),
  );
  return analysis.summary.reasons.some(({ check }) => check === "hidden-restarts");
}

test.each([
  ["Segmentation fault (core dumped)", true],
  ["/run.sh: line 3:     7 Killed                  node main.js", true],
  ["WARN exited: node (exit status 2; not expected)", true],
  ["Aborted transaction 7", false],
])(
  "checks whether the log line %j suggests that a process restarted inside its container (expected: %s)",
  async (text, expected) => expect(await invalidatesRun(text)).toBe(expected),
);

test.each([
  { metric: "restarts", max: 1 },
  { log: "^Killed", max: 1 },
])("a crash inside a container does not invalidate the run if the objective %j judges it", async (objective) => {
  expect(await invalidatesRun("Killed", [], { objectives: [objective] })).toBe(false);
});

test("a crash message in the log is no hidden restart if the container itself also exited", async () => {
  expect(await invalidatesRun("Killed", [{ container: "kv", atMs: atMs + 900, exitCode: 137, reason: "Error" }])).toBe(
    false,
  );
});

test.each([
  ["while true; do python3 main.py; echo ended with $?; done", true],
  ["while :\ndo\n  node main.js\n  sleep 1\ndone\n", true],
  ["until ./server; do echo again; sleep 1; done", true],
  ["exec /usr/bin/supervisord -n", true],
  ["until nc -z db 5432; do sleep 1; done; exec server", false],
  ["while ! nc -z db 5432; do sleep 1; done\nexec server", false],
  ["while true; do nc -z db 5432 && break; done; exec server", false],
  ["while true; do sleep 60; done", false],
  ["exec server", false],
])(
  "validation and the summary check whether the script %j restarts a program inside its container (expected: %s)",
  (script, warns) => {
    for (const fields of [{ "network.command": ["sh", "-c", script] }, { "network.files": { "/run.sh": script } }]) {
      const { experiment, warnings } = parseExperiment(stringify(withOverrides(experiments.custom, fields)), "x.yaml");
      expect(warnings.some(({ rule }) => rule.includes("restart a program"))).toBe(warns);
      const findings = new CheckFindings();
      hiddenRestartsCheck({ experiment, conductor: {}, crashReports: [] } as unknown as CompleteRun, findings);
      expect(findings.all).toHaveLength(warns ? 1 : 0);
    }
  },
);
