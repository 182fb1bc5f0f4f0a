/** Runs the versions of a bisection. No version starts on data that another version has written. */

import { randomUUID } from "node:crypto";
import { violationFindings } from "../../analysis/fault-search/run-findings.ts";
import { namespaceOf } from "../../components/names.ts";
import { fileInputError } from "../../schema/errors.ts";
import { type LoadedExperiment, loadExperiment } from "../../schema/load.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { kubeConfigOf, namespaceUid } from "../../targets/kube-client.ts";
import { isAbandoned } from "../network/garbage.ts";
import { withStoredOptions } from "../network/pulumi/find-stack.ts";
import type { RunOutcome } from "../run/judge/judge.ts";
import { planFor } from "../run/plan/plan.ts";
import { findCluster } from "../run/prepare/find-cluster.ts";
import { startClusterAndBuildImages } from "../run/prepare/target.ts";
import { runIdSequence } from "../run/request.ts";
import type { ParallelOptions, RunOptions, Session, TargetOptions } from "../session.ts";
import { programDigests } from "./program-digests.ts";
import { isInvalidForLackOfCpu, withClusterSlots } from "./slots/cluster-slots.ts";
import { SlotQueue } from "./slots/slot-queue.ts";
import { type Slot, StackRuns } from "./slots/stack-runs.ts";

export interface VersionOptions extends RunOptions, ParallelOptions {
  readonly destroy?: boolean;
  /** True if the versions are judged by their verdicts. Each run then has its own network. */
  readonly fails?: boolean;
}

const loadVersion = ({ files, changes }: LoadedExperiment, version: string): Promise<LoadedExperiment> =>
  loadExperiment(files, { ...changes, "network.image": version });

/** Runs versions in one slot. */
class SlotVersions extends StackRuns {
  readonly #base: LoadedExperiment;
  readonly #options: VersionOptions;
  /** The version whose network exists, and whether another run may use that network. */
  #network: { readonly version: string; readonly isReusable: boolean } | undefined;

  constructor(base: LoadedExperiment, options: VersionOptions, slot: Slot) {
    const rule = `the network ${base.experiment.name} was deployed in the meantime, and each version needs a new network.`;
    const refusal = fileInputError("name", rule, "Run the command again.");
    const destroy = options.destroy === true || options.fails === true;
    super(base, { ...options, claim: { id: randomUUID() }, destroy, refusal }, slot);
    this.#base = base;
    this.#options = options;
  }

  async run(version: string, run: string): Promise<RunOutcome> {
    const loaded = await loadVersion(this.#base, version);
    if (this.#network !== undefined && !(this.#network.version === version && this.#network.isReusable)) {
      await this.discardNetwork(loaded);
    }
    const request = await this.prepareRun(loaded, run);
    const isDestroyedAfter = (summary: Summary) =>
      this.#options.fails === true || violationFindings(summary).length > 0;
    this.#network = { version, isReusable: false };
    const outcome = await this.slot.execute({ ...request, isDestroyedAfter });
    this.#network = { version, isReusable: !isDestroyedAfter(outcome.summary) };
    return outcome;
  }

  /** Destroys the last network if the user asked for that or no run could use it. An interrupt leaves it in place. */
  async finish(): Promise<void> {
    const destroys = this.#options.destroy === true || this.#network?.isReusable === false;
    await this.close(destroys && !this.slot.session.signals.command.aborted);
  }
}

export interface VersionRuns {
  /** Runs a version in the next free slot. */
  run(version: string): Promise<RunOutcome>;
  readonly slots: () => number;
}

/**
 * Validates every version, and calls `body` with a way to run them.
 *
 * @throws InputError if a version is invalid, or if no name is free for its network
 */
export async function withVersionRuns<Result>(
  written: { readonly base: LoadedExperiment; readonly versions: readonly string[]; readonly options: VersionOptions },
  session: Session,
  body: (runs: VersionRuns) => Promise<Result>,
): Promise<Result> {
  const [first = ""] = written.versions;
  for (const version of written.versions)
    await programDigests([await loadVersion(written.base, version)], written.options);
  const { base, options } = await withFreeName(await loadVersion(written.base, first), written, session);
  const request = { parallel: options.parallel ?? 1, experiments: [await loadVersion(base, first)], options };
  return await withClusterSlots(request, session, async (slots) => {
    await slots.removeLeftovers();
    const stackOf = slots.perSlot((slot) => new SlotVersions(base, options, slot));
    const queue = new SlotQueue(slots.pool, isInvalidForLackOfCpu);
    const nextId = runIdSequence();
    const run = (version: string) =>
      queue.submit((slot) => {
        slots.progress.begin(slot, version);
        return stackOf(slot).run(version, nextId(new Date()));
      });
    try {
      return await body({ run, slots: () => slots.expected });
    } finally {
      await stackOf(1).finish();
    }
  });
}

/** If the experiment is deployed, its data is the user's, so the versions run under another name. */
async function withFreeName(
  first: LoadedExperiment,
  { base, options }: { readonly base: LoadedExperiment; readonly options: VersionOptions },
  session: Session,
) {
  if (!(await isInUse(first, options, session))) return { base, options };
  const { name } = base.experiment;
  const other = `${name}-bisect`;
  const renamed = await loadExperiment(base.files, { ...base.changes, name: other });
  const inherited = { ...(await withStoredOptions(name, options)), destroy: true };
  if (await isInUse(renamed, inherited, session)) {
    const rule = `the networks ${name} and ${other} are already deployed, and each version needs a new network.`;
    throw fileInputError("name", rule, `Run \`orrery destroy ${other}\` if it is no longer needed.`);
  }
  session.reporter.info(`the network ${name} is already deployed and keeps its data; the versions run as ${other}`);
  return { base: renamed, options: inherited };
}

async function isInUse(loaded: LoadedExperiment, options: TargetOptions, session: Session): Promise<boolean> {
  // Suppress info messages, because the first run prints the target anyway.
  const { chosen, name, running } = await findCluster(loaded, options, { ...session.reporter, info: () => {} });
  // A stopped cluster may hold a network too.
  const cluster =
    running ?? (await startClusterAndBuildImages(chosen, await planFor(chosen, loaded), session)).connection;
  if (await isAbandoned(name, session)) return false;
  return (await namespaceUid(kubeConfigOf(cluster), namespaceOf(loaded.experiment.name))) !== undefined;
}
