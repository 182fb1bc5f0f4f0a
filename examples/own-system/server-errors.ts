import { defineChecker } from "orrery/checker";

/** A member may be down or slow during a fault, but it must not fail a request with a 5xx status. */
export default defineChecker<{ member: number; atMs: number }[]>({
  name: "server-errors",
  title: "Server errors",
  properties: { "no-server-errors": { title: "No member reports an internal error" } },
  metrics: { server_errors: { kind: "count", text: "operations that failed with a 5xx status" } },
  violations: {
    "server-error": { description: "A member reported an internal error.", metric: "server_errors", max: 0 },
  },
  record() {
    const observations: { member: number; atMs: number }[] = [];
    return {
      completed({ outcome, completedUs }) {
        if (outcome.code?.startsWith("http_5"))
          observations.push({ member: outcome.endpoint, atMs: completedUs / 1000 });
      },
      finish: () => ({ observations }),
    };
  },
  judge({ observations, operations, measureFromMs }) {
    const errors = observations.flat();
    const answers = [...operations()].filter(({ ok, outcome }) => ok || outcome.startsWith("http_")).length;
    return {
      metrics: { server_errors: errors.length },
      // Without an answer there is no evidence, and the property stays unknown.
      held: answers > 0 ? { "no-server-errors": `${answers} answers were checked` } : {},
      violations: errors.slice(0, 10).map(({ member, atMs }) => ({
        kind: "server-error",
        text: `member ${member} answered with a 5xx status`,
        cause: `${errors.length} of ${answers} answers had a 5xx status`,
        atMs: atMs - measureFromMs,
      })),
      coverage: "Every answer was checked.",
    };
  },
});
