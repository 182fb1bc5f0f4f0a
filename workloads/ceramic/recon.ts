import type { Endpoint } from "../../schema/run/spec.ts";

/** The current and the former name of ceramic-one's counter of inserted events. */
const counterNames = ["ceramic_one_store_key_value_insert_count_total", "ceramic_store_key_value_insert_count_total"];
const limitMs = 5_000;

/**
 * Returns the number of events that ceramic-one has stored since it started, according to its metrics.
 *
 * @throws Error if the endpoint has no metrics address, or the counter is missing
 */
export async function storedEvents({ pod, attributes }: Endpoint): Promise<number> {
  if (attributes?.metrics === undefined) {
    throw new Error(`the network exposes no metrics endpoint for ${pod}`);
  }
  const response = await fetch(attributes.metrics, { signal: AbortSignal.timeout(limitMs) });
  return parseEventCount(await response.text());
}

/**
 * Returns the event counter from text in the Prometheus exposition format, summed over all labels.
 *
 * @throws Error if the counter is missing
 */
export function parseEventCount(text: string): number {
  for (const name of counterNames) {
    const values = [...text.matchAll(new RegExp(`^${name}(?:\\{[^}]*\\})? ([0-9.e+]+)`, "gm"))].map(([, value]) =>
      Number(value),
    );
    if (values.length > 0) {
      return values.reduce((sum, value) => sum + value, 0);
    }
  }
  throw new Error(`there is no ${counterNames.join(" or ")} among the metrics`);
}
