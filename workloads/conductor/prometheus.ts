import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { withoutGroupPods } from "../../schema/network/groups.ts";
import { memberJobPattern } from "../../schema/results/telemetry-files.ts";
import type { RunSpec } from "../../schema/run/spec.ts";

const responseTimeoutMs = 5_000;
/** A new Prometheus needs up to 10 s to discover a target, and up to 5 s more to scrape it. */
const firstScrapeLimitMs = 20_000;
const pollMs = 250;
const kubeletsScraped = 'count(min by (job) (up{job=~"containers|container-memory|nodes"}) == 1) == 3';

const sample = z.tuple([z.number(), z.string()]);
/** The response to an instant query. See "Expression query result formats" in the Prometheus documentation. */
const instantResponseSchema = z.object({
  data: z.discriminatedUnion("resultType", [
    z.object({ resultType: z.literal("vector"), result: z.array(z.object({ value: sample })) }),
    z.object({ resultType: z.literal("scalar"), result: sample }),
  ]),
});

const get = (url: string | undefined, path: string, parameters: Record<string, string>) =>
  fetch(`${url}/api/v1/${path}?${new URLSearchParams(parameters)}`, { signal: AbortSignal.timeout(responseTimeoutMs) });

/** Returns the current values of an expression. */
export async function instantValues(url: string | undefined, query: string): Promise<number[]> {
  const response = await get(url, "query", { query });
  if (!response.ok) throw new Error(`it returned ${response.status}: ${(await response.text()).slice(0, 300)}`);
  const { data } = instantResponseSchema.parse(await response.json());
  const samples = data.resultType === "scalar" ? [data.result] : data.result.map(({ value }) => value);
  return samples.map(([, value]) => Number(value.replace("Inf", "Infinity")));
}

/**
 * Checks before the load that the deployed Prometheus accepts the run's expressions, and waits until it has scraped
 * every member. Only the server can validate the expressions, because its version depends on the image source. If the
 * wait times out, the run starts anyway, and the analysis reports the missing scrapes.
 *
 * @returns the reason to refuse the run, if any
 */
export async function checkPrometheus(
  spec: Pick<RunSpec, "run" | "system" | "endpoints" | "members" | "prometheusUrl" | "expressions">,
  over: AbortSignal,
  limitMs = firstScrapeLimitMs,
): Promise<string | undefined> {
  const {
    run,
    system,
    endpoints,
    members = withoutGroupPods(endpoints).length,
    prometheusUrl: url,
    expressions,
  } = spec;
  if (expressions === undefined) return undefined;
  const scraped = `max by (pod) (up{job=~"${memberJobPattern(system)}"}) == 1`;
  const readsKubelets = expressions.some((expression) => /\b(container|node)_/.test(expression));
  const timeout = AbortSignal.timeout(limitMs);
  let problem = "";
  while (!timeout.aborted && !over.aborted) {
    try {
      const refusals = await Promise.all(expressions.map((expression) => validateExpression(url, expression)));
      if (refusals.some(Boolean)) return refusals.filter(Boolean).join(" ");
      const { length } = await instantValues(url, scraped);
      const lacksKubelets = readsKubelets && (await instantValues(url, kubeletsScraped)).length === 0;
      if (length >= members && !lacksKubelets) return undefined;
      problem = `it has scraped ${length} of ${members} members${lacksKubelets ? ", and not the kubelets" : ""}`;
    } catch (error) {
      problem = messageOf(error);
    }
    await sleep(pollMs);
  }
  log("warn", "the load starts although Prometheus is not ready", { run, problem });
  return undefined;
}

/**
 * Returns an error message if Prometheus rejects an expression. It uses a range query, which also checks the result
 * type, at time 0, which reads no data.
 */
async function validateExpression(url: string | undefined, query: string): Promise<string | undefined> {
  const response = await get(url, "query_range", { query, start: "0", end: "0", step: "1" });
  const body = await response.text();
  if (response.status !== 400) return undefined;
  const { error } = z.object({ error: z.string() }).parse(JSON.parse(body));
  return `Prometheus cannot evaluate ${query}: ${error}. No load was sent; correct the expression and run again.`;
}
