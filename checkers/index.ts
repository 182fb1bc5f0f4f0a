import type { MeasuredSystem } from "../schema/objectives/metrics.ts";
import { chain } from "./chain/checker.ts";
import type { BuiltInChecker, BuiltInViolationKind, PropertyDefinition } from "./checker.ts";
import { delivery } from "./delivery/checker.ts";
import { durability } from "./durability/checker.ts";
import { linearizability } from "./linearizability/checker.ts";
import { replication } from "./replication/checker.ts";
import { serviceRecovery } from "./service-recovery/checker.ts";

/** The checkers that come with Orrery, in the order in which they record and are reported. */
export const builtInCheckers: readonly BuiltInChecker[] = [
  chain,
  durability,
  linearizability,
  replication,
  delivery,
  serviceRecovery,
];

/** The fields with which the definition of a system selects and configures these checkers. */
export interface CheckedSystem {
  /**
   * The system promises that the operations on a key are linearizable. Its connector must report keys and values, and give each
   * worker its own keys, because only the times of one worker come from one clock.
   */
  readonly linearizable?: true;
  /** The members measure the delivery of each other's writes, and the connector collects their reports. */
  readonly reportsDelivery?: true;
  /** The members keep a chain of blocks, and the connector's module exports `blocks`. */
  readonly hasBlocks?: true;
  /**
   * The operations that these metrics judge: writes that are read back, writes that are read back from each member, reads that must
   * return the latest value, writes that appear in the members' feeds, and transactions. An empty list means that the system cannot be measured
   * for the metric. The default is any operation, or any write; for `missing_writes` it is the list of `lost_writes`. A system with
   * `hasBlocks` is a replicated log if it has a list for `lost_entries`.
   */
  readonly judged?: Readonly<
    Partial<
      Record<
        "lost_writes" | "missing_writes" | "linearizable" | "replication" | "lost_transactions" | "lost_entries",
        readonly string[]
      >
    >
  >;
}

const added: BuiltInChecker[] = [];

/** Registers a checker of the user's project. Returns a function that removes it again. */
export function addChecker(checker: BuiltInChecker): () => void {
  added.push(checker);
  return () => void added.splice(added.indexOf(checker), 1);
}

export const allCheckers = (): readonly BuiltInChecker[] => [...builtInCheckers, ...added];

/** Returns the checkers that apply to a system. */
export const checkersOf = (system: MeasuredSystem): readonly BuiltInChecker[] =>
  allCheckers().filter((checker) => checker.appliesTo?.(system) ?? true);

/** Returns the checkers of the user's project that apply to a system. */
export const addedCheckersOf = (system: MeasuredSystem): readonly BuiltInChecker[] =>
  checkersOf(system).filter((checker) => added.includes(checker));

type Declared = Pick<BuiltInChecker, "name" | "title" | "properties">;

/** Returns the properties of a checker. A checker that declares none has one, with its own name. */
export const propertiesOf = ({ name, title, properties }: Declared): Readonly<Record<string, PropertyDefinition>> =>
  properties ?? { [name]: { title } };

/** Returns the name of the property that a kind of violation violates. */
export const violatedProperty = (checker: Declared, kind: BuiltInViolationKind): string | undefined =>
  kind.property ?? Object.keys(propertiesOf(checker))[0];

/** Returns the kinds of violations that some checkers can report, by name. */
export const violationKinds = (checkers = allCheckers()): ReadonlyMap<string, BuiltInViolationKind> =>
  new Map(checkers.flatMap(({ violations = {} }) => Object.entries(violations)));

/** Returns the kind of violation on a metric that no objective can allow, if there is one. */
export const strictViolationOf = (metric: string, checkers = allCheckers()): BuiltInViolationKind | undefined =>
  [...violationKinds(checkers).values()].find((kind) => kind.strict && kind.metric === metric);
