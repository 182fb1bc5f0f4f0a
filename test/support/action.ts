import { mkdtemp, readFile, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { parse } from "yaml";
import { z } from "zod";
import { execute } from "./cli.ts";

const stringMap = z.record(z.string(), z.string());

const actionSchema = z.object({
  inputs: z.record(z.string(), z.object({ default: z.string().optional() })),
  outputs: z.record(z.string(), z.object({ value: z.string() })),
  runs: z.object({
    steps: z.array(
      z.looseObject({
        id: z.string().optional(),
        if: z.string().optional(),
        run: z.string().optional(),
        env: stringMap.optional(),
        "working-directory": z.string().optional(),
      }),
    ),
  }),
});

/** The GitHub Action of this repository. */
export const action = actionSchema.parse(parse(await readFile("action.yml", "utf8")));

/**
 * Runs the action's unconditional shell steps as a GitHub runner does. It skips caching, uploads and cluster deletion.
 *
 * @param workspace The checked-out repository; temporary files are written to its parent folder
 */
export async function runAction(workspace: string, inputs: Record<string, string>, env: NodeJS.ProcessEnv = {}) {
  const context = new Map([["github.base_ref", env.GITHUB_BASE_REF ?? ""]]);
  const expand = (text: string): string =>
    text.replaceAll(/\$\{\{ (\S+)(?: \|\| '(\w+)')? \}\}/g, (_, name, fallback = "") => context.get(name) || fallback);
  const expandAll = (entries: [string, string][]) => Object.fromEntries(entries.map(([k, v]) => [k, expand(v)]));
  for (const [name, input] of Object.entries(action.inputs)) {
    context.set(`inputs.${name}`, inputs[name] ?? expand(input.default ?? ""));
  }
  const temporary = await mkdtemp(join(dirname(workspace), "runner-"));
  const summaryFile = join(temporary, "summary");
  await writeFile(summaryFile, "");
  let code = 0;
  let log = "";
  for (const step of action.runs.steps) {
    if (step.run === undefined || step.if !== undefined || code !== 0) continue;
    const outputFile = join(temporary, `${step.id}-outputs`);
    await writeFile(outputFile, "");
    const outcome = await execute("bash", ["--noprofile", "--norc", "-eo", "pipefail", "-c", expand(step.run)], {
      cwd: resolve(workspace, expand(step["working-directory"] ?? ".")),
      env: {
        ...env,
        CI: "true",
        GITHUB_ACTION_PATH: resolve("."),
        GITHUB_JOB: "test",
        GITHUB_OUTPUT: outputFile,
        GITHUB_STEP_SUMMARY: summaryFile,
        RUNNER_TEMP: temporary,
        ...expandAll(Object.entries(step.env ?? {})),
      },
    });
    code = outcome.code;
    log += outcome.stdout + outcome.stderr;
    for (const [, name, value = ""] of (await readFile(outputFile, "utf8")).matchAll(/^([\w-]+)=(.*)$/gm)) {
      context.set(`steps.${step.id}.outputs.${name}`, value);
    }
  }
  const outputs = expandAll(Object.entries(action.outputs).map(([name, { value }]) => [name, value]));
  return { code, log, outputs, summary: await readFile(summaryFile, "utf8") };
}
