import { portOf } from "../../schema/systems/custom-pods.ts";
import type { Operation, Request, RoleRequest } from "../../schema/systems/custom-requests.ts";
import type { Trial } from "../core/connector.ts";
import type { MemberRequest } from "../core/exchange.ts";
import { clientOf, clientSchema } from "./parameters.ts";
import { compileCondition, compileId, compileResponseParser, responseVariablesOf } from "./parse-response.ts";
import { compileRequest } from "./requests.ts";
import { compileRetryDecision } from "./retry-decision.ts";

/** The only key and value that trial requests write. */
const trialValues = { key: "orrery-doctor", value: "tried" };

/**
 * Returns one trial for each HTTP request of an experiment, writes before reads. Calls to a user-defined connector are
 * skipped.
 */
export function trials(parameters: unknown): Trial[] {
  const client = clientSchema.parse(parameters);
  const { operations, role } = client;
  const trial = (
    name: string,
    definition: Request & Pick<Operation, "to">,
    meaning: Trial["meaning"],
    bearing?: MemberRequest["bearing"],
  ) => {
    const { to: group } = definition;
    const port = portOf(clientOf(client, group).ports, definition.port) ?? 0;
    const request = { ...compileRequest(definition)(trialValues), ...(bearing && { bearing }) };
    return definition.call === undefined ? [{ name, ...(group && { group }), port, request, meaning }] : [];
  };
  return [
    ...(role === undefined ? [] : trial("role", role, compileRoleDescription(role))),
    ...Object.entries(operations)
      .toSorted(([, one], [, other]) => Number(other.writes === true) - Number(one.writes === true))
      .flatMap(([name, operation]) =>
        trial(
          name,
          operation,
          compileResultDescription(operation),
          compileRetryDecision(compileResponseParser(operation)),
        ),
      ),
  ];
}

/**
 * Returns a function that describes the response to the `role` request. The function throws if the expressions do not
 * match it.
 */
export function compileRoleDescription({ id, leader }: RoleRequest): Trial["meaning"] {
  if (id === undefined) {
    const leads = compileCondition(leader);
    return (answer) => (leads(responseVariablesOf(answer)) ? "it is the leader" : "it is not the leader");
  }
  const [own, leading] = [id, leader].map(compileId);
  return (answer) => {
    const variables = responseVariablesOf(answer);
    return `its id is ${own?.(variables)}, and the leader's is ${leading?.(variables)}`;
  };
}

const compileResultDescription =
  (operation: Operation): Trial["meaning"] =>
  (answer) => {
    const meaning = compileResponseParser(operation)(answer);
    if ("code" in meaning) throw new Error(meaning.problem);
    return meaning.found === undefined ? "success" : meaning.found === null ? "no value" : `the value ${meaning.found}`;
  };
