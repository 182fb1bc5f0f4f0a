/** Runs, saves and restores networks on the test cluster. */
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { orrery, removeStack } from "./cli.ts";
import { cluster } from "./cluster.ts";
import { type Run, runExperiment } from "./run-experiment.ts";
import { temporaryFolder } from "./toolchain.ts";
import { expectVerdict } from "./verdict.ts";

let networks = 0;

/** Runs a command that must succeed, and returns its standard output. */
export async function succeed(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await orrery(args, cluster.environment());
  expect(code, stderr).toBe(0);
  return stdout;
}

/** Gives an experiment a name of its own, and destroys its network after the test. */
export async function testNetwork(experiment: string, ...common: string[]) {
  networks += 1;
  const name = `saved-${process.pid}-${networks}`;
  const folder = await temporaryFolder();
  const file = join(folder, "saved.orrery");
  const destroy = () => removeStack(name, cluster.environment());
  onTestFinished(destroy, 600_000);
  const args = (...settings: string[]) => [
    experiment,
    ...[`name=${name}`, ...common, ...settings].flatMap((one) => ["--set", one]),
  ];
  const run = (...settings: string[]) =>
    runExperiment([...args(...settings), "--results", folder, "--fresh"], cluster.environment());
  const saveAndDestroy = async (): Promise<string> => {
    await succeed("save", name, file);
    await destroy();
    return file;
  };
  return {
    name,
    folder,
    file,
    args,
    run,
    saveAndDestroy,
    shell: (script: string) => succeed("exec", "-e", name, "member-0", "--", "sh", "-c", script),
    async runAndSave(...settings: string[]): Promise<string> {
      expectVerdict(await run(...settings), "pass");
      return await saveAndDestroy();
    },
  };
}

export function expectSavedData(outcome: Run, state: "held" | "violated", text: RegExp): void {
  expectVerdict(outcome, state === "held" ? "pass" : "fail");
  expect(outcome.summary.properties?.find(({ name }) => name === "saved-data")).toMatchObject({
    state,
    text: expect.stringMatching(text),
  });
}
