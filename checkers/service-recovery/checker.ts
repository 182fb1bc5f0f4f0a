import type { BuiltInChecker } from "../checker.ts";

/** Checks that every operation succeeds again after the last fault. Only the event log is needed. */
export const serviceRecovery: BuiltInChecker = {
  name: "service-recovery",
  title: "Service after faults",
  check: { name: "service-recovery", title: "If operations failed after the last fault, was the network the cause?" },
  properties: { service: { title: "The network serves again after the last fault" } },
  metrics: {},
  violations: { "no-recovery": { description: "The network did not serve again after the last fault." } },
  isRequiredBySearch: true,
  judge: async (run) => (await import("./judge.ts")).judge(run),
};
