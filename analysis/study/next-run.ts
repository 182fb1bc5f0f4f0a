import { createHash } from "node:crypto";
import { attemptsIn, matchesSettings, type Settings, type StudyRun } from "../../schema/study/record.ts";
import type { SearchRange } from "../../schema/study/search-range.ts";
import { search, trialsOf } from "./limit-search.ts";

/** The planned runs of a study. See `LoadedStudy`. */
export interface StudyPlan<Point extends PlannedCombination> {
  readonly points: readonly Point[];
  readonly repeat: number;
  readonly seed: number;
  readonly find?: SearchRange | undefined;
  readonly deploysEveryRun?: boolean;
}

type Attempt = Pick<StudyRun, "settings" | "verdict" | "isDiscounted">;

/** The view of a free slot: the runs that other slots are executing, and the latest run on its own network. */
interface SlotView {
  readonly running?: readonly Pick<StudyRun, "settings">[];
  readonly last?: Attempt | undefined;
}

/** Counts the runs in progress as valid, so that no other slot starts them again. */
export const withRunning = (runs: readonly Attempt[], running: SlotView["running"] = []): Attempt[] => [
  ...runs,
  ...running.map(({ settings }) => ({ settings, verdict: "pass" as const })),
];

/**
 * Returns the settings to run next, or undefined if there are none until a run ends. They depend only on the runs so far, so
 * an interrupted study can be resumed.
 */
export function nextSettings<Point extends PlannedCombination>(
  { points, repeat, seed, find }: StudyPlan<Point>,
  runs: readonly StudyRun[],
  { running = [], last = runs.at(-1) }: SlotView = {},
): { readonly point: Point; readonly settings: Settings } | undefined {
  if (find === undefined) {
    const point = nextPoint(points, withRunning(runs, running), { repeat, seed }, last);
    return point && { point, settings: point.settings };
  }
  // Each search has one run at a time, and a slot finishes one search before the next, so that it reuses its network. A limit
  // is assumed not to change over the hours of a study.
  for (const point of points.filter(({ settings }) => !running.some(matchesSettings(settings)))) {
    const { next } = search(trialsOf(runs.filter(matchesSettings(point.settings)), find), find);
    if (next !== undefined) return { point, settings: { ...point.settings, [find.most]: find.text(next) } };
  }
  return undefined;
}

/** The typical number of valid runs in a limit search. Simulated searches needed 12 to 20. */
const typicalSearchRuns = 15;
/** The assumed overhead of a run and of a deployment, until this study has measured them. */
const defaultOverheadMs = { beside: 15_000, deployment: 40_000 };

/** An estimate of the remaining runs, the deployments that they need, and their total duration. */
export interface RemainingWork {
  readonly runs: number;
  readonly deployments: number;
  readonly ms: number;
}

/** @param loadMs Returns the duration of a run's load */
export function estimateRemainingWork<Point extends PlannedCombination>(
  plan: StudyPlan<Point>,
  runs: readonly StudyRun[],
  loadMs: (point: Point) => number,
): RemainingWork {
  const own = ({ settings }: Point) => runs.filter(matchesSettings(settings)).length;
  const left = plan.points.map((point) =>
    plan.find === undefined
      ? runsLeft(point.settings, runs, plan.repeat)
      : nextSettings({ ...plan, points: [point] }, runs) === undefined
        ? 0
        : Math.max(2, typicalSearchRuns - own(point)),
  );
  const networks = new Set(plan.points.filter((_, index) => left[index] !== 0).map(({ deployment }) => deployment));
  const rounds = plan.find === undefined ? Math.max(0, ...left) : 1;
  const changes = networks.size > 1 ? networks.size * rounds : runs.length === 0 ? 1 : 0;
  const loads = plan.points.reduce((sum, point, index) => sum + (left[index] ?? 0) * loadMs(point), 0);
  const count = left.reduce((sum, one) => sum + one, 0);
  const deployments = plan.deploysEveryRun ? count : changes;
  const { beside, deployment } = measureOverhead(plan, runs, loadMs);
  return { runs: count, deployments, ms: loads + count * beside + deployments * deployment };
}

/** Returns the mean overhead of the runs so far in addition to their load, and the extra time for a deployment. */
function measureOverhead<Point extends PlannedCombination>(
  { points }: StudyPlan<Point>,
  runs: readonly StudyRun[],
  loadMs: (point: Point) => number,
): typeof defaultOverheadMs {
  const times = (deployed: boolean): number[] =>
    runs
      .filter((run) => run.deployed === deployed)
      .flatMap((run) => {
        const point = points.find(({ settings }) => matchesSettings(settings)(run));
        return point === undefined || run.tookMs === null ? [] : run.tookMs - loadMs(point);
      });
  const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length;
  const stayed = times(false);
  const changed = times(true);
  const beside = stayed.length === 0 ? defaultOverheadMs.beside : mean(stayed);
  return {
    beside,
    deployment: changed.length === 0 ? defaultOverheadMs.deployment : Math.max(0, mean(changed) - beside),
  };
}

/** A combination of settings to run, and the deployment that it needs. */
export interface PlannedCombination {
  readonly settings: Settings;
  /** A key that is the same for all combinations that can share one deployed network. */
  readonly deployment: string;
}

/** The number of invalid runs after which a combination is abandoned. */
export const maxInvalidRuns = 3;

const isValid = ({ verdict }: Pick<StudyRun, "verdict">): boolean => verdict !== "invalid";

/** Returns the number of valid runs that a combination still needs, or 0 if it was abandoned. */
export function runsLeft(settings: Settings, runs: readonly Attempt[], repeat: number): number {
  const own = attemptsIn(runs).filter(matchesSettings(settings));
  const valid = own.filter(isValid).length;
  return own.length - valid >= maxInvalidRuns ? 0 : Math.max(0, repeat - valid);
}

/**
 * Returns the combination to run next, or undefined if all are done. Combinations run in rounds, so each has its first
 * run before any has its second. Within a round, the order is shuffled by the seed, so that a slow period of the
 * machine does not look like an effect of a setting. It is also grouped by network, so that each network is deployed
 * once per round.
 *
 * @param runs The runs so far. There is no other state, so an interrupted study resumes in the same order.
 * @param last The run whose network is deployed
 */
export function nextPoint<Point extends PlannedCombination>(
  points: readonly Point[],
  runs: readonly Attempt[],
  { repeat, seed }: { readonly repeat: number; readonly seed: number },
  last = runs.at(-1),
): Point | undefined {
  const left = new Map(points.map((point) => [point, runsLeft(point.settings, runs, repeat)]));
  const most = Math.max(0, ...left.values());
  if (most === 0) return undefined;
  const round = repeat - most;
  const deployed = points.find(({ settings }) => last !== undefined && matchesSettings(settings)(last))?.deployment;
  const order = (point: Point): string =>
    [
      point.deployment === deployed ? 0 : 1,
      shuffleKey(`${seed} ${round} ${point.deployment}`),
      // Combinations with invalid runs are retried after the others.
      String(runs.filter(matchesSettings(point.settings)).length).padStart(6, "0"),
      shuffleKey(`${seed} ${round} ${JSON.stringify(point.settings)}`),
    ].join();
  return points
    .filter((point) => left.get(point) === most)
    .map((point) => ({ point, key: order(point) }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))[0]?.point;
}

/** Returns a deterministic pseudorandom sort key. */
const shuffleKey = (text: string): string => createHash("sha256").update(text).digest("hex");

/** The minimum number of runs per combination that shows the run-to-run variation. */
const minRepeat = 2;

/**
 * Reduces a study to fit a time budget. Repetitions are reduced first. Then values in the middle of each range are
 * dropped, because the ends show an effect best.
 *
 * @param vary The values of each field, in order
 * @param loadMs Returns the duration of a run's load
 */
export function fitToBudget<Point extends PlannedCombination>(
  plan: StudyPlan<Point>,
  runs: readonly StudyRun[],
  { vary, loadMs, budgetMs }: TimeBudget<Point>,
): StudyPlan<Point> {
  const fits = (part: StudyPlan<Point>): boolean => estimateRemainingWork(part, runs, loadMs).ms <= budgetMs;
  const ranked = plan.points
    .map((point) => ({ point, rank: distanceFromEnds(point, vary) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ point }) => point);
  let part = plan;
  while (!fits(part) && part.repeat > minRepeat) part = { ...part, repeat: part.repeat - 1 };
  for (let count = ranked.length - 1; !fits(part) && count > 0; count -= 1) {
    part = { ...part, points: ranked.slice(0, count) };
  }
  return part;
}

interface TimeBudget<Point> {
  readonly vary: Readonly<Record<string, readonly string[]>>;
  readonly loadMs: (point: Point) => number;
  readonly budgetMs: number;
}

/** Returns the sum of the distances from each value to the nearer end of its list. */
const distanceFromEnds = ({ settings }: PlannedCombination, vary: TimeBudget<PlannedCombination>["vary"]): number =>
  Object.entries(vary).reduce((sum, [path, values]) => {
    const place = values.indexOf(settings[path] ?? "");
    return sum + Math.min(place, values.length - 1 - place);
  }, 0);
