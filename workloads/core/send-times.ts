import type { RunSpec } from "../../schema/run/spec.ts";
import { scheduleOf } from "../../schema/workload/rate-over-time.ts";
import { seededRandom } from "./random.ts";

type Arrival = RunSpec["arrival"];
export type OpenArrival = Extract<Arrival, { kind: "open" }>;

/**
 * Yields one worker's scheduled send times in order, in µs after the shared start. They depend only on the schedule,
 * the arrival process, the seed and the worker. With uniform arrivals, worker i of n sends every nth operation,
 * starting at operation i. With Poisson arrivals, each worker's gaps are exponentially distributed, so the combined
 * load is also Poisson.
 *
 * @param durationUs The exclusive upper bound for the times
 */
export function* intendedTimes(
  arrival: OpenArrival,
  place: { readonly seed: number; readonly worker: number; readonly workers: number },
  durationUs: number,
): Generator<number, void, undefined> {
  const { seed, worker, workers } = place;
  const { dueUs } = scheduleOf(arrival.levels ?? arrival.ratePerSecond);
  const random = seededRandom(seed, worker, arrivalStream);
  const isPoisson = arrival.process === "poisson";
  const gap = (): number => (isPoisson ? -Math.log(1 - random.next()) * workers : workers);
  for (let next = isPoisson ? gap() : worker; dueUs(next) < durationUs; next += gap()) {
    yield Math.floor(dueUs(next));
  }
}

/** The random stream ID that makes the gaps independent of the choice of operations and keys. */
const arrivalStream = 0x6172;

/** Returns one worker's share of the users in a closed model. Shares differ by at most one. */
export function usersOf(users: number, worker: number, workers: number): number {
  return Math.floor(users / workers) + (worker < users % workers ? 1 : 0);
}
