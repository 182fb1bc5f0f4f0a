import { assert, expect, test } from "vitest";
import { discountDisturbedViolations } from "../../../../analysis/checkers/outside-disturbance.ts";
import { evaluateChecker } from "../../../../analysis/checkers/properties.ts";
import type { MeasuredRun } from "../../../../analysis/measured-run.ts";
import { registeredBuiltInCheckers } from "../../../../schema/checkers/registry.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";

/** Returns the records of a run in a healthy cluster, with a failed node, and with an outage of DNS. */
async function recordedRuns() {
  const { completeRun: healthy } = await analyseSimulatedRun({ ratePerSecond: 10 });
  assert(healthy);
  const { conductor, measureFromMs: fromMs } = healthy;
  const outage = { service: "dns", fromMs, toMs: fromMs + 5_000, problem: "refused" } as const;
  return {
    healthy,
    failedNode: { ...healthy, nodeIncidents: [{ node: "n1", what: "failed", fromAtMs: fromMs, pods: ["kv-1"] }] },
    withoutDns: { ...healthy, conductor: { ...conductor, outages: [outage] } },
  };
}

/** Returns the state of the property that a built-in kind of violation belongs to. */
function stateAfter(kind: string, run: MeasuredRun): string | undefined {
  const checker = registeredBuiltInCheckers().find(({ violations }) => violations?.[kind] !== undefined);
  if (checker === undefined) throw new Error(`no checker declares ${kind}`);
  const judgement = { metrics: {}, violations: [{ kind, text: "it broke" }], coverage: "", section: () => null };
  const discounted = discountDisturbedViolations(checker, judgement, run);
  const { properties } = evaluateChecker(checker, discounted, { objectives: [] });
  const property = properties.find(({ text }) => text.startsWith("it broke"));
  return property && `${property.state}: ${property.text}`;
}

test.each(["stalled-chain", "stuck-member", "silent-validator", "unready-container", "different-data"])(
  "%s counts as a violation only if the cluster was healthy",
  async (kind) => {
    const { healthy, failedNode, withoutDns } = await recordedRuns();
    expect(stateAfter(kind, healthy)).toBe("violated: it broke");
    expect(stateAfter(kind, failedNode)).toBe("unknown: it broke, but node n1, which runs kv-1, failed");
    expect(stateAfter(kind, withoutDns)).toMatch(/^unknown: it broke, but the cluster's DNS was down for 5 s/);
  },
);

test.each(["forked-chain", "changed-final-block", "double-signing", "lost-writes", "lost-entries"])(
  "%s counts as a violation although a node failed or DNS was down",
  async (kind) => {
    const { failedNode, withoutDns } = await recordedRuns();
    expect(stateAfter(kind, failedNode)).toBe("violated: it broke");
    expect(stateAfter(kind, withoutDns)).toBe("violated: it broke");
  },
);
