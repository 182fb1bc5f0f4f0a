import type { Connection } from "../checkers/judgement.ts";
import type { CompleteRun } from "../measured-run.ts";

/** The connections between members at one time. */
export interface Connections {
  readonly size: number;
  /** Equal sets of connections have equal keys. */
  readonly key: string;
  has(connection: Connection): boolean;
}

/** Returns the connections at a time in Unix milliseconds, or undefined if they are unknown. */
export type ConnectionsAt = (atMs: number) => Connections | undefined;

const nameOf = ([one, other]: Connection): string => `${Math.min(one, other)}-${Math.max(one, other)}`;

/** Returns the connections of a run, as the first checker that knows them reports them. */
export const connectionsOf =
  ({ checked }: CompleteRun): ConnectionsAt =>
  (atMs) => {
    const found = checked.map(({ judgement }) => judgement.connectionsAt?.(atMs)).find((one) => one !== undefined);
    if (found === undefined) return undefined;
    const names = new Set(found.map(nameOf));
    return { size: names.size, key: [...names].sort().join(), has: (connection) => names.has(nameOf(connection)) };
  };

/** Returns the pairs of members that are connected, or all pairs if the connections are unknown. */
export const pairsOf = <Member extends { readonly ordinal: number }>(
  members: readonly Member[],
  connections: Connections | undefined,
): (readonly [Member, Member])[] =>
  members
    .flatMap((one, index) => members.slice(index + 1).map((other) => [one, other] as const))
    .filter(([one, other]) => connections?.has([one.ordinal, other.ordinal]) ?? true);
