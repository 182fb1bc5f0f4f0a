import type { Measurements } from "../../schema/results/run-files.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { MeasurePhase } from "../core/connector.ts";

/**
 * Measures the `member_rate` metric: the new documents or events per second that each member stored during the measure
 * phase.
 *
 * @param count Returns the number that a member has stored. It may throw if the number is unavailable.
 */
export async function measureMemberRate(
  count: (endpoint: Endpoint) => Promise<number>,
  endpoints: readonly Endpoint[],
  { begun, ended }: MeasurePhase,
): Promise<Measurements> {
  const countAll = () =>
    Promise.all(
      endpoints.map(async (endpoint) => {
        const events = await count(endpoint).catch(() => undefined); // A missing count is reported as a problem below.
        return { events, atMs: performance.now() };
      }),
    );
  await begun;
  const before = await countAll();
  await ended;
  const after = await countAll();
  const members: Record<string, number> = {};
  for (const [index, { ordinal, pod }] of endpoints.entries()) {
    const first = before[index];
    const last = after[index];
    if (first?.events === undefined || last?.events === undefined || last.atMs === first.atMs) {
      const when = first?.events === undefined ? "before" : "after";
      return { member_rate: { problem: `${pod} did not report how many events it held ${when} the measure phase` } };
    }
    members[ordinal] = (Math.max(0, last.events - first.events) * 1000) / (last.atMs - first.atMs);
  }
  return { member_rate: { members } };
}
