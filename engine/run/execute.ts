import { namespaceOf } from "../../components/names.ts";
import { messageOf } from "../../schema/errors.ts";
import type { Environment } from "../../schema/results/environment.ts";
import { coreApi, kubeConfigOf } from "../../targets/kube-client.ts";
import type { ReadyCluster } from "../../targets/module.ts";
import { reportIngressRoutes } from "../network/cluster/ingress-routes.ts";
import { type Redacted, withRedaction } from "../redaction/redacted-session.ts";
import type { RunHost } from "./deploy/run-deployment.ts";
import { RunDeployment } from "./deploy/run-deployment.ts";
import { collectAndJudge, importJudge } from "./finish.ts";
import { describeRun } from "./journal/description.ts";
import { type RunJournal, redactedJournal } from "./journal/journal.ts";
import { projectCommit } from "./journal/project-commit.ts";
import { recordPods } from "./journal/record-pods.ts";
import type { RunOutcome } from "./judge/judge.ts";
import { createConductorClient } from "./load/conductor-client.ts";
import { superviseLoad } from "./load/load.ts";
import { placeOf, type RunContext, type RunRequest } from "./request.ts";

export interface HostedRun extends RunContext, Pick<RunRequest, "drift"> {
  readonly target: ReadyCluster;
  readonly journal: RunJournal;
  /** The content that the caller has verified, which the run's folder records. */
  readonly verified?: Pick<Environment, "tested" | "data">;
}

/** Runs the deploy, load, collect and judge stages, and records their progress in the run's journal. */
export async function executeOnHost(host: RunHost, request: HostedRun): Promise<RunOutcome> {
  try {
    return await withRedaction(request, placeOf(request), (redacted) =>
      executeStages(host, { ...redacted, journal: redactedJournal(request.journal, redacted.redaction) }),
    );
  } finally {
    request.journal.close();
  }
}

async function executeStages(host: RunHost, request: HostedRun & Redacted): Promise<RunOutcome> {
  const { loaded, run, journal, reporter } = request;
  const { connection } = request.target;
  const description = describeRun(loaded, request.target, {
    ...request.verified,
    commit: await projectCommit(request, reporter),
  });
  const deployment = new RunDeployment({ ...request, reporter: journal.reporter, connection, description, host });
  let hasSucceeded = false;
  const recording = new AbortController();
  void recordPods(coreApi(kubeConfigOf(connection)), namespaceOf(loaded.experiment.name), journal, recording.signal);
  try {
    // Deploy.
    const conductor = createConductorClient(connection, loaded.experiment.name, run, await host.rootSecret());
    const loadStarted = new AbortController();
    loadStarted.signal.addEventListener("abort", () => {
      request.onLoadStarted?.();
      void reportIngressRoutes(kubeConfigOf(connection), loaded.experiment, reporter);
    });
    // The judge loads while the drivers start. The later import reports any error.
    const deployed = deployment.execute(loadStarted.signal, () => void importJudge().catch(() => undefined));

    // Load.
    const { completed, nodes, failure } = await superviseLoad(request, {
      conductor,
      journal,
      deployed,
      loadStarted,
    });
    hasSucceeded = failure === undefined;

    // Collect and judge while the drivers exit.
    deployed.catch((error: unknown) => {
      if (error === failure || request.signals.command.aborted) return;
      reporter.warn(`run ${run} completed, but its deployment then failed: ${messageOf(error)}`);
    });
    journal.note({ doing: "collecting the results" });
    return await collectAndJudge(request, conductor, { completed, nodes, description: deployment.description });
  } catch (error) {
    journal.note({ failed: messageOf(error) });
    throw error;
  } finally {
    recording.abort();
    await deployment.close(hasSucceeded);
  }
}
