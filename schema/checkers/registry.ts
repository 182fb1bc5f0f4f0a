import type { BuiltInViolationKind, RegisteredChecker } from "./definition.ts";
import type { MeasuredSystem } from "./measured-system.ts";

let builtIn: readonly RegisteredChecker[] | undefined;
const added: RegisteredChecker[] = [];

/** Sets the built-in checkers. They depend on this folder, so the entry points pass them in. */
export function setBuiltInCheckers(checkers: readonly RegisteredChecker[]): void {
  builtIn = checkers;
}

/**
 * Returns the checkers that come with Orrery.
 *
 * @throws Error if the entry point has not set them, because a run could otherwise pass without being checked
 */
export function registeredBuiltInCheckers(): readonly RegisteredChecker[] {
  if (builtIn === undefined)
    throw new Error("no checkers are registered; the entry point must call registerBuiltInCheckers() first");
  return builtIn;
}

/** Registers a checker of the user's project. Returns a function that removes it again. */
export function addChecker<Definition extends RegisteredChecker>(checker: Definition): () => void {
  added.push(checker);
  return () => void added.splice(added.indexOf(checker), 1);
}

export const allCheckers = (): readonly RegisteredChecker[] => [...registeredBuiltInCheckers(), ...added];

/** Returns the checkers that apply to a system. */
export const checkersOf = (system: MeasuredSystem): readonly RegisteredChecker[] =>
  allCheckers().filter((checker) => checker.appliesTo?.(system) ?? true);

/** Returns the checkers of the user's project that apply to a system. */
export const addedCheckersOf = (system: MeasuredSystem): readonly RegisteredChecker[] =>
  checkersOf(system).filter((checker) => added.includes(checker));

/** Returns the kinds of violations that some checkers can report, by name. */
export const violationKinds = (checkers = allCheckers()): ReadonlyMap<string, BuiltInViolationKind> =>
  new Map(checkers.flatMap(({ violations = {} }) => Object.entries(violations)));

/** Returns the kind of violation on a metric that no objective can allow, if there is one. */
export const strictViolationOf = (metric: string, checkers = allCheckers()): BuiltInViolationKind | undefined =>
  [...violationKinds(checkers).values()].find((kind) => kind.strict && kind.metric === metric);
