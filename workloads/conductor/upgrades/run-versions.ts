import { log } from "../../../nodes/shared/log.ts";
import { messageOf } from "../../../schema/errors.ts";
import type { ReplayEvidence } from "../../../schema/results/replay.ts";
import { type ExecutedUpgrade, executedUpgrades, startFailuresOf } from "../../../schema/results/upgrades.ts";
import { type RunSpec, replayClaimName, versionName } from "../../../schema/run/spec.ts";
import { versionChangeLimitMs } from "../../../schema/run/time-limits.ts";
import type { ConnectorModule } from "../../core/connector.ts";
import { addObservation } from "../faults/context.ts";
import type { Kubernetes } from "../kubernetes.ts";
import { replayedPods, replayHistory } from "../replay/replay-history.ts";
import type { RunState } from "../result-store.ts";
import type { VersionContext } from "./context.ts";
import { IncompatibleVersions } from "./incompatible-versions.ts";
import { PodVersions } from "./pod-versions.ts";
import { withLimit } from "./retry.ts";
import { addMember, forEachPod, outdatedPods, switchMember } from "./switch-member.ts";
import { restartUpgradedPods, startsOnEmptyVolume } from "./trial-starts.ts";

interface Dependencies {
  readonly kubernetes: Kubernetes;
  readonly connector: (system: string) => Promise<Pick<ConnectorModule, "dataFormat" | "blocks">>;
  readonly now: () => number;
  /** Saves the state of the run. */
  readonly save: () => Promise<void>;
}

/** The changes of versions and volumes that a run makes before and after its load. */
export class RunVersions {
  readonly pods: PodVersions;
  /** The current step, for the run's status. */
  activity: string | undefined;
  readonly #spec: RunSpec;
  readonly #state: RunState;
  readonly #dependencies: Dependencies;

  constructor(spec: RunSpec, state: RunState, dependencies: Dependencies) {
    this.#spec = spec;
    this.#state = state;
    this.#dependencies = dependencies;
    this.pods = new PodVersions(spec, state.versions, dependencies.kubernetes, dependencies.save);
  }

  /** Performs the upgrades at `start`. The run continues if one fails, because the failure may be the network's. */
  async beforeLoad(over: AbortSignal): Promise<void> {
    const { kubernetes, connector, save } = this.#dependencies;
    const context = this.#contextOf(withLimit(over, versionChangeLimitMs));
    for (const { planned, evidence } of executedUpgrades({ ...this.#spec, faults: [] }, this.#state)) {
      this.activity = `switching members to ${versionName(planned)} before the load`;
      try {
        const outgrown = new IncompatibleVersions(
          this.#spec,
          kubernetes,
          (await connector(this.#spec.system)).dataFormat,
        );
        const upgrade = { ...context, planned, evidence, outgrown, save };
        const switchPod = async (pod: string) => await switchMember(upgrade, await addMember(upgrade, pod));
        await forEachPod(upgrade, await outdatedPods(upgrade), switchPod);
        evidence.applied = true;
        delete evidence.reason;
      } catch (error) {
        evidence.reason = messageOf(error);
      }
    }
    this.activity = undefined;
  }

  /** Finds out whether a version that did not start is unusable, or only fails on the old data. */
  async examineStartFailure(over: AbortSignal): Promise<void> {
    const upgrades = executedUpgrades(this.#spec, this.#state);
    const open = startFailuresOf(upgrades).find(({ failure, startsElsewhere }) => failure.hasRun && !startsElsewhere);
    const evidence = upgrades.find(({ planned }) => planned === open?.planned)?.evidence;
    if (open === undefined || evidence === undefined) return;
    const { planned, member, failure } = open;
    const context = this.#contextOf(withLimit(over, versionChangeLimitMs));
    const own = this.pods.versionOf(member.pod).upgrades;
    this.activity = `starting ${member.pod} with ${versionName(planned)} on an empty volume`;
    try {
      failure.startsEmpty = await startsOnEmptyVolume(
        context,
        member.pod,
        own.slice(0, own.indexOf(planned.index) + 1),
      );
    } catch (error) {
      addObservation(evidence, context, messageOf(error));
    }
  }

  /** Gives upgraded pods their second start, unless they have had it or an upgrade is incomplete. */
  async startAgain(over: AbortSignal): Promise<void> {
    const upgrades = executedUpgrades(this.#spec, this.#state);
    if (upgrades.length === 0 || upgrades.some(({ evidence }) => !evidence.applied)) return;
    this.activity = "restarting a pod with the new version on its data";
    const context = this.#contextOf(withLimit(over, versionChangeLimitMs));
    await restartUpgradedPods({ ...context, save: this.#dependencies.save }, upgrades);
    this.activity = undefined;
  }

  /** Performs any second start that the workers did not wait for, and replays the history, unless an upgrade is incomplete. */
  async afterLoad(over: AbortSignal): Promise<ReplayEvidence[] | undefined> {
    const upgrades = executedUpgrades(this.#spec, this.#state);
    if (upgrades.some(({ evidence }) => !evidence.applied)) return undefined;
    await this.startAgain(over);
    return await this.#replay(upgrades, over);
  }

  async #replay(upgrades: readonly ExecutedUpgrade[], over: AbortSignal): Promise<ReplayEvidence[] | undefined> {
    const { replay: settings, system, parameters, endpoints, chain } = this.#spec;
    if (settings === undefined) return undefined;
    const reader = (await this.#dependencies.connector(system)).blocks?.(parameters);
    if (reader === undefined) return undefined;
    const report = (text: string): void => {
      this.activity = text;
    };
    const context = { ...this.#contextOf(withLimit(over, settings.limitMs)), settings, report, reader };
    const releaseClaim = () => this.#restoreVolumes(context.over);
    const replays: ReplayEvidence[] = [];
    for (const node of replayedPods(endpoints, upgrades))
      replays.push(await replayHistory({ ...context, releaseClaim, isArchive: chain?.isArchive }, node, upgrades));
    return replays;
  }

  /** Returns every pod to its own volume, and its StatefulSet to Kubernetes. After an error, the next deployment does. */
  async restore(): Promise<void> {
    const report = (error: unknown) =>
      log("error", "the pods could not be restored", { run: this.#spec.run, error: messageOf(error) });
    await this.#restoreVolumes(AbortSignal.timeout(versionChangeLimitMs)).catch(report);
    await this.pods.release(AbortSignal.timeout(versionChangeLimitMs)).catch(report);
    this.activity = undefined;
  }

  async #restoreVolumes(over: AbortSignal): Promise<void> {
    const { kubernetes } = this.#dependencies;
    const { namespace } = this.#spec.pods;
    for (const [pod, { scratch }] of Object.entries(this.#state.versions.pods)) {
      if (scratch === undefined) continue;
      this.activity = `returning ${pod} to its own volume`;
      const upgrades = executedUpgrades(this.#spec, this.#state)
        .filter(({ evidence }) => evidence.members.some((member) => member.pod === pod && member.goneAtMs !== null))
        .map(({ planned }) => planned.index);
      await this.pods.replace(pod, { upgrades }, over);
    }
    if (this.#spec.replay !== undefined && (await kubernetes.claims(namespace, [replayClaimName])).size > 0)
      await kubernetes.deleteClaim(namespace, replayClaimName);
  }

  #contextOf(over: AbortSignal): VersionContext {
    const { kubernetes, now } = this.#dependencies;
    return { spec: this.#spec, kubernetes, versions: this.pods, now, over };
  }
}
