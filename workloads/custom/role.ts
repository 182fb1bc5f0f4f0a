import type { z } from "zod";
import type { Endpoint, RunSpec } from "../../schema/run/spec.ts";
import type { Member } from "../core/connector.ts";
import { clientSchema } from "./parameters.ts";
import { compileCondition, compileId, variablesOf } from "./parse-response.ts";
import { type AskOnce, compileAskOnce } from "./single-request.ts";

/** Enough for a member that works; those that hang are as good as gone. */
export const roleLimitMs = 500;

/** The last answer of a member: its id, and the id of the leader or whether it leads itself. */
interface View {
  readonly pod: string;
  readonly id?: string | null;
  readonly leader: string | boolean;
}

type Client = z.output<typeof clientSchema>;
type Question = (endpoint: Endpoint) => Promise<View | undefined>;

/** The questions of the experiments whose members are watched, and the last views of each; a conductor has one. */
const questions = new WeakMap<RunSpec["parameters"], { readonly ask: Question; readonly views: Map<string, View> }>();

/** Asks one member who leads, by the request that the experiment has for it; undefined when it does not answer in time. */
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
 * The pod that a member takes for the leader. Where members tell only whether they lead themselves, that is the one that
 * says so; while two do, nobody knows.
 *
 * @param isReached True for the members that it can reach: a leader that is cut off from the others may go on saying that it leads.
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
      return undefined; // it is away, or says nothing that the experiment understands
    }
  };
}

/** The way to ask a member who leads; without a question for that, one that any member answers. */
function compileAsk(client: Client): AskOnce {
  const { role: question, ready, operations, chain } = client;
  const reads = Object.values(operations).find(({ reads }) => reads !== undefined);
  const called = [reads, chain?.head].find((request) => request?.call !== undefined); // the members may not speak HTTP
  const asked = question ?? called ?? { get: ready?.get ?? "/", port: ready?.port, headers: {} };
  return compileAskOnce(asked, client, roleLimitMs);
}
