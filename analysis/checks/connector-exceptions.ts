import { type ConnectorException, framesKey } from "../../schema/results/connector-exceptions.ts";
import type { Reason } from "../../schema/results/summary.ts";
import { plural } from "../report/format.ts";
import type { RunData } from "../results/read-run.ts";

/** Returns a warning for each place at which the user's connector threw an uncaught exception. */
export function connectorExceptionWarnings({ workers, conductor, environment }: RunData): Reason[] {
  const thrown = [
    ...workers.flatMap(({ result }) => result.connectorExceptions ?? []).map((one) => ({ ...one, by: "a driver" })),
    ...(conductor?.connectorExceptions ?? []).map((one) => ({ ...one, by: "the conductor" })),
  ];
  const placeOf = (exception: ConnectorException): string => {
    const location = environment?.connectorLocations?.[framesKey(exception)];
    if (location !== undefined) return ` at ${location}`;
    const [line, column] = exception.frames[0]?.split(":") ?? [];
    return line === undefined ? "" : ` at line ${line}, column ${column} of the deployed module`;
  };
  return [...Map.groupBy(thrown, (one) => placeOf(one) || one.message).values()].flatMap((same) => {
    const [first] = same;
    if (first === undefined) return [];
    const times = plural(
      same.reduce((sum, { count }) => sum + count, 0),
      "time",
    );
    const processes = [...new Set(same.map(({ by }) => by))].join(" and ");
    return {
      check: "connector-exception",
      text: `The connector threw an uncaught exception${placeOf(first)}, ${times} in ${processes}: ${first.message.replace(/\.$/, "")}.`,
      fix: "Catch the exception in network.connector, or listen for its client's error events. Calls that were in progress on that connection failed, so the results may look worse than the network is.",
    };
  });
}
