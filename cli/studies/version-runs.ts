/** Runs the versions of a bisection. No version starts on data that another version has written. */
import { resolve } from "node:path";
import { violationFindings } from "../../analysis/fault-search/run-findings.ts";
import { namespaceOf } from "../../components/names.ts";
import { fileInputError } from "../../schema/errors.ts";
import { type LoadedExperiment, loadExperiment } from "../../schema/load.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { kubeConfigOf, namespaceUid } from "../../targets/kube-client.ts";
import { withStoredOptions } from "../pulumi/find-stack.ts";
import type { RunOutcome } from "../stages/judge/judge.ts";
import { planFor } from "../stages/plan/plan.ts";
import { findCluster } from "../stages/prepare/find-cluster.ts";
import { startClusterAndBuildImages } from "../stages/prepare/target.ts";
import { newRunId } from "../stages/request.ts";
import { executeRun } from "../stages/run.ts";
import type { CommonOptions, ResultsOptions, Session } from "../terminal/session.ts";
import { programDigests } from "./program-digests.ts";
import { StackRuns } from "./stack-runs.ts";

export interface VersionOptions extends ResultsOptions {
  readonly destroy?: boolean;
  /** True if the versions are judged by their verdicts. Each run then has its own network. */
  readonly fails?: boolean;
}

const loadVersion = ({ files, changes }: LoadedExperiment, version: string): Promise<LoadedExperiment> =>
  loadExperiment(files, { ...changes, "network.image": version });

export class VersionRuns extends StackRuns {
  readonly #base: LoadedExperiment;
  readonly #options: VersionOptions;
  /** The version whose network exists, and whether another run may use that network. */
  #network: { readonly version: string; readonly isReusable: boolean } | undefined;

  constructor(base: LoadedExperiment, options: VersionOptions, session: Session) {
    super(base, options, resolve(options.results), session);
    this.#base = base;
    this.#options = options;
  }

  async run(version: string): Promise<RunOutcome> {
    const loaded = await loadVersion(this.#base, version);
    if (this.#network !== undefined && !(this.#network.version === version && this.#network.isReusable)) {
      await this.destroyNetwork(loaded);
    }
    const request = await this.prepareRun(loaded, newRunId(new Date()));
    const isDestroyedAfter = (summary: Summary) =>
      this.#options.fails === true || violationFindings(summary).length > 0;
    this.#network = { version, isReusable: false };
    const outcome = await executeRun({ ...request, isDestroyedAfter });
    this.#network = { version, isReusable: !isDestroyedAfter(outcome.summary) };
    return outcome;
  }

  /** Destroys the last network if the user asked for that or no run could use it. An interrupt leaves it in place. */
  async finish(): Promise<void> {
    const destroys = this.#options.destroy === true || this.#network?.isReusable === false;
    await this.close(destroys && !this.session.signals.command.aborted);
  }
}

/**
 * Validates every version, and chooses the stack. If the experiment is deployed, its data is the user's, so the versions run
 * under another name.
 *
 * @throws InputError if a version is invalid, or if that other name is deployed too
 */
export async function openVersionRuns(
  base: LoadedExperiment,
  versions: readonly string[],
  options: VersionOptions,
  session: Session,
): Promise<VersionRuns> {
  for (const version of versions) await programDigests([await loadVersion(base, version)], options);
  const first = await loadVersion(base, versions[0] ?? "");
  if (!(await hasNamespace(first, options, session))) return new VersionRuns(base, options, session);
  const { name } = base.experiment;
  const other = `${name}-bisect`;
  const renamed = await loadExperiment(base.files, { ...base.changes, name: other });
  const inherited = { ...(await withStoredOptions(name, options)), destroy: true };
  if (await hasNamespace(renamed, inherited, session)) {
    const rule = `the networks ${name} and ${other} are already deployed, and each version needs a new network.`;
    throw fileInputError("name", rule, `Run \`orrery destroy ${other}\` if it is no longer needed.`);
  }
  session.console.info(`the network ${name} is already deployed and keeps its data; the versions run as ${other}`);
  return new VersionRuns(renamed, inherited, session);
}

async function hasNamespace(loaded: LoadedExperiment, options: CommonOptions, session: Session): Promise<boolean> {
  // Suppress info messages, because the first run prints the target anyway.
  const { chosen, running } = await findCluster(loaded, options, { ...session.console, info: () => {} });
  // A stopped cluster may hold a network too.
  const cluster =
    running ?? (await startClusterAndBuildImages(chosen, await planFor(chosen, loaded), session)).connection;
  return (await namespaceUid(kubeConfigOf(cluster), namespaceOf(loaded.experiment.name))) !== undefined;
}
