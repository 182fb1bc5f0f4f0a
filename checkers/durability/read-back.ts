import type { WorkerResult } from "../../schema/results/run-files.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { type Connector, overruled } from "../../workloads/core/connector.ts";
import { type Random, shuffled } from "../../workloads/core/random.ts";
import { isFromEarlierRun } from "../../workloads/core/values.ts";
import { type KeyAnswers, MemberComparison } from "./member-comparison.ts";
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
interface KeyCheck extends KeyAnswers {
  /** The members to query first. */
  readonly members: KeyReader["members"];
  found: ReadonlyMap<number | null, Value>;
  answered: ReadonlySet<number | null>;
  readAt: number;
  /** The reason why no member has returned a value. Undefined until a member is queried. */
  problem: string | undefined;
}

const expectedEarlier = ([key, value]: readonly [string, string]): ExpectedKey => ({
  key,
  possible: new Set([fingerprint(value)]),
  shows: { writes: 0, deletes: 0 },
  isEarlier: true,
});

const wasWritten = ({ possible }: ExpectedKey, value: Value): boolean =>
  value === overruled || possible.has(fingerprint(value));

const isExpected = (expected: ExpectedKey, value: Value): boolean =>
  expected.isUnacknowledged ?? wasWritten(expected, value);

/** Alternates between the two lists, so that a slow network still answers for some keys of each. No key is listed twice. */
function interleave(acknowledged: readonly ExpectedKey[], uncertain: readonly ExpectedKey[]): ExpectedKey[] {
  const length = Math.max(acknowledged.length, uncertain.length);
  const all = Array.from({ length }, (_, index) => [acknowledged[index] ?? [], uncertain[index] ?? []]).flat(2);
  return [...new Map(all.map((expected) => [expected.key, expected])).values()];
}

/**
 * Reads written keys back, and compares the members' values with the expected ones and with each other. Each key is
 * read from every member, or from a rotating sample of members in a large network. A key is reread until all responding
 * members have the same allowed value or time runs out. Keys that no member returns count as unread and do not affect
 * the result. Keys that were not reached in time are omitted.
 *
 * @returns the result, and the reasons why keys could not be read
 */
export async function checkDurability(
  log: WriteLog,
  reader: KeyReader,
  options: ReadBackOptions,
): Promise<{ result: Durability; reasons: string[] }> {
  const memberCount = reader.members.length;
  const sample = log.selectKeys(options.random);
  const comparison = new MemberComparison(memberCount > 1 ? log.uncertain() : [], options.random);
  const earlier = Array.from(options.earlierWrites ?? [], expectedEarlier);
  const checks = assignMembers([...earlier, ...interleave(sample, comparison.keys)], reader, options.random);
  const perKey = checks[0]?.members.length ?? memberCount;
  const compared = new Set<string>();
  let open: readonly KeyCheck[] = checks;
  for (let round = 0; open.length > 0 && options.timePassed() < 1; round += 1) {
    if (round > 0) await options.pause();
    const until = round === 0 ? firstRoundShare : 1;
    await readKeys(open, reader, options.timePassed, until);
    for (const member of options.unconfirmed ?? []) discardIfUnsupported(checks, member);
    const responding = new Set(checks.flatMap(({ found }) => [...found.keys()]));
    const lacksAnswer = ({ members, found }: KeyCheck) =>
      found.size === 0 || members.some((member) => responding.has(member) && !found.has(member));
    for (const check of open) if (check.found.size > 1 && !lacksAnswer(check)) compared.add(check.expected.key);
    open = open.filter((check) => comparison.observe(check) || lacksAnswer(check) || mismatches(check).length > 0);
  }
  const owed = checks.filter(({ expected }) => !expected.isUnacknowledged);
  const problems = owed.flatMap(({ found, problem }) => (found.size === 0 && problem !== undefined ? [problem] : []));
  const read = owed.filter(({ found }) => found.size > 0);
  const allowed = checks.filter((check) => mismatches(check).length === 0);
  const differences = comparison.result(allowed, compared);
  return {
    result: {
      ...log.acknowledged,
      keysUnread: problems.length,
      ...resultOf(read, reader, options.run),
      ...(perKey < memberCount && { membersPerKey: perKey }),
      ...(differences !== undefined && { comparison: differences }),
    },
    reasons: [...new Set(problems)].slice(0, maxExamples),
  };
}

function assignMembers(keys: readonly ExpectedKey[], { members: all }: KeyReader, random: Random): KeyCheck[] {
  const owed = keys.filter(({ isUnacknowledged }) => !isUnacknowledged).length;
  const needed = Math.max(minSample.members, Math.ceil((minSample.keys * all.length) / owed));
  const perKey = all.length <= maxMembersWithoutSampling ? all.length : Math.min(all.length, needed);
  const order = perKey < all.length ? shuffled(all, random) : all;
  // The keys with acknowledged writes rotate separately, so that they reach every member.
  const turns = { owed: 0, others: 0 };
  return keys.map((expected) => {
    const turn = turns[expected.isUnacknowledged ? "others" : "owed"]++;
    const members = Array.from({ length: perKey }, (_, place) => order[(turn * perKey + place) % all.length] ?? null);
    return { expected, members, found: new Map(), answered: new Set(), readAt: 0, problem: undefined };
  });
}

/** A program that does not know a path answers 404 for every key, which must not count as lost writes. */
function discardIfUnsupported(checks: readonly KeyCheck[], member: number): void {
  const hasValue = ({ expected, found }: KeyCheck): boolean => {
    const value = found.get(member);
    return value != null && wasWritten(expected, value);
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

async function readKeys(
  checks: readonly KeyCheck[],
  reader: KeyReader,
  timePassed: () => number,
  until: number,
): Promise<void> {
  // Some stores answer a read of an absent key with an error, which must not keep the other keys from being read.
  const consecutiveFailures = { owed: new Map<number | null, number>(), others: new Map<number | null, number>() };
  /** Reads a key from one member into `found`. Returns the error message if the read failed. */
  const query = async (
    { key, isUnacknowledged }: ExpectedKey,
    member: number | null,
    found: Map<number | null, Value>,
  ) => {
    const failures = consecutiveFailures[isUnacknowledged ? "others" : "owed"];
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
    while (timePassed() < until) {
      const { value: check, done } = remaining.next();
      if (done) return;
      const latest = new Map<number | null, Value>();
      // Earlier results are kept: a member that lacked the write and no longer responds has not been shown to have
      // caught up.
      const allFound = () => new Map([...check.found, ...latest]);
      const queryAll = (members: KeyReader["members"]) =>
        Promise.all(members.map((member) => query(check.expected, member, latest)));
      const queried = new Set([...check.members, ...check.found.keys()]);
      const problems = await queryAll([...queried]);
      // A sample of members cannot prove that a write is lost, so the other members are queried until one has it.
      const isFound = () => [...allFound().values()].some((value) => isExpected(check.expected, value));
      const others = isFound() ? [] : reader.members.filter((member) => !queried.has(member));
      while (others.length > 0 && !isFound()) await queryAll(others.splice(0, check.members.length));
      check.problem = problems.find((problem) => problem !== undefined);
      check.found = allFound();
      check.answered = new Set(latest.keys());
      check.readAt = timePassed();
    }
  };
  const concurrency = Math.max(1, Math.floor(maxConcurrentRequests / (checks[0]?.members.length ?? 1)));
  await Promise.all(Array.from({ length: concurrency }, work));
}
