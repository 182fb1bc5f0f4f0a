import { singleRequestSchema } from "../../../schema/actions/request-action.ts";
import { messageOf } from "../../../schema/errors.ts";
import type { Endpoint, FaultEvidence, PlannedRequest, RunSpec } from "../../../schema/run/spec.ts";
import { compileExcerpt } from "../../core/failures.ts";
import { clientSchema } from "../../custom/parameters.ts";
import { compileResponseParser, responseVariablesOf, statusText } from "../../custom/parse-response.ts";
import { secretHeaderValues } from "../../custom/requests.ts";
import { findRpcError } from "../../custom/rpc-errors.ts";
import { compileSingleRequest } from "../../custom/single-request.ts";
import type { FaultContext, FaultTimes } from "./context.ts";
import { runAndRecordEvidence } from "./execute-fault.ts";
import { selectTargets } from "./select-targets.ts";

const maxResponseLength = 400;

/**
 * Sends the request of an action once to each target member. The action is verified if every response is a success.
 *
 * @param earlier The evidence saved before a conductor restart. The request may have taken effect, so it is not sent
 * again.
 */
export async function sendRequest(
  action: PlannedRequest,
  times: FaultTimes,
  context: FaultContext,
  earlier: FaultEvidence | undefined,
): Promise<void> {
  if (earlier !== undefined) return;
  const send = compileSend(action, context.spec);
  await runAndRecordEvidence(action, times, context, undefined, async (evidence, watch) => {
    const { target = action.target } = evidence;
    // A request must not stop faults from selecting the same members, so it marks them in a copy of the set.
    const members = await selectTargets({ ...action, target }, times, { ...context, hit: new Set(context.hit) }, watch);
    if (typeof members === "string") throw new Error(members);
    evidence.leaderBefore = watch.leader() ?? null;
    evidence.actedAtMs = context.now();
    evidence.reason = "no response was recorded; the request is not sent again after the conductor restarts";
    await context.save(evidence);
    evidence.answers = await Promise.all(
      members.map(async ({ endpoint }) => ({ pod: endpoint.pod, ...(await send(endpoint)), atMs: context.now() })),
    );
    const failed = evidence.answers.filter(({ ok }) => !ok);
    evidence.applied = failed.length === 0;
    const others = failed.length > 1 ? `; it also failed at ${failed.length - 1} more` : "";
    evidence.reason = `${failed[0]?.pod} ${failed[0]?.text}${others}`;
  });
}

/** Returns a function that sends the request to one member and describes the result without secrets. */
function compileSend({ request: planned, timeoutMs }: PlannedRequest, { system, parameters }: RunSpec) {
  const request = singleRequestSchema.parse(planned);
  // Only a custom network has named ports and a connector. All others are reached at the URLs of their endpoints.
  const client = system === "custom" ? clientSchema.parse(parameters) : { ports: {}, operations: {} };
  const ask = compileSingleRequest(request, client, timeoutMs);
  const parse = compileResponseParser(request);
  const excerpt = compileExcerpt([request, ...Object.values(client.operations)].flatMap(secretHeaderValues));
  const short = (text: string) => excerpt(text, maxResponseLength);
  return async (endpoint: Endpoint): Promise<{ ok: boolean; text: string }> => {
    try {
      const answer = await ask(endpoint, { key: "", value: "" });
      const parsed = parse(answer);
      // An RPC error means that nothing was changed, even if `ok` is true.
      const problem = "problem" in parsed ? parsed.problem : findRpcError(responseVariablesOf(answer).json)?.message;
      const shown = short([statusText(answer), answer.body].filter((part) => part !== "").join(", "));
      return problem === undefined
        ? { ok: true, text: `responded with ${shown}` }
        : { ok: false, text: `responded with a failure (${short(problem)}): ${shown}` };
    } catch (error) {
      const isLate = error instanceof Error && error.name === "TimeoutError";
      return {
        ok: false,
        text: `did not respond${isLate ? ` within ${timeoutMs} ms` : `: ${short(messageOf(error))}`}`,
      };
    }
  };
}
