import type { z } from "zod";
import { isGroupPod } from "../../schema/network/groups.ts";
import type { Endpoint, RunSpec } from "../../schema/run/spec.ts";
import type { Member } from "../core/connector.ts";
import { clientOf, clientSchema } from "./parameters.ts";
import { compileCondition, compileId, responseVariablesOf } from "./parse-response.ts";
import { compileSingleRequest, type SingleRequestSender } from "./single-request.ts";

/** The timeout of a role query. A healthy member responds in time, and a hung member counts as down. */
export const roleTimeoutMs = 500;

/** A member's latest role report: its ID, and either the leader's ID or whether the member itself is the leader. */
interface RoleReport {
  readonly pod: string;
  readonly id?: string | null;
  readonly leader: string | boolean;
}

type Client = z.output<typeof clientSchema>;
type RoleReportQuery = (endpoint: Endpoint) => Promise<RoleReport | undefined>;

/**
 * The compiled role query and each member's latest report, cached per experiment. A conductor has only one experiment.
 */
const roleQueries = new WeakMap<
  RunSpec["parameters"],
  { readonly ask: RoleReportQuery; readonly views: Map<string, RoleReport> }
>();

/**
 * Queries one member for its leader with the experiment's `role` request. Returns undefined if it does not respond in
 * time.
 */
export async function role(
  endpoint: Endpoint,
  _network: readonly Endpoint[],
  parameters: RunSpec["parameters"],
  reaches: (pod: string) => boolean = () => true,
): Promise<Member | undefined> {
  const known = roleQueries.get(parameters) ?? {
    ask: compileRoleQuery(clientSchema.parse(parameters)),
    views: new Map<string, RoleReport>(),
  };
  roleQueries.set(parameters, known);
  const { pod, ordinal } = endpoint;
  const view = await known.ask(endpoint);
  if (view === undefined) {
    known.views.delete(pod);
    return undefined;
  }
  if (isGroupPod(endpoint)) return { pod, ordinal, role: endpoint.group };
  known.views.set(pod, view);
  if (!("role" in parameters) || parameters.role === undefined) return { pod, ordinal, role: "member" };
  const leader = leaderOf(view, [...known.views.values()], (other) => other === view || reaches(other.pod));
  return { pod, ordinal, role: leader === pod ? "leader" : "follower", leader };
}

/**
 * Returns the pod that a member considers the leader. If members report only whether they lead, that is the one member
 * that claims to. Returns null if no member or several members qualify.
 *
 * @param isReached Returns whether the member can reach another. A partitioned leader may keep claiming that it leads.
 */
function leaderOf(
  { leader }: RoleReport,
  views: readonly RoleReport[],
  isReached: (view: RoleReport) => boolean,
): string | null {
  const leading = views
    .filter((view) => (typeof leader === "string" ? view.id === leader : view.leader === true))
    .filter(isReached);
  return leading.length === 1 ? (leading[0]?.pod ?? null) : null;
}

function compileRoleQuery(client: Client): RoleReportQuery {
  const { role: question } = client;
  const ask = compileRoleRequest({ ...client, operations: operationsTo(undefined, client) });
  const groups = new Map(
    Object.keys(client.groups ?? {}).map((group) => [group, compileGroupRequest(client, group)] as const),
  );
  const [id, leader] =
    question?.id === undefined
      ? [undefined, question && compileCondition(question.leader)]
      : [compileId(question.id), compileId(question.leader)];
  return async (endpoint) => {
    try {
      const { pod, group } = endpoint;
      const answer = responseVariablesOf(await (groups.get(group) ?? ask)(endpoint, { key: "", value: "" }));
      if (isGroupPod(endpoint)) return { pod, leader: false };
      return { pod, ...(id === undefined ? {} : { id: id(answer) }), leader: leader?.(answer) ?? false };
    } catch {
      return undefined; // The member is down, or its response does not match the experiment's expressions.
    }
  };
}

/**
 * Compiles the `role` request. If the experiment has none, it falls back to a request that any live member responds to.
 * `GET /` is the last resort, because a program may log an error for each request that it does not support.
 */
function compileRoleRequest(client: Client): SingleRequestSender {
  const { role: question, ready, operations, chain } = client;
  const reads = Object.values(operations).find(({ reads }) => reads !== undefined);
  // The members may not support HTTP.
  const called = [reads, chain?.head].find((request) => request?.call !== undefined);
  const readiness = ready && { ...ready, headers: {} };
  const asked = question ?? called ?? readiness ?? chain?.head ?? { get: "/", headers: {} };
  return compileSingleRequest(asked, client, roleTimeoutMs);
}

/** Compiles a request that any live pod of a group responds to. Such a pod has no role. */
function compileGroupRequest(client: Client, group: string): SingleRequestSender {
  const { ready, chain } = clientOf(client, group);
  const operations = operationsTo(group, client);
  return compileRoleRequest({ ...client, role: undefined, operations, ready, chain });
}

/** Returns the operations that a group receives, or those of the members if `group` is undefined. */
const operationsTo = (group: string | undefined, { operations }: Client): Client["operations"] =>
  Object.fromEntries(Object.entries(operations).filter(([, { to }]) => to === group));
