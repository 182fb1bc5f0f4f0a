import { randomUUID } from "node:crypto";
import { z } from "zod";
import { InputError, messageOf } from "../../schema/errors.ts";
import type { Endpoint, RunSpec } from "../../schema/run/spec.ts";
import type { Operation, Request } from "../../schema/systems/custom-requests.ts";
import { type CheckServer, type ConformanceResult, checkRules } from "../core/conformance.ts";
import type { MemberResponse } from "../core/exchange.ts";
import { compileExcerpt } from "../core/failures.ts";
import { chainRules } from "./chain-rules.ts";
import { clientSchema } from "./parameters.ts";
import { compileResponseParser, isRedirect, statusText } from "./parse-response.ts";
import { prepareNetwork } from "./prepare.ts";
import { builtInDriverOf, presetApiOf } from "./preset.ts";
import { secretHeaderValues } from "./requests.ts";
import { roleTimeoutMs } from "./role.ts";
import { compileSingleRequest, type SingleRequestSender } from "./single-request.ts";
import { compileRoleDescription } from "./trial-requests.ts";

/** The minimum request timeout. A member that has just started may need longer than the experiment's timeout. */
const minTimeoutMs = 5_000;
const maxProblemLength = 500;
const parametersSchema = clientSchema.extend({
  timeoutMs: z.number().default(0),
  /** The key that funds the accounts is not among the parameters of a run. */
  section: z.object({ chain: z.record(z.string(), z.unknown()).optional() }).optional(),
});

/** Sends an operation once and returns the value read, if any. Throws an Error if the operation fails. */
type OperationAttempt = (key: string, value?: string) => Promise<string | null | undefined>;

/** Checks that a member behaves as the experiment describes, by sending each operation and verifying its effect. */
export const checkServer: CheckServer = async (address, progress, parameters) => {
  if (parameters === undefined) {
    const rule = "a custom network is described by its experiment.";
    throw new InputError([{ path: "system", rule, fix: "Pass the experiment file instead of the system name." }]);
  }
  const { ports } = parametersSchema.parse(parameters);
  const { hostname, port } = new URL(address.includes("://") ? address : `http://${address}`);
  const endpoint: Endpoint = { group: "member", ordinal: 0, pod: "member-0", url: `http://${hostname}:${port}` };
  const [first = ""] = Object.keys(ports);
  const localPorts = { ...ports, ...(port === "" ? {} : { [first]: Number(port) }) };
  return await checkMember(endpoint, [], { ...parameters, ports: localPorts }, progress);
};

/** @param pods The pods that receive the operations for a group. Without one, the member receives those too. */
export async function checkMember(
  endpoint: Endpoint,
  pods: readonly Endpoint[],
  parameters: RunSpec["parameters"],
  progress?: (rule: string) => void,
): Promise<readonly ConformanceResult[]> {
  const client = parametersSchema.parse(parameters);
  const limitMs = Math.max(minTimeoutMs, Math.ceil(client.timeoutMs));
  const receiverOf = ({ to }: Operation): Endpoint => pods.find(({ group }) => group === to) ?? endpoint;
  const withLimit = (request: Request, ms: number): SingleRequestSender => {
    const ask = compileSingleRequest(request, client, ms);
    return (...args) =>
      ask(...args).catch((error: unknown) => {
        throw error instanceof Error && error.name === "TimeoutError" ? new Error(`no answer within ${ms} ms`) : error;
      });
  };
  const tries = Object.entries(client.operations).map(([name, operation]) => ({
    name,
    operation,
    attempt: compileAttempt(operation, withLimit(operation, limitMs), receiverOf(operation)),
  }));
  const readers = tries.filter(({ operation }) => operation.reads !== undefined);
  /** Asserts that every read operation returns `value` for `key`. */
  const expectRead = async (key: string, value: string | null): Promise<void> => {
    for (const { name, attempt } of readers) {
      const found = await attempt(key);
      if (found !== value) throw new Error(`${name} finds ${JSON.stringify(found)}, not ${JSON.stringify(value)}`);
    }
  };

  const rules: Record<string, () => Promise<void>> = {};
  const { prepare, role } = client;
  if (prepare !== undefined) {
    rules["prepare succeeds, also when it is repeated"] = async () => {
      await prepareNetwork(client, endpoint, limitMs);
      await prepareNetwork(client, endpoint, limitMs);
    };
  }
  if (role !== undefined) {
    rules["it reports the leader"] = async () => {
      const answer = await withLimit(role, roleTimeoutMs)(endpoint, { key: "", value: "" });
      try {
        compileRoleDescription(role)(answer);
      } catch (error) {
        const status = answer.status < 300 ? "" : `${statusText(answer)}: `;
        const advice = isRedirect(answer)
          ? ". Redirects are not followed: every member must answer this request itself"
          : "";
        throw new Error(compileExcerpt(secretHeaderValues(role))(status + messageOf(error), maxProblemLength) + advice);
      }
    };
  }
  if (readers.length > 0) rules["a key that was never written has no value"] = () => expectRead(randomUUID(), null);
  const sendOnce = (operation: Operation, values: Parameters<SingleRequestSender>[1]) =>
    withLimit(operation, limitMs)(receiverOf(operation), values);
  for (const { name, operation, attempt } of tries) {
    const key = randomUUID();
    if (operation.writes) {
      rules[`a value written by ${name} can be read`] = async () => {
        for (const value of ["first", "second, with a space and ümlaut"]) {
          await attempt(key, value);
          await expectRead(key, value);
        }
      };
    } else if (operation.deletes) {
      rules[`a key deleted by ${name} has no value`] = async () => {
        for (const { attempt: write } of tries.filter((one) => one.operation.writes)) await write(key, "removed");
        await attempt(key);
        await expectRead(key, null);
      };
    } else if (operation.reads === undefined) {
      rules[`${name} succeeds`] = async () => void (await attempt(key, "tried"));
    }
  }
  const { conformanceRules } = builtInDriverOf(client);
  Object.assign(rules, await conformanceRules?.(presetApiOf(client), endpoint, client.section?.chain ?? {}));
  Object.assign(rules, chainRules(client, endpoint, sendOnce));
  return checkRules(rules, endpoint, progress);
}

function compileAttempt(operation: Operation, ask: SingleRequestSender, endpoint: Endpoint): OperationAttempt {
  const parse = compileResponseParser(operation);
  const excerpt = compileExcerpt(secretHeaderValues(operation));
  return async (key, value = "") => {
    const answer = await ask(endpoint, { key, value });
    const parsed = parse(answer);
    if ("code" in parsed) throw new Error(excerpt(parsed.problem, maxProblemLength) + adviceOn(answer, parsed.code));
    return parsed.found;
  };
}

function adviceOn(answer: MemberResponse, code: string): string {
  if (isRedirect(answer)) {
    const inRuns = [307, 308].includes(answer.status)
      ? "A run asks the next member instead, but conformance asks only this one. "
      : "";
    return `. Redirects are not followed. ${inRuns}If this member redirects to its leader, give the leader's address; otherwise correct the operation's path`;
  }
  return ["rpc_error", "graphql_error"].includes(code)
    ? `. The status is ${answer.status}; if this response means success, declare that with the operation's \`ok\``
    : "";
}
