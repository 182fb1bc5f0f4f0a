import { createHash } from "node:crypto";
import type { SearchRange } from "../../schema/study/quantities.ts";
import { isAt, type Settings, type StudyRun } from "../../schema/study/record.ts";
import { search, trialsOf } from "./limit-search.ts";

/** The runs that a study is made of; see `LoadedStudy`. */
export interface Plan<Point extends Planned> {
  readonly points: readonly Point[];
  readonly repeat: number;
  readonly seed: number;
  readonly find?: SearchRange | undefined;
  readonly deploysEveryRun?: boolean;
}

/**
 * The settings to run next; undefined when the study is complete. They follow from the runs so far alone, so that a study goes
 * on wherever its command ended.
 */
export function nextSettings<Point extends Planned>(
  { points, repeat, seed, find }: Plan<Point>,
  runs: readonly StudyRun[],
): { readonly point: Point; readonly settings: Settings } | undefined {
  if (find === undefined) {
    const point = nextPoint(points, runs, { repeat, seed });
    return point && { point, settings: point.settings };
  }
  // One search after the other: each begins where the last has left the network, and a limit is not a matter of an hour.
  for (const point of points) {
    const { next } = search(trialsOf(runs.filter(isAt(point.settings)), find), find);
    if (next !== undefined) return { point, settings: { ...point.settings, [find.most]: find.text(next) } };
  }
  return undefined;
}

/** Valid runs that a search takes as a rule; simulated ones took 12 to 20. */
const usualSearch = 15;
/** Time that a run and a change of the network take beside the load, until this study has shown it. */
const usualMs = { beside: 15_000, deployment: 40_000 };

/** Runs that are still to be made, networks to deploy for them, and how long all of it takes. */
export interface Outlook {
  readonly runs: number;
  readonly deployments: number;
  readonly ms: number;
}

/** @param loadMs How long the load of a run lasts */
export function outlook<Point extends Planned>(
  plan: Plan<Point>,
  runs: readonly StudyRun[],
  loadMs: (point: Point) => number,
): Outlook {
  const own = ({ settings }: Point) => runs.filter(isAt(settings)).length;
  const left = plan.points.map((point) =>
    plan.find === undefined
      ? runsLeft(point.settings, runs, plan.repeat)
      : nextSettings({ ...plan, points: [point] }, runs) === undefined
        ? 0
        : Math.max(2, usualSearch - own(point)),
  );
  const networks = new Set(plan.points.filter((_, index) => left[index] !== 0).map(({ deployment }) => deployment));
  const rounds = plan.find === undefined ? Math.max(0, ...left) : 1;
  const changes = networks.size > 1 ? networks.size * rounds : runs.length === 0 ? 1 : 0;
  const loads = plan.points.reduce((sum, point, index) => sum + (left[index] ?? 0) * loadMs(point), 0);
  const count = left.reduce((sum, one) => sum + one, 0);
  const deployments = plan.deploysEveryRun ? count : changes;
  const { beside, deployment } = besideLoad(plan, runs, loadMs);
  return { runs: count, deployments, ms: loads + count * beside + deployments * deployment };
}

/** Mean time that the runs so far took beside their load, and more where the network changed. */
function besideLoad<Point extends Planned>(
  { points }: Plan<Point>,
  runs: readonly StudyRun[],
  loadMs: (point: Point) => number,
): typeof usualMs {
  const times = (deployed: boolean): number[] =>
    runs
      .filter((run) => run.deployed === deployed)
      .flatMap((run) => {
        const point = points.find(({ settings }) => isAt(settings)(run));
        return point === undefined || run.tookMs === null ? [] : run.tookMs - loadMs(point);
      });
  const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length;
  const stayed = times(false);
  const changed = times(true);
  const beside = stayed.length === 0 ? usualMs.beside : mean(stayed);
  return { beside, deployment: changed.length === 0 ? usualMs.deployment : Math.max(0, mean(changed) - beside) };
}

/** A combination of values that is to be run, and what has to be deployed for it. */
export interface Planned {
  readonly settings: Settings;
  /** The same for all that one deployed network serves. */
  readonly deployment: string;
}

/** Invalid runs of one combination after which it is given up. */
export const mostInvalid = 3;

const isValid = ({ verdict }: Pick<StudyRun, "verdict">): boolean => verdict !== "invalid";

/** Valid runs that are still to be made of a combination; none once it is given up. */
export function runsLeft(settings: Settings, runs: readonly StudyRun[], repeat: number): number {
  const own = runs.filter(isAt(settings));
  const valid = own.filter(isValid).length;
  return own.length - valid >= mostInvalid ? 0 : Math.max(0, repeat - valid);
}

/**
 * The combination to run next, or undefined when all are done. Every combination has its first run before any has its
 * second. Within such a round the order is drawn from the seed, network by network: a slow hour must not look like an effect
 * of what varies, and a network is deployed once a round.
 *
 * @param runs The runs so far; nothing else is remembered, so an interrupted study goes on as if nothing had happened
 */
export function nextPoint<Point extends Planned>(
  points: readonly Point[],
  runs: readonly StudyRun[],
  { repeat, seed }: { readonly repeat: number; readonly seed: number },
): Point | undefined {
  const left = new Map(points.map((point) => [point, runsLeft(point.settings, runs, repeat)]));
  const most = Math.max(0, ...left.values());
  if (most === 0) return undefined;
  const round = repeat - most;
  const last = runs.at(-1);
  const deployed = points.find(({ settings }) => last !== undefined && isAt(settings)(last))?.deployment;
  const order = (point: Point): string =>
    [
      point.deployment === deployed ? 0 : 1,
      drawn(`${seed} ${round} ${point.deployment}`),
      String(runs.filter(isAt(point.settings)).length).padStart(6, "0"), // what was invalid is repeated after the others
      drawn(`${seed} ${round} ${JSON.stringify(point.settings)}`),
    ].join();
  return points
    .filter((point) => left.get(point) === most)
    .map((point) => ({ point, key: order(point) }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))[0]?.point;
}

/** A place in an order that looks random, and is always the same. */
const drawn = (text: string): string => createHash("sha256").update(text).digest("hex");

/** With fewer runs of a combination nobody sees how much they vary. */
const leastRepeat = 2;

/**
 * The most telling part of a study that fits into a time: with fewer repetitions at first, then without the values in the
 * middle, since the ends of each range show an effect best.
 *
 * @param vary Values of each field, in their order
 * @param loadMs How long the load of a run lasts
 */
export function withinBudget<Point extends Planned>(
  plan: Plan<Point>,
  runs: readonly StudyRun[],
  { vary, loadMs, budgetMs }: Budget<Point>,
): Plan<Point> {
  const fits = (part: Plan<Point>): boolean => outlook(part, runs, loadMs).ms <= budgetMs;
  const ranked = plan.points
    .map((point) => ({ point, rank: distanceFromEnds(point, vary) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ point }) => point);
  let part = plan;
  while (!fits(part) && part.repeat > leastRepeat) part = { ...part, repeat: part.repeat - 1 };
  for (let count = ranked.length - 1; !fits(part) && count > 0; count -= 1) {
    part = { ...part, points: ranked.slice(0, count) };
  }
  return part;
}

interface Budget<Point> {
  readonly vary: Readonly<Record<string, readonly string[]>>;
  readonly loadMs: (point: Point) => number;
  readonly budgetMs: number;
}

/** Steps from each value to the nearer end of its list, added up. */
const distanceFromEnds = ({ settings }: Planned, vary: Budget<Planned>["vary"]): number =>
  Object.entries(vary).reduce((sum, [path, values]) => {
    const place = values.indexOf(settings[path] ?? "");
    return sum + Math.min(place, values.length - 1 - place);
  }, 0);
