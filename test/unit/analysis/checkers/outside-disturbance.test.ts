import { expect, test } from "vitest";
import { discountDisturbedViolations } from "../../../../analysis/checkers/outside-disturbance.ts";
import { evaluateChecker } from "../../../../analysis/checkers/properties.ts";
import { registeredBuiltInCheckers } from "../../../../schema/checkers/registry.ts";

/** Returns the state of the property that a built-in kind of violation belongs to. */
function stateAfter(kind: string, disturbance?: string): string | undefined {
  const checker = registeredBuiltInCheckers().find(({ violations }) => violations?.[kind] !== undefined);
  if (checker === undefined) throw new Error(`no checker declares ${kind}`);
  const judgement = { metrics: {}, violations: [{ kind, text: "it broke" }], coverage: "", section: () => null };
  const discounted = discountDisturbedViolations(checker, judgement, disturbance);
  const { properties } = evaluateChecker(checker, discounted, { objectives: [] });
  const property = properties.find(({ text }) => text.startsWith("it broke"));
  return property && `${property.state}: ${property.text}`;
}

test.each(["stalled-chain", "stuck-member", "silent-validator", "unready-container", "different-data"])(
  "%s counts as a violation only if the cluster was healthy",
  (kind) => {
    expect(stateAfter(kind)).toBe("violated: it broke");
    expect(stateAfter(kind, "a node failed")).toBe("unknown: it broke, but a node failed");
  },
);

test.each(["forked-chain", "changed-final-block", "double-signing", "lost-writes", "lost-entries"])(
  "%s counts as a violation although a node failed",
  (kind) => {
    expect(stateAfter(kind, "a node failed")).toBe("violated: it broke");
  },
);
