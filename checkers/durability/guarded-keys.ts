import { crashPointWaitMs } from "../../schema/faults/crash-points.ts";
import { faultTraits } from "../../schema/faults/faults.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import { sampledKeysPerWorker } from "../../schema/workload/key-sample.ts";
import type { OperationContext } from "../../workloads/core/connector.ts";
import type { ChosenKey } from "./sampled-keys.ts";

/** Writes sent up to this long before a fault's scheduled time are protected from being overwritten. */
const guardBeforeMs = 1_000;
/** A fault can be injected up to this much later than scheduled, so writes are protected until then. */
const guardAfterMs = 2_000;
/** The time after the start of a planned restart for which writes are protected. */
const plannedRestartMs = 120_000;

/**
 * Returns the times at which a fault can act, each with the number of keys that it may retire. Most crash points are
 * reached at once, so the rest of the wait shares a second budget. So does the rest of a planned restart, whose members
 * stop at unknown times.
 */
function budgetsOf(
  fault: RunSpec["faults"][number],
  budget: number,
  measureMs: number,
): (readonly [atMs: number, keys: number])[] {
  const plannedMs = faultTraits[fault.kind].isGraceful ? Math.min(plannedRestartMs, measureMs - fault.atMs - 1) : 0;
  const length = Math.floor(Math.max(plannedMs, crashPointWaitMs(fault)) / guardAfterMs);
  const later = Array.from({ length }, (_, index) => fault.atMs + (index + 1) * guardAfterMs);
  return [[fault.atMs, budget], ...later.map((atMs) => [atMs, Math.ceil(budget / length)] as const)];
}

const isWithin = (ms: number, fromMs: number, toMs: number): boolean => ms >= fromMs && ms <= toMs;

const faultNear = (faultsMs: readonly number[], elapsedMs: number): number | undefined =>
  faultsMs.find((atMs) => isWithin(elapsedMs, atMs - guardBeforeMs, atMs + guardAfterMs));

interface KeyVersion {
  readonly number: number;
  /**
   * The scheduled time of the fault that was close to the key's last write. Later writes must not overwrite that write.
   */
  readonly faultMs: number | undefined;
  /** True if the key's last write belongs to the recovery phase. */
  readonly followsLoad: boolean;
}

/**
 * Prevents the load from overwriting a write that a fault may have lost. Many bugs lose only the last one or two writes before a
 * crash, and a sample would miss them. Once the fault is due, such a key is retired: later operations use a new version of it,
 * such as `key-v1`, and the retired key is read back after the load. The recovery phase retires the experiment's keys
 * in the same way, so that it overwrites nothing that the measured load has left.
 */
export class GuardedKeys {
  /** The scheduled times of the faults that can lose data, in milliseconds since the start of the load. */
  readonly #faultsMs: readonly number[];
  /** Those of the times at which sampled keys are protected too. See {@link isNearFault}. */
  readonly #strictMs: readonly number[];
  readonly #loadMs: number;
  readonly #versions = new Map<string, KeyVersion>();
  /**
   * The number of keys that each fault may still retire. It limits the additional data to the size of the key sample,
   * or twice that with crash points and planned restarts. The recovery phase may retire half as many again.
   */
  readonly #budgets: Map<number, number>;

  constructor({ faults, phases, workers, parameters }: Pick<RunSpec, "faults" | "phases" | "workers" | "parameters">) {
    const timed = faults.filter(({ kind, when }) => faultTraits[kind].canLoseData && when === undefined);
    const budget = Math.ceil(sampledKeysPerWorker(workers, parameters) / timed.length);
    // If two times coincide, the larger budget comes last and wins.
    const budgets = timed
      .flatMap((fault) => budgetsOf(fault, budget, phases.measureMs))
      .sort(([, one], [, other]) => one - other);
    this.#budgets = new Map(budgets.map(([atMs, keys]) => [phases.warmupMs + atMs, keys]));
    this.#faultsMs = [...this.#budgets.keys()].sort((one, other) => one - other);
    this.#strictMs = this.#faultsMs.filter((atMs) =>
      timed.some((fault) => isWithin(atMs - phases.warmupMs - fault.atMs, 0, crashPointWaitMs(fault))),
    );
    this.#loadMs = phases.warmupMs + phases.measureMs;
    this.#budgets.set(this.#loadMs, Math.ceil(sampledKeysPerWorker(workers, parameters) / 2));
  }

  /**
   * Returns true if a sampled key that is written now must get no second write. The rest of a planned restart does not
   * count, because it can cover most of the load, and the sample would then have no updates and no deletes.
   */
  isNearFault(elapsedMs = Number.NaN): boolean {
    return faultNear(this.#strictMs, elapsedMs) !== undefined;
  }

  /** Returns the current version of a key. */
  forRead(key: string): string {
    const number = this.#versions.get(key)?.number ?? 0;
    return number === 0 ? key : `${key}-v${number}`;
  }

  /** Returns the key for a write or a delete. */
  forWrite(chosen: ChosenKey, { elapsedMs = Number.NaN }: Pick<OperationContext, "elapsedMs">): ChosenKey {
    const faultMs = faultNear(chosen.sampled === undefined ? this.#faultsMs : this.#strictMs, elapsedMs);
    const followsLoad = elapsedMs > this.#loadMs && chosen.sampled === undefined;
    const known = this.#versions.get(chosen.key);
    if (known === undefined && faultMs === undefined && !followsLoad) return chosen;
    const guardedAtMs = known?.faultMs ?? (followsLoad && !known?.followsLoad ? this.#loadMs : undefined);
    const number = (known?.number ?? 0) + Number(this.#tryRetire(guardedAtMs, elapsedMs));
    this.#versions.set(chosen.key, { number, faultMs, followsLoad });
    return {
      // New versions are more frequent near faults, so they are not a fair sample of all writes.
      ...(number > 0 && { sampled: false }),
      ...chosen,
      key: this.forRead(chosen.key),
      ...(faultMs !== undefined && { isNearFault: true }),
    };
  }

  /**
   * Returns true if the key should be retired now, and charges the fault's budget. A fault is never injected early, so
   * an overwrite before its scheduled time cannot hide a loss.
   */
  #tryRetire(faultMs: number | undefined, elapsedMs: number): boolean {
    if (faultMs === undefined || elapsedMs < faultMs) return false;
    const remaining = this.#budgets.get(faultMs) ?? 0;
    this.#budgets.set(faultMs, remaining - 1);
    return remaining > 0;
  }
}
