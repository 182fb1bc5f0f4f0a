import type { SampleCheck } from "../../schema/saved/api.ts";
import { savedPlanSchema } from "../../schema/saved/sample.ts";
import { judge } from "./judge.ts";
import { record, type Worker } from "./record.ts";

/**
 * Reads a sample back after the members have restarted, by the rule of the runs that later start from the file. It runs in
 * the conductor, whose image lacks analysis/, so the judge may import only types from there.
 */
export async function checkSample(worker: Worker): Promise<SampleCheck> {
  const plan = savedPlanSchema.parse(worker.spec.saved);
  const recorder = record(worker, plan);
  await recorder.afterLoad();
  const { violations, unknown } = judge(plan, recorder.finish().observations);
  return { lost: violations?.[0]?.text, unknown: unknown?.[0]?.text };
}
