import type { RunSpec } from "../../schema/run/spec.ts";
import { scheduleOf } from "../../schema/workload/schedule.ts";
import { seededRandom } from "./random.ts";

type Arrival = RunSpec["arrival"];
export type OpenArrival = Extract<Arrival, { kind: "open" }>;

/**
 * The intended times of one worker, µs after the shared start, in order: fixed by schedule, process, seed and worker alone,
 * before anything is sent. Uniform: worker i of n takes every n-th operation, from operation i. Poisson: gaps between a worker's
 * operations are exponential, so that all workers together are Poisson too.
 *
 * @param durationUs Times are below it.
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

/** Keeps the draws for gaps apart from those for operations and keys. */
const arrivalStream = 0x6172;

/** Users of one worker of a closed arrival; they differ by at most one between workers. */
export function usersOf(users: number, worker: number, workers: number): number {
  return Math.floor(users / workers) + (worker < users % workers ? 1 : 0);
}
