import { setTimeout as sleep } from "node:timers/promises";
import type { z } from "zod";
import { messageOf } from "../../schema/errors.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { compileExcerpt } from "../core/failures.ts";
import type { clientSchema } from "./parameters.ts";
import { compileResponseParser } from "./parse-response.ts";
import { secretHeaderValues } from "./requests.ts";
import { compileSingleRequest } from "./single-request.ts";

const attemptTimeoutMs = 10_000;
const pauseMs = 250;

/**
 * Sends the `prepare` request of an experiment to one member until it succeeds.
 *
 * @param connectorFailed Ends the attempts without an error, because the results of the run report that failure
 * @throws Error with the last failure if it has not succeeded within the limit
 */
export async function prepareNetwork(
  client: z.output<typeof clientSchema>,
  member: Endpoint | undefined,
  limitMs = 45_000,
  connectorFailed?: AbortSignal,
): Promise<void> {
  const { prepare } = client;
  if (prepare === undefined || member === undefined) return;
  const ask = compileSingleRequest(prepare, client, attemptTimeoutMs);
  const parse = compileResponseParser(prepare);
  const endMs = performance.now() + limitMs;
  for (;;) {
    const parsed = await ask(member, { key: "", value: "" }).then(parse, (error: unknown) => ({
      problem: messageOf(error),
    }));
    if (!("problem" in parsed) || connectorFailed?.aborted) return;
    if (performance.now() + pauseMs > endMs) {
      const problem = compileExcerpt(secretHeaderValues(prepare))(parsed.problem, 300);
      throw new Error(
        `network.prepare did not succeed at ${member.pod} within ${limitMs / 1000} s: ${problem}. It runs before every run, so it must also succeed on a network that is already prepared.`,
      );
    }
    await sleep(pauseMs);
  }
}
