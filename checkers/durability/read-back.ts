import type { WorkerResult } from "../../schema/results/run-files.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { type Connector, overruled } from "../../workloads/core/connector.ts";
import { type Random, shuffled } from "../../workloads/core/random.ts";
import { isOfEarlierRun } from "../../workloads/core/values.ts";
import { type ExpectedKey, fingerprint, type WriteLog } from "./write-log.ts";

type Durability = NonNullable<WorkerResult["durability"]>;
type Example = Durability["examples"][number];
type Value = string | null | typeof overruled;

/** Reads the present value of a key. */
export interface Reader {
  /** Who can be asked; null stands for whichever member the connector chooses. */
  readonly members: readonly (number | null)[];
  /** @throws Error if the value cannot be read now */
  read(key: string, member: number | null): Promise<Value>;
}

/** The connector's way to read keys back; undefined where it has none. */
export function readerOf(connector: Connector, endpoints: readonly Endpoint[]): Reader | undefined {
  const { readBack, readBackAt } = connector;
  if (readBackAt !== undefined) {
    const members = endpoints.map(({ ordinal }) => ordinal);
    return { members, read: (key, member) => readBackAt.call(connector, key, member ?? 0) };
  }
  return readBack && { members: [null], read: (key) => readBack.call(connector, key) };
}

export interface ReadBackOptions {
  readonly run: string;
  /** Chooses the keys that are read where there are too many, and their order. */
  readonly random: Random;
  /** Part of the time for reading back that has passed; none is left at 1. */
  readonly timePassed: () => number;
  /** Between two rounds. */
  readonly pause: () => Promise<void>;
}

const mostExamples = 10;
/** Requests in flight at a time. */
const mostRequests = 96;
/** A member that failed so often without an answer in between is asked again only in the next round. */
const mostFailures = 8;
/** Part of the time that the first round may take: members that lack a write need the rest to catch up. */
const firstRound = 0.5;

/** A key is read from every member of a network up to this size, and from a sample of a larger one. */
const mostAskedAll = 100;
/** The smallest sample of members for a key, and the fewest keys that each member is asked for. */
const sample = { members: 20, keys: 3 };

/** A key and the members' latest answers for it. */
interface Look {
  readonly expected: ExpectedKey;
  /** The members that are asked first. */
  readonly members: Reader["members"];
  found: ReadonlyMap<number | null, Value>;
  /** Why no member has returned its value; undefined until a member is queried. */
  problem: string | undefined;
}

const isExpected = ({ possible }: ExpectedKey, value: Value): boolean =>
  value === overruled || possible.has(fingerprint(value));

/**
 * Reads written keys back from every member, or from a rotating sample of a large network, and compares.
 * Keys that some member lacks are read again until all members that
 * answer have them, or the time is over. Keys that no member returns count as unread, and nothing is concluded from
 * them; keys for which there was no time are left out.
 *
 * @returns the result, and why keys could not be read
 */
export async function checkDurability(
  log: WriteLog,
  reader: Reader,
  options: ReadBackOptions,
): Promise<{ result: Durability; reasons: string[] }> {
  const keys = log.chosen(options.random);
  const all = reader.members.length;
  const needed = Math.max(sample.members, Math.ceil((sample.keys * all) / keys.length));
  const perKey = all <= mostAskedAll ? all : Math.min(all, needed);
  const order = perKey < all ? shuffled(reader.members, options.random) : reader.members;
  const looks = keys.map((expected, index): Look => {
    const members = Array.from({ length: perKey }, (_, place) => order[(index * perKey + place) % all] ?? null);
    return { expected, members, found: new Map(), problem: undefined };
  });
  let open: readonly Look[] = looks;
  for (let round = 0; open.length > 0 && options.timePassed() < 1; round += 1) {
    if (round > 0) await options.pause();
    const until = round === 0 ? firstRound : 1;
    await lookAtAll(open, reader, () => options.timePassed() < until);
    open = open.filter(({ expected, found }) => found.size === 0 || lacking({ expected, found }).length > 0);
  }
  const problems = looks.flatMap(({ found, problem }) => (found.size === 0 && problem !== undefined ? [problem] : []));
  const read = looks.filter(({ found }) => found.size > 0);
  return {
    result: {
      ...log.acknowledged,
      keysUnread: problems.length,
      ...resultOf(read, reader, options.run),
      ...(perKey < all && { membersPerKey: perKey }),
    },
    reasons: [...new Set(problems)].slice(0, mostExamples),
  };
}

/** Members that answered with a value that the key cannot have. */
const lacking = ({ expected, found }: Pick<Look, "expected" | "found">): [member: number | null, value: Value][] =>
  [...found].filter(([, value]) => !isExpected(expected, value));

function resultOf(
  read: readonly Look[],
  reader: Reader,
  run: string,
): Omit<Durability, "acknowledged" | "acknowledgedDeletes" | "keysUnread"> {
  const sum = (pick: (look: Look) => number): number => read.reduce((total, look) => total + pick(look), 0);
  const wrong = read.filter((look) => lacking(look).length > 0);
  const isLost = (look: Look): boolean => lacking(look).length === look.found.size;
  const overruledKeys = read.filter(({ found }) => [...found.values()].includes(overruled)).length;
  const members = reader.members.flatMap((member) => member ?? []);
  const answered = Map.groupBy(
    read.flatMap(({ found }) => [...found.keys()]),
    (member) => member,
  );
  const lacks = Map.groupBy(wrong.flatMap(lacking), ([member]) => member);
  return {
    keysChecked: read.length,
    lost: wrong.filter(isLost).length,
    ...(overruledKeys > 0 && { overruled: overruledKeys }),
    sample: {
      writes: sum(({ expected }) => expected.shows.writes),
      deletes: sum(({ expected }) => expected.shows.deletes),
    },
    ...(members.length > 0 && {
      missing: wrong.filter((look) => !isLost(look)).length,
      members: members.map((ordinal) => ({
        ordinal,
        keys: answered.get(ordinal)?.length ?? 0,
        lacks: lacks.get(ordinal)?.length ?? 0,
      })),
    }),
    examples: [...wrong.filter(isLost), ...wrong.filter((look) => !isLost(look))]
      .slice(0, mostExamples)
      .map((look) => exampleOf(look, run)),
  };
}

function exampleOf(look: Look, run: string): Example {
  const wrong = lacking(look).map(([member, value]) => ({ member, value: value as string | null }));
  const found = wrong[0]?.value ?? null;
  return {
    key: look.expected.key,
    expected: [...look.expected.possible].map((value) => value ?? "(absent)"),
    found: fingerprint(found),
    ...(isOfEarlierRun(found, run) && { earlierRun: true }),
    members: wrong.flatMap(({ member }) => member ?? []),
    lost: wrong.length === look.found.size,
  };
}

async function lookAtAll(looks: readonly Look[], reader: Reader, timeLeft: () => boolean): Promise<void> {
  const failures = new Map<number | null, number>();
  /** @returns the reason why the member did not answer */
  const ask = async (key: string, member: number | null, found: Map<number | null, Value>) => {
    const failed = failures.get(member) ?? 0;
    if (failed >= mostFailures) return "members do not answer";
    try {
      found.set(member, await reader.read(key, member));
      failures.set(member, 0);
      return undefined;
    } catch (error) {
      failures.set(member, failed + 1);
      return error instanceof Error ? error.message : String(error);
    }
  };
  const left = looks.values();
  const work = async (): Promise<void> => {
    while (timeLeft()) {
      const { value: look, done } = left.next();
      if (done) return;
      // A member that lacked the write and no longer answers has not shown that it caught up.
      const found = new Map(look.found);
      const askAll = (members: Reader["members"]) =>
        Promise.all(members.map((member) => ask(look.expected.key, member, found)));
      const asked = new Set([...look.members, ...lacking(look).map(([member]) => member)]);
      const problems = await askAll([...asked]);
      // A sample cannot show that a write is lost, so the other members are asked until one has it.
      const isFound = () => lacking({ ...look, found }).length < found.size;
      const others = isFound() ? [] : reader.members.filter((member) => !asked.has(member));
      while (others.length > 0 && !isFound()) await askAll(others.splice(0, look.members.length));
      look.problem = problems.find((problem) => problem !== undefined);
      look.found = found;
    }
  };
  const atOnce = Math.max(1, Math.floor(mostRequests / (looks[0]?.members.length ?? 1)));
  await Promise.all(Array.from({ length: atOnce }, work));
}
