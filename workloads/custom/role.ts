import type { z } from "zod";
import type { Endpoint, RunSpec } from "../../schema/run/spec.ts";
import type { Member } from "../core/connector.ts";
import { clientSchema } from "./parameters.ts";
import { compileCondition, compileId, variablesOf } from "./parse-response.ts";
import { type AskOnce, compileAskOnce } from "./single-request.ts";

/** The timeout of a role query. A healthy member responds in time, and a hung member counts as down. */
export const roleLimitMs = 500;

/** A member's latest role report: its ID, and either the leader's ID or whether the member itself is the leader. */
interface View {
  readonly pod: string;
  readonly id?: string | null;
  readonly leader: string | boolean;
}

type Client = z.output<typeof clientSchema>;
type Question = (endpoint: Endpoint) => Promise<View | undefined>;

/**
 * The compiled role query and each member's latest report, cached per experiment. A conductor has only one experiment.
 */
const questions = new WeakMap<RunSpec["parameters"], { readonly ask: Question; readonly views: Map<string, View> }>();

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
  const known = questions.get(parameters) ?? {
    ask: compileQuestion(clientSchema.parse(parameters)),
    views: new Map<string, View>(),
  };
  questions.set(parameters, known);
  const { pod, ordinal } = endpoint;
  const view = await known.ask(endpoint);
  if (view === undefined) {
    known.views.delete(pod);
    return undefined;
  }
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
function leaderOf({ leader }: View, views: readonly View[], isReached: (view: View) => boolean): string | null {
  const leading = views
    .filter((view) => (typeof leader === "string" ? view.id === leader : view.leader === true))
    .filter(isReached);
  return leading.length === 1 ? (leading[0]?.pod ?? null) : null;
}

function compileQuestion(client: Client): Question {
  const { role: question } = client;
  const ask = compileAsk(client);
  const [id, leader] =
    question?.id === undefined
      ? [undefined, question && compileCondition(question.leader)]
      : [compileId(question.id), compileId(question.leader)];
  return async (endpoint) => {
    try {
      const answer = variablesOf(await ask(endpoint, { key: "", value: "" }));
      const { pod } = endpoint;
      return { pod, ...(id === undefined ? {} : { id: id(answer) }), leader: leader?.(answer) ?? false };
    } catch {
      return undefined; // The member is down, or its response does not match the experiment's expressions.
    }
  };
}

/**
 * Compiles the `role` request. If the experiment has none, it falls back to a request that any live member responds to.
 */
function compileAsk(client: Client): AskOnce {
  const { role: question, ready, operations, chain } = client;
  const reads = Object.values(operations).find(({ reads }) => reads !== undefined);
  // The members may not support HTTP.
  const called = [reads, chain?.head].find((request) => request?.call !== undefined);
  const asked = question ?? called ?? { get: ready?.get ?? "/", port: ready?.port, headers: {} };
  return compileAskOnce(asked, client, roleLimitMs);
}
