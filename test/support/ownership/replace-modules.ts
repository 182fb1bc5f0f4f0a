/**
 * Connects the engine to a simulated cluster. Locks on disk, Pulumi, the Kubernetes client, image builds and the load are
 * replaced. Everything that decides about a network's owner, stack settings or study record is the real code.
 */

import { mkdtempSync, writeFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { PulumiOptions } from "../../../engine/network/pulumi/pulumi-command.ts";
import type { RunOutcome } from "../../../engine/run/judge/judge.ts";
import type { RunContext, RunRequest } from "../../../engine/run/request.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import type { LockOptions } from "../../../toolchain/lock.ts";
import { connection, currentProcess, effect, SimulatedCluster } from "./simulated-cluster.ts";

export const project = mkdtempSync(join(tmpdir(), "orrery-ownership-"));
export const cluster = new SimulatedCluster(project);
/** The outcome of a simulated run, by its verdict. */
export const outcomes = new Map<string | undefined, RunOutcome>();
process.env.ORRERY_HOME = join(project, "home");

const nothing = async () => undefined;
const pulumi = { env: {}, pluginText: "simulated" };
const config = { target: "local" };
const prepare = async () => ({ connection, pulumi, config, versions: {}, networkPolicyEnforced: true });
const plan = async (_target: unknown, _cluster: unknown, { experiment }: LoadedExperiment) => ({
  plan: { experiment, images: [] },
  data: { outcome: "kept", changes: [] },
});

async function judge({ run }: RunContext) {
  await effect();
  const outcome = outcomes.get(currentProcess.getStore()?.verdict);
  return { ...outcome, summary: { ...outcome?.summary, run } };
}

class SimulatedHost {
  readonly rootSecret = nothing;
}

class SimulatedRun {
  readonly execute: () => Promise<void>;
  readonly close = nothing;

  constructor({ stack, loaded, signals }: RunRequest) {
    this.execute = async () => {
      if (!(await stack.isSettled(connection))) await stack.up(connection, loaded, signals);
      await effect();
      await currentProcess.getStore()?.duringLoad?.();
    };
  }
}

export const replacements: Record<string, object> = {
  "analysis/study/reports": { writeStudyReports: nothing },
  "analysis/write-atomically": {
    writeAtomically: (file: string, content: string) => effect().then(() => writeFileSync(file, content)),
  },
  "toolchain/lock": {
    async takeLock(path: string, { refuse }: LockOptions) {
      await effect();
      if ((cluster.locks.get(path)?.effectsLeft ?? -1) >= 0) throw refuse?.("another command");
      cluster.locks.set(path, currentProcess.getStore());
      return () => effect().then(() => cluster.locks.delete(path));
    },
  },
  "targets/images": { requireImages: nothing },
  "targets/registry": { runningCluster: async () => connection },
  "targets/kube-client": {
    kubeConfigOf: () => ({ makeApiClient: () => cluster.api, getCurrentCluster: () => ({}) }),
  },
  "engine/network/pulumi/project": { projectFolder: project, requireWritableProject: nothing },
  "engine/network/pulumi/process-limit": { limitEngines: (run: () => unknown) => run() },
  "engine/network/pulumi/deletion-watch": { watchDeletion: async () => [] },
  "engine/network/pulumi/pulumi-command": {
    runPulumi: (_: unknown, args: string[], options?: PulumiOptions) => cluster.pulumi(args, options?.input),
  },
  "engine/network/pulumi/inline-program": {
    withInlineProgram: (_: unknown, start: (args: string[]) => unknown) => start(["auto.inline"]),
  },
  "engine/run/prepare/target": {
    chooseTarget: async () => ({ name: "local", module: { find: async () => connection }, settings: {}, config }),
    preparePulumi: async () => pulumi,
    prepareRunningCluster: prepare,
    startClusterAndBuildImages: prepare,
  },
  "engine/run/plan/plan": { planFor: nothing, planOnCluster: plan },
  "engine/run/check/cluster-checks": { requirePreflight: nothing, requireLinkFaults: nothing },
  "engine/run/check/fault-support": { unsupportedFaults: async () => new Map() },
  "engine/run/journal/journal": {
    openJournal: async (...args: unknown[]) => ({ reporter: args.at(-1), note() {}, close() {} }),
  },
  "engine/run/journal/project-commit": { projectCommit: nothing },
  "engine/run/journal/record-pods": { recordPods: nothing },
  "engine/run/deploy/run-deployment": { RunDeployment: SimulatedRun },
  "engine/run/deploy/stack-host": { StackHost: SimulatedHost },
  "engine/run/load/load": {
    superviseLoad: (_: unknown, { deployed }: { deployed: Promise<void> }) => deployed.then(() => ({})),
  },
  "engine/run/load/conductor-client": { createConductorClient: nothing },
  "engine/run/finish": { collectAndJudge: judge, resumeRun: judge },
  "engine/studies/program-digests": { programDigests: async () => ({ kv: "1" }) },
  "engine/studies/slots/slot-sizing": {
    runAndResize(
      { parallel }: { parallel: number },
      pool: { resize(size: object): void },
      request: unknown,
      execute: (request: unknown) => unknown,
    ) {
      pool.resize({ slots: parallel });
      return execute(request);
    },
  },
  "engine/save/save-network": { saveNetwork: effect },
};

const root = new URL("../../../", import.meta.url).href;

registerHooks({
  load(url, context, next) {
    const path = url.slice(root.length).replace(/\.ts$/, "");
    const replaced = replacements[path];
    if (replaced === undefined) return next(url, context);
    const source = `export * from "${url}?original";
      import { replacements } from "${import.meta.url}";
      export const { ${Object.keys(replaced)} } = replacements["${path}"];`;
    return { format: "module", source, shortCircuit: true };
  },
});
