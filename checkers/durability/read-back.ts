import type { WorkerResult } from "../../schema/results/run-files.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { type Connector, overruled } from "../../workloads/core/connector.ts";
import { type Random, shuffled } from "../../workloads/core/random.ts";
import { isFromEarlierRun } from "../../workloads/core/values.ts";
import { type ExpectedKey, fingerprint, type WriteLog } from "./write-log.ts";

type Durability = NonNullable<WorkerResult["durability"]>;
type Example = Durability["examples"][number];
type Value = string | null | typeof overruled;

/** Reads the current value of a key. */
export interface KeyReader {
  /** The ordinals of the members that can be queried. Null lets the connector choose the member. */
  readonly members: readonly (number | null)[];
  /** @throws Error if the value cannot be read now */
  read(key: string, member: number | null): Promise<Value>;
}

/** Returns a reader that uses the connector's read-back method, or undefined if the connector has none. */
export function createKeyReader(connector: Connector, endpoints: readonly Endpoint[]): KeyReader | undefined {
  const { readBack, readBackAt } = connector;
  if (readBackAt !== undefined) {
    const members = endpoints.map(({ ordinal }) => ordinal);
    return { members, read: (key, member) => readBackAt.call(connector, key, member ?? 0) };
  }
  return readBack && { members: [null], read: (key) => readBack.call(connector, key) };
}

export interface ReadBackOptions {
  readonly run: string;
  /** The members that may not support the read. Their answers count only if they return one of the written values. */
  readonly unconfirmed?: readonly number[];
  /** The values that earlier runs left, by key. See `Connector.earlierWrites`. */
  readonly earlierWrites?: ReadonlyMap<string, string> | undefined;
  /** Selects the keys to read if there are too many, and their order. */
  readonly random: Random;
  /** Returns the fraction of the read-back time limit that has elapsed. Reading stops at 1. */
  readonly timePassed: () => number;
  /** Waits between two rounds. */
  readonly pause: () => Promise<void>;
}

const maxExamples = 10;
/** The maximum number of concurrent requests. */
const maxConcurrentRequests = 96;
/** After this many consecutive failures, a member is not queried again until the next round. */
const maxConsecutiveFailures = 8;
/** The fraction of the time limit that the first round may use. The rest lets members that lack a write catch up. */
const firstRoundShare = 0.5;

/**
 * The largest network in which each key is read from every member. In larger networks, it is read from a sample of
 * members.
 */
const maxMembersWithoutSampling = 100;
/** The minimum number of members to query per key, and of keys to read per member. */
const minSample = { members: 20, keys: 3 };

/** A key and the latest value that each member returned for it. */
interface KeyCheck {
  readonly expected: ExpectedKey;
  /** The members to query first. */
  readonly members: KeyReader["members"];
  found: ReadonlyMap<number | null, Value>;
  /** The reason why no member has returned a value. Undefined until a member is queried. */
  problem: string | undefined;
}

const expectedEarlier = ([key, value]: readonly [string, string]): ExpectedKey => ({
  key,
  possible: new Set([fingerprint(value)]),
  shows: { writes: 0, deletes: 0 },
  isEarlier: true,
});

const isExpected = ({ possible }: ExpectedKey, value: Value): boolean =>
  value === overruled || possible.has(fingerprint(value));

/**
 * Reads written keys back and compares them with the expected values. Each key is read from every member, or from a
 * rotating sample of members in a large network. Keys that a member lacks or fails to return are reread until all
 * responding members have them or time runs out. Keys that no member returns count as unread and do not affect the
 * result. Keys that were not reached in time are omitted.
 *
 * @returns the result, and the reasons why keys could not be read
 */
export async function checkDurability(
  log: WriteLog,
  reader: KeyReader,
  options: ReadBackOptions,
): Promise<{ result: Durability; reasons: string[] }> {
  const keys = [...Array.from(options.earlierWrites ?? [], expectedEarlier), ...log.selectKeys(options.random)];
  const memberCount = reader.members.length;
  const needed = Math.max(minSample.members, Math.ceil((minSample.keys * memberCount) / keys.length));
  const perKey = memberCount <= maxMembersWithoutSampling ? memberCount : Math.min(memberCount, needed);
  const order = perKey < memberCount ? shuffled(reader.members, options.random) : reader.members;
  const checks = keys.map((expected, index): KeyCheck => {
    const members = Array.from({ length: perKey }, (_, place) => order[(index * perKey + place) % memberCount] ?? null);
    return { expected, members, found: new Map(), problem: undefined };
  });
  let open: readonly KeyCheck[] = checks;
  for (let round = 0; open.length > 0 && options.timePassed() < 1; round += 1) {
    if (round > 0) await options.pause();
    const until = round === 0 ? firstRoundShare : 1;
    await readKeys(open, reader, () => options.timePassed() < until);
    for (const member of options.unconfirmed ?? []) discardIfUnsupported(checks, member);
    const responding = new Set(checks.flatMap(({ found }) => [...found.keys()]));
    const lacksAnswer = ({ members, found }: KeyCheck) =>
      found.size === 0 || members.some((member) => responding.has(member) && !found.has(member));
    open = open.filter((check) => lacksAnswer(check) || mismatches(check).length > 0);
  }
  const problems = checks.flatMap(({ found, problem }) => (found.size === 0 && problem !== undefined ? [problem] : []));
  const read = checks.filter(({ found }) => found.size > 0);
  return {
    result: {
      ...log.acknowledged,
      keysUnread: problems.length,
      ...resultOf(read, reader, options.run),
      ...(perKey < memberCount && { membersPerKey: perKey }),
    },
    reasons: [...new Set(problems)].slice(0, maxExamples),
  };
}

/** A program that does not know a path answers 404 for every key, which must not count as lost writes. */
function discardIfUnsupported(checks: readonly KeyCheck[], member: number): void {
  const hasValue = ({ expected, found }: KeyCheck): boolean => {
    const value = found.get(member);
    return value != null && isExpected(expected, value);
  };
  if (checks.some(hasValue)) return;
  for (const check of checks) check.found = new Map([...check.found].filter(([other]) => other !== member));
}

/** Returns the members that returned an unexpected value for the key, each with that value. */
const mismatches = ({
  expected,
  found,
}: Pick<KeyCheck, "expected" | "found">): [member: number | null, value: Value][] =>
  [...found].filter(([, value]) => !isExpected(expected, value));

function resultOf(
  read: readonly KeyCheck[],
  reader: KeyReader,
  run: string,
): Omit<Durability, "acknowledged" | "acknowledgedUpdates" | "acknowledgedDeletes" | "keysUnread"> {
  const sum = (pick: (check: KeyCheck) => number): number => read.reduce((total, check) => total + pick(check), 0);
  const wrong = read.filter((check) => mismatches(check).length > 0);
  const isLost = (check: KeyCheck): boolean => mismatches(check).length === check.found.size;
  const overruledKeys = read.filter(({ found }) => [...found.values()].includes(overruled)).length;
  const members = reader.members.flatMap((member) => member ?? []);
  const own = read.filter(({ expected }) => !expected.isEarlier);
  const wrongEarlier = wrong.filter(({ expected }) => expected.isEarlier);
  const lostEarlier = wrongEarlier.filter(isLost).length;
  const answered = Map.groupBy(
    own.flatMap(({ found }) => [...found.keys()]),
    (member) => member,
  );
  const lacks = Map.groupBy(wrong.flatMap(mismatches), ([member]) => member);
  return {
    keysChecked: own.length,
    lost: wrong.filter(isLost).length,
    ...(own.length < read.length && {
      earlier: { keys: read.length - own.length, lost: lostEarlier, missing: wrongEarlier.length - lostEarlier },
    }),
    ...(overruledKeys > 0 && { overruled: overruledKeys }),
    sample: {
      writes: sum(({ expected }) => expected.shows.writes),
      updates: sum(({ expected }) => expected.shows.updates ?? 0),
      deletes: sum(({ expected }) => expected.shows.deletes),
    },
    ...(members.length > 0 && {
      missing: wrong.filter((check) => !isLost(check)).length,
      members: members.map((ordinal) => ({
        ordinal,
        keys: answered.get(ordinal)?.length ?? 0,
        lacks: lacks.get(ordinal)?.length ?? 0,
      })),
    }),
    examples: [...wrong.filter(isLost), ...wrong.filter((check) => !isLost(check))]
      .slice(0, maxExamples)
      .map((check) => exampleOf(check, run)),
  };
}

function exampleOf(check: KeyCheck, run: string): Example {
  const wrong = mismatches(check).map(([member, value]) => ({ member, value: value as string | null }));
  const found = wrong[0]?.value ?? null;
  return {
    key: check.expected.key,
    expected: [...check.expected.possible].map((value) => value ?? "(absent)"),
    found: fingerprint(found),
    ...(isFromEarlierRun(found, run) && { earlierRun: true }),
    members: wrong.flatMap(({ member }) => member ?? []),
    lost: wrong.length === check.found.size,
  };
}

async function readKeys(checks: readonly KeyCheck[], reader: KeyReader, timeLeft: () => boolean): Promise<void> {
  const failures = new Map<number | null, number>();
  /** Reads a key from one member into `found`. Returns the error message if the read failed. */
  const query = async (key: string, member: number | null, found: Map<number | null, Value>) => {
    const failed = failures.get(member) ?? 0;
    if (failed >= maxConsecutiveFailures) return "members do not answer";
    try {
      found.set(member, await reader.read(key, member));
      failures.set(member, 0);
      return undefined;
    } catch (error) {
      failures.set(member, failed + 1);
      return error instanceof Error ? error.message : String(error);
    }
  };
  const remaining = checks.values();
  const work = async (): Promise<void> => {
    while (timeLeft()) {
      const { value: check, done } = remaining.next();
      if (done) return;
      // Earlier results are kept: a member that lacked the write and no longer responds has not been shown to have
      // caught up.
      const found = new Map(check.found);
      const queryAll = (members: KeyReader["members"]) =>
        Promise.all(members.map((member) => query(check.expected.key, member, found)));
      const queried = new Set([...check.members, ...mismatches(check).map(([member]) => member)]);
      const problems = await queryAll([...queried]);
      // A sample of members cannot prove that a write is lost, so the other members are queried until one has it.
      const isFound = () => mismatches({ ...check, found }).length < found.size;
      const others = isFound() ? [] : reader.members.filter((member) => !queried.has(member));
      while (others.length > 0 && !isFound()) await queryAll(others.splice(0, check.members.length));
      check.problem = problems.find((problem) => problem !== undefined);
      check.found = found;
    }
  };
  const concurrency = Math.max(1, Math.floor(maxConcurrentRequests / (checks[0]?.members.length ?? 1)));
  await Promise.all(Array.from({ length: concurrency }, work));
}
