import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { connectorExceptionCode } from "../../schema/results/connector-exceptions.ts";
import { sleepUntil } from "../../workloads/core/clock.ts";
import type { Completed } from "../../workloads/core/load.ts";
import type { BuiltInRecorder, DriverWorker } from "../../workloads/core/recorder.ts";
import { endOfFaults, faultPeriods } from "../shared/fault-periods.ts";
import { endOfStart, OperationHistory } from "../shared/operation-history.ts";
import { minRelapses } from "../shared/relapses.ts";
import { LeaderWatch, type RoleQuery } from "./leader-watch.ts";
import { probingLimitMs, type RecoveryLimits, readinessWaitLimitMs } from "./limits.ts";
import type { OperationReport, RecoveryObservations } from "./observations.ts";
import { OperationRecovery } from "./operation-recovery.ts";
import { attemptOf, Probes } from "./probes.ts";
import { StaleReads } from "./stale-reads.ts";
import type { RecoveryContext } from "./target-problems.ts";
import { flappingPodsOf, unreadyPodsOf } from "./unready-pods.ts";

const pollEveryUs = 1_000_000;
const roundPauseUs = 1_000_000;

type Worker = Pick<DriverWorker, "spec" | "index" | "connector" | "clock" | "startUs" | "stop" | "status">;

/**
 * Waits for unready containers after the load, and probes the operations that its last seconds did not show to work.
 *
 * @param role Asks a member for its leader. Undefined if this worker does not check the leader.
 */
export const record = (worker: Worker, limits: RecoveryLimits, role?: RoleQuery): BuiltInRecorder =>
  new RecoveryRecorder(worker, limits, role && new LeaderWatch(worker, role));

class RecoveryRecorder implements BuiltInRecorder {
  readonly #worker: Worker;
  readonly #limits: RecoveryLimits;
  readonly #startMs: number;
  readonly #histories: ReadonlyMap<string, OperationHistory>;
  readonly #staleReads: StaleReads;
  readonly #loadEndMs: number;
  readonly #leaders: LeaderWatch | undefined;
  /** The ordinals of the members that the experiment takes out of service. Their failures are expected. */
  readonly #removed: readonly number[];
  #readinessWaitLeftUs: number;

  constructor(worker: Worker, limits: RecoveryLimits, leaders: LeaderWatch | undefined) {
    this.#worker = worker;
    this.#leaders = leaders;
    this.#removed = worker.spec.endpoints.flatMap(({ ordinal, removed }) => (removed ? ordinal : []));
    this.#limits = limits;
    this.#startMs = (worker.startUs ?? 0) / 1000;
    this.#loadEndMs = this.#startMs + worker.spec.phases.warmupMs + worker.spec.phases.measureMs;
    this.#staleReads = new StaleReads(endOfStart(this.#startMs, this.#loadEndMs));
    this.#histories = new Map(
      Object.keys(worker.spec.operations).map((name) => [name, new OperationHistory(this.#startMs)]),
    );
    this.#readinessWaitLeftUs = limits.waived.includes("readiness") ? 0 : 1000 * readinessWaitLimitMs(limits);
  }

  completed(completed: Completed): void {
    const { operation, outcome, intendedUs, completedUs } = completed;
    if (this.#removed.includes(outcome.endpoint) || outcome.code === connectorExceptionCode) return;
    this.#staleReads.completed(completed);
    this.#histories.get(operation)?.add(attemptOf(outcome, intendedUs / 1000, completedUs / 1000));
  }

  /** Waits until the faults have ended, and every pod has stayed ready, has been unready for too long, or keeps relapsing. */
  async awaitRecovery(): Promise<void> {
    const { spec, clock, stop } = this.#worker;
    const untilUs = clock.nowUs() + this.#readinessWaitLeftUs;
    while (!stop.aborted && clock.nowUs() < untilUs) {
      const state = await this.#readState();
      if (state === undefined) break;
      const faultsEndMs = endOfFaults(state.periods);
      const latest = unreadyPodsOf(spec, state.unreadyPods, faultsEndMs).at(-1);
      const neededMs = latest === undefined ? faultsEndMs : latest.sinceMs + this.#limits.unreadyMs;
      const nowMs = clock.nowUs() / 1000;
      const flapping = flappingPodsOf(spec, state.unreadyPods, faultsEndMs, nowMs);
      if (flapping.some(({ relapses }) => relapses.length >= minRelapses)) break;
      if (nowMs >= neededMs && flapping.length === 0) break;
      await sleepUntil(clock, clock.nowUs() + pollEveryUs, stop);
    }
    this.#readinessWaitLeftUs = untilUs - clock.nowUs();
  }

  /** Probing happens here because the other recorders have finished by now, so that probes cannot disturb them. */
  async finish(): Promise<{ observations: RecoveryObservations }> {
    const { stop } = this.#worker;
    const { outageMs, waived } = this.#limits;
    const state = stop.aborted ? undefined : await this.#readState();
    const staleness = this.#staleReads.reports;
    if (state === undefined || endOfFaults(state.periods) === Number.POSITIVE_INFINITY)
      return { observations: { staleness } };
    const [operations, leaders] = await Promise.all([
      waived.includes("service") ? undefined : this.#probeOperations(state),
      this.#leaders?.awaitAgreement(Math.max(this.#loadEndMs, endOfFaults(state.periods)), outageMs),
    ]);
    await this.awaitRecovery(); // A container may have become unready since the load.
    return { observations: { operations, leaders, staleness } };
  }

  async #probeOperations(state: Pick<RecoveryContext, "faults" | "periods">): Promise<OperationReport[]> {
    const { spec, connector, clock, stop } = this.#worker;
    const targetsEndpoints = connector.targetsEndpoints === true;
    const context = { ...state, spec, startMs: this.#startMs, outageMs: this.#limits.outageMs, targetsEndpoints };
    const probes = new Probes(this.#worker, clock.nowUs() + 1000 * probingLimitMs(this.#limits, spec.endpoints.length));
    const probe = async (recovery: OperationRecovery): Promise<OperationReport> => {
      let round = recovery.nextRound();
      while (round !== undefined && !probes.isOver) {
        const sent = await probes.send(recovery.operation, round);
        const attempts = sent.filter(({ endpoint }) => !this.#removed.includes(endpoint));
        // An exception in the user's connector says nothing about the network, but many of them leave no evidence.
        const answered = attempts.filter(({ outcome }) => outcome !== connectorExceptionCode);
        recovery.addRound(round, 2 * answered.length > attempts.length ? answered : attempts);
        round = recovery.nextRound();
        if (round !== undefined) await sleepUntil(clock, clock.nowUs() + roundPauseUs, stop);
      }
      return recovery.report();
    };
    return await Promise.all(
      [...this.#histories].map(([name, history]) => probe(new OperationRecovery(name, history, context))),
    );
  }

  /** Returns undefined if the conductor does not respond. The analysis then has only the load to judge. */
  async #readState() {
    try {
      const { faults, unreadyPods = [] } = await this.#worker.status();
      return { faults, unreadyPods, periods: faultPeriods(faults, unreadyPods) };
    } catch (error) {
      log("warn", "the state of the network is unknown, so its recovery is not awaited", { error: messageOf(error) });
      return undefined;
    }
  }
}
