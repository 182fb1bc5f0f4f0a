import { portOf } from "../../schema/systems/custom-pods.ts";
import type { Operation, Request, RoleQuestion } from "../../schema/systems/custom-requests.ts";
import type { Trial } from "../core/connector.ts";
import type { MemberRequest } from "../core/exchange.ts";
import { clientSchema } from "./parameters.ts";
import { compileCondition, compileId, compileMeaning, variablesOf } from "./parse-response.ts";
import { compileRequest } from "./requests.ts";
import { compileBearing } from "./retry-decision.ts";

/** The only key that trials write. */
const values = { key: "orrery-doctor", value: "tried" };

/** Each request of an experiment once, writes before reads. Functions of a connector are not among them. */
export function trials(parameters: unknown): Trial[] {
  const { operations, role, ports } = clientSchema.parse(parameters);
  const trial = (name: string, asked: Request, meaning: Trial["meaning"], bearing?: MemberRequest["bearing"]) => {
    const port = portOf(ports, asked.port) ?? 0;
    const request = { ...compileRequest(asked)(values), ...(bearing && { bearing }) };
    return asked.call === undefined ? [{ name, port, request, meaning }] : [];
  };
  return [
    ...(role === undefined ? [] : trial("role", role, leaderIn(role))),
    ...Object.entries(operations)
      .toSorted(([, one], [, other]) => Number(other.writes === true) - Number(one.writes === true))
      .flatMap(([name, operation]) =>
        trial(name, operation, valueIn(operation), compileBearing(compileMeaning(operation))),
      ),
  ];
}

/** Describes the answer to the request for the role, and throws an Error if its expressions do not fit the answer. */
export function leaderIn({ id, leader }: RoleQuestion): Trial["meaning"] {
  if (id === undefined) {
    const leads = compileCondition(leader);
    return (answer) => (leads(variablesOf(answer)) ? "it is the leader" : "it is not the leader");
  }
  const [own, leading] = [id, leader].map(compileId);
  return (answer) => {
    const variables = variablesOf(answer);
    return `its id is ${own?.(variables)}, and the leader's is ${leading?.(variables)}`;
  };
}

const valueIn =
  (operation: Operation): Trial["meaning"] =>
  (answer) => {
    const meaning = compileMeaning(operation)(answer);
    if ("code" in meaning) throw new Error(meaning.problem);
    return meaning.found === undefined ? "success" : meaning.found === null ? "no value" : `the value ${meaning.found}`;
  };
