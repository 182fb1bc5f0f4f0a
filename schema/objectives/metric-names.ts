/** The kind of a metric decides how its bounds are written and resolved. `value` is a number of unknown unit. */
export const metricKinds = ["duration", "ratio", "rate", "count", "value"] as const;
export type MetricKind = (typeof metricKinds)[number];

export const percentileNames = ["p50", "p90", "p95", "p99", "p999", "max"] as const;
export type PercentileName = (typeof percentileNames)[number];

const metricNamePattern = new RegExp(
  `^(?<subject>[^.]+)(\\.(?<ordinal>0|[1-9]\\d{0,3}))?(\\.(?<measure>\\w+))??(\\.(?<last>${percentileNames.join("|")}))?$`,
);

/** Splits a name of the form `<subject>[.<member>][.<measure>][.<percentile>]`, and derives the kind of the metric. */
export function splitMetric(name: string) {
  const { subject = "", ordinal, measure = "", last } = metricNamePattern.exec(name)?.groups ?? {};
  const percentile = percentileNames.find((known) => known === last);
  const kind: MetricKind = percentile !== undefined ? "duration" : measure === "rate" ? "rate" : "ratio";
  return {
    kind,
    subject,
    member: ordinal === undefined ? undefined : Number(ordinal),
    measure,
    percentile,
    scopes: [],
  };
}

/** The percentiles as they appear in the short form of a metric name. */
export const anyPercentile = `<${percentileNames.join("|")}>`;
