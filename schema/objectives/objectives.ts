import { z } from "zod";
import { SuggestedValue } from "../advice/fixes.ts";
import { closestName, suggestionText } from "../advice/suggestion.ts";
import type { MeasuredSystem } from "../checkers/measured-system.ts";
import { logMetric, logPattern } from "../logs/log-format.ts";
import { promqlSchema } from "../observe/promql.ts";
import { parseDuration, parseRate } from "../units.ts";
import type { MetricKind } from "./metric-names.ts";
import { metricForms, metricNames, parseMetric, runMetricsOf, stagedMetricName } from "./metrics.ts";

const writtenBound = z.union([z.string(), z.number()]);

function resolveBound(kind: MetricKind, written: string | number): number | undefined {
  switch (kind) {
    case "duration":
      return typeof written === "string" ? parseDuration(written) : undefined;
    case "rate":
      return typeof written === "string" ? parseRate(written) : undefined;
    case "ratio":
      return typeof written === "number" && written >= 0 && written <= 1 ? written : undefined;
    case "count":
      return typeof written === "number" && Number.isInteger(written) && written >= 0 ? written : undefined;
    case "value":
      return typeof written === "number" ? written : undefined;
  }
}

const boundSamples: Readonly<Record<MetricKind, SuggestedValue>> = {
  duration: new SuggestedValue("50ms", "something like 50ms"),
  rate: new SuggestedValue("500/s", "something like 500/s"),
  ratio: new SuggestedValue(0.999, "a number from 0 to 1"),
  count: new SuggestedValue(0, "a whole number"),
  value: new SuggestedValue(0, "a number"),
};

/** Infers the metric kind from a bound. This is needed for objectives of past runs whose metric no longer exists. */
function kindOfBound(bound: string | number | undefined): MetricKind {
  if (typeof bound === "string") return parseRate(bound) === undefined ? "duration" : "rate";
  return Number.isInteger(bound) ? "count" : "ratio";
}

/**
 * Returns the schema of an objective on a system's metrics, a PromQL expression or log lines. Bounds resolve to
 * milliseconds, events per second, ratios, counts or plain numbers.
 *
 * @param recorded True for the objectives of a past run. Objectives that no value can meet are then accepted too.
 */
export const objectiveSchema = (system: MeasuredSystem, recorded = false) =>
  z
    .strictObject({
      metric: z
        .string()
        .optional()
        .meta({
          description: "Metric to judge.",
          examples: [...Object.keys(runMetricsOf(system)), `${system.operations[0]}.latency.p99`],
        }),
      promql: promqlSchema.optional().meta({
        description:
          "Alternatively, a PromQL expression over the members' application metrics. It is evaluated every 5 s, and the worst value of any series counts.",
        examples: ["max(rate(raft_elections_total[30s]))"],
      }),
      log: logPattern.optional().meta({
        description:
          "Alternatively, a regular expression (RE2 syntax) for the members' log lines. Matches are counted over the whole run.",
        examples: ["panic|data race"],
      }),
      during: z
        .string()
        .optional()
        .meta({
          description:
            "Time window to judge: `measure` (the default); a load stage's name or `peaks`, for per-operation metrics and `promql`; or `run`, for `promql` only.",
          examples: ["rush"],
        }),
      min: writtenBound.optional().meta({ description: "Lowest value that passes.", examples: [0.999, "500/s"] }),
      max: writtenBound.optional().meta({ description: "Highest value that passes.", examples: ["50ms", 0] }),
    })
    .meta({ examples: [{ metric: "success_ratio", min: 0.999 }] })
    .transform((written, context) => {
      const refuse = (issue: Pick<z.core.$ZodIssueCustom, "message" | "params"> & { readonly path?: string[] }) => {
        context.addIssue({ code: "custom", ...issue });
        return z.NEVER;
      };
      const { promql, log, during = "measure", min, max } = written;
      const [judged, second] = [written.metric, promql, log && logMetric(log)].filter((name) => name !== undefined);
      if (judged === undefined || second !== undefined) {
        const value = { metric: written.metric ?? "success_ratio", min: boundSamples.ratio.value };
        return refuse({ message: "an objective has one of metric, promql and log", params: { value } });
      }
      const stage = during === "measure" || (during === "run" && promql !== undefined) ? undefined : during;
      const metric = stage === undefined ? judged : stagedMetricName(judged, stage);
      const isStaged = promql !== undefined || parseMetric(metric, system) !== undefined;
      if (stage !== undefined && !isStaged && (log !== undefined || parseMetric(judged, system) !== undefined)) {
        return refuse({ path: ["during"], message: `${judged} applies to the whole run; remove it` });
      }
      const known = promql !== undefined ? "value" : log !== undefined ? "count" : parseMetric(metric, system)?.kind;
      const kind = known ?? (recorded ? kindOfBound(min ?? max) : undefined);
      if (kind === undefined) {
        const value = closestName(judged, metricNames(system));
        const message = `no metric "${metric}"${suggestionText(value)}, only ${metricForms(system).join(", ")}`;
        return refuse({ path: ["metric"], message, ...(value !== undefined && { params: { value } }) });
      }
      if (min === undefined && max === undefined) {
        const side = kind === "ratio" || kind === "rate" ? "min" : "max";
        const value = { metric, [side]: boundSamples[kind].value };
        return refuse({ message: "an objective needs at least one bound", params: { value } });
      }
      const bounds: { min?: number; max?: number } = {};
      for (const side of ["min", "max"] as const) {
        const bound = written[side];
        if (bound === undefined) {
          continue;
        }
        const resolved = resolveBound(kind, bound);
        if (resolved === undefined) {
          const message = `${JSON.stringify(bound)} is not a valid bound for ${metric}`;
          return refuse({ path: [side], message, params: { value: boundSamples[kind] } });
        }
        bounds[side] = resolved;
      }
      if (!recorded && bounds.min !== undefined && bounds.max !== undefined && bounds.min > bounds.max) {
        const message = "min is greater than max, so no value can pass";
        return refuse({ message, params: { value: { metric, min: max, max: min } } });
      }
      const source = promql !== undefined ? { promql, during } : log !== undefined ? { log } : {};
      return { metric, kind, ...bounds, ...source, ...(stage !== undefined && { stage }) };
    });

/**
 * A resolved objective. Its bounds are in the canonical unit of its kind (ms, events per second, ratio, count or plain
 * number). A PromQL or log objective is named after its expression or pattern.
 */
export type Objective = z.output<ReturnType<typeof objectiveSchema>>;
