/** Implements `deploy` and `check` with the engine. It loads slowly, so library/index.ts imports it on first use. */

import { randomUUID } from "node:crypto";
import pLimit from "p-limit";
import { conclusion } from "../analysis/report/conclusion.ts";
import { studyHeadline, studyOutcome } from "../analysis/study/outcome.ts";
import { reportCardRows } from "../analysis/study/report-card.ts";
import { findConfigFile } from "../components/config-file.ts";
import { namespaceOf } from "../components/names.ts";
import { loadConfig } from "../components/system-package.ts";
import { createReporter } from "../engine/events.ts";
import { listDeployedPods, podAddress, selectPod, selectPort } from "../engine/network/cluster/deployed-pods.ts";
import type { Forwarding } from "../engine/network/cluster/forward.ts";
import { forwardPort } from "../engine/network/cluster/forward.ts";
import { acquireNetwork } from "../engine/network/lease.ts";
import { StackLocks } from "../engine/network/locks.ts";
import { stackName } from "../engine/network/pulumi/find-stack.ts";
import { storedSettings } from "../engine/network/pulumi/stack-file.ts";
import { saveSource } from "../engine/run/prepare/stack.ts";
import { deployNetwork, runOnce } from "../engine/run/run.ts";
import { sessionOf } from "../engine/session.ts";
import { runOrResumeStudy } from "../engine/studies/run-or-resume.ts";
import { fileInputError, formatProblem, messageOf } from "../schema/errors.ts";
import type { LoadedExperiment } from "../schema/load.ts";
import { experimentLoader, objectLoader, writtenFormOf } from "../schema/load.ts";
import { loadCheck } from "../schema/study/load.ts";
import { disableGlobalProxy } from "../toolchain/proxy.ts";
import type { CheckOptions, CheckResult, DeployOptions, ExperimentSource, Network } from "./network-types.ts";
import { fieldsOfRun, overridesOf } from "./overrides.ts";

export async function deployTemporaryNetwork(source: ExperimentSource, given: DeployOptions): Promise<Network> {
  const { files, options, reporter } = await readInputs(source, given);
  const load = await experimentLoader(files);
  const loaded = load(options.set);
  for (const warning of loaded.warnings) reporter.warn(formatProblem(warning));
  const { name } = loaded.experiment;
  const stack = stackName(name, options);
  const isNewStack = (await storedSettings(stack)).target === undefined;
  const fix = `Use another name, or run \`orrery destroy ${stack}\` if it is no longer needed.`;
  const refusal = fileInputError("name", `the network ${name} is already deployed, and keeps its data.`, fix);
  const owned = { ...options, claim: { id: randomUUID(), slotOf: stack }, refusal, discardData: false };
  const locks = new StackLocks();
  const stopped = new AbortController();
  const session = sessionOf(reporter, AbortSignal.any([stopped.signal, given.signal ?? []].flat()));
  const inOrder = pLimit(1);
  const forwardings: Forwarding[] = [];

  const destroy = async (): Promise<void> => {
    stopped.abort(new Error(`the network ${name} is destroyed`));
    await inOrder(async () => {
      await Promise.all(forwardings.splice(0).map(({ close }) => close()));
      if ((await storedSettings(stack)).createdBy !== owned.claim.id) return;
      await (await acquireNetwork(stack, locks, sessionOf(reporter))).destroyIfTemporary({ remove: isNewStack });
    }).finally(() => locks.release());
  };
  // `fresh` replaces a network that a killed program has left behind.
  await deployNetwork(loaded, { ...owned, fresh: true }, locks, session).catch(async (error: unknown) => {
    await destroy().catch((reason: unknown) =>
      reporter.warn(`\`orrery gc\` must remove ${name}: ${messageOf(reason)}`),
    );
    throw error;
  });

  return {
    namespace: namespaceOf(name),
    async forward(member, port) {
      const { set: _, ...target } = options;
      const { config, pods } = await listDeployedPods({ ...target, experiment: name });
      const pod = selectPod(pods, member);
      const onBroken = (reason: string) => reporter.info(`lost a connection to ${member}: ${reason}`);
      stopped.signal.throwIfAborted();
      const forwarding = await forwardPort(
        config,
        { ...podAddress(pod), port: selectPort(pod, `${port}`) },
        0,
        onBroken,
      );
      forwardings.push(forwarding);
      return forwarding.url;
    },
    run: (changes = {}) =>
      inOrder(async () => {
        session.signals.command.throwIfAborted();
        const { summary, folder, reports } = await runOnce(
          load({ ...options.set, ...overridesOf(fieldsOfRun(changes)) }),
          owned,
          locks,
          session,
        );
        return { verdict: summary.verdict, conclusion: conclusion(summary), summary, folder, report: reports.html };
      }),
    destroy,
    [Symbol.asyncDispose]: destroy,
  };
}

export async function runReportCard(source: ExperimentSource, given: CheckOptions): Promise<CheckResult> {
  const { files, options, reporter } = await readInputs(source, given);
  const [file = ""] = files;
  const study = await loadCheck(files, options.set, given);
  const { record, page } = await runOrResumeStudy(
    study,
    file,
    { ...options, restart: true },
    sessionOf(reporter, given.signal),
  );
  const scenarios = reportCardRows(record).map(({ name, state }) => ({ name, state }));
  return { verdict: studyOutcome(record), conclusion: studyHeadline(record), scenarios, report: page };
}

async function readInputs(source: ExperimentSource, { onEvent, ...options }: DeployOptions) {
  disableGlobalProxy({ ...process.env, NODE_USE_ENV_PROXY: "" }); // The program's own requests keep their proxy.
  const config = findConfigFile(process.cwd());
  if (config !== undefined) await loadConfig(config);
  const { files, changes } = await filesOf(source);
  const reporter = createReporter((event) => event.type !== "verdict" && onEvent?.(event));
  return { files, options: { results: "results", ...options, set: { ...changes, ...options.set } }, reporter };
}

/** The paths in an object are relative to the working directory. */
async function filesOf(source: ExperimentSource): Promise<Pick<LoadedExperiment, "files" | "changes">> {
  if (typeof source === "string") return { files: [source], changes: {} };
  if ("source" in source) return source;
  return { files: [await saveSource(objectLoader(writtenFormOf(source))({}))], changes: {} };
}
