/** Carries out the planned steps of a chart upgrade: its hooks, the changes to its objects, and its rollouts. */
import {
  chartUpgradesKey,
  type PlannedChartUpgrade,
  runSecretName,
  type UpgradeStep,
  unpack,
} from "../../../schema/charts/upgrade-steps.ts";
import { upgradedLabels } from "../../../schema/network/member-pods.ts";
import { type ApiResponse, parseApiResponse } from "../api-server.ts";
import { statusSchema } from "../kubernetes-objects.ts";
import { threeWayMerge } from "../three-way-merge.ts";
import { addObservation, type FaultHandler, type MutableEvidence } from "./context.ts";
import {
  hasRolledOut,
  type PlannedContext,
  plannedContext,
  plannedRestart,
  recordRevision,
  rolledPodsOf,
} from "./planned-restart.ts";

/** Pulumi adopts the fields of this manager, and therefore reverts them in its next update. */
const asPulumi = "?fieldManager=pulumi-kubernetes";

/** A step that would make `helm upgrade` fail too. Any other error is repeated. */
class StepFailure extends Error {}

/** The run's Secret owns the objects that an upgrade creates, so Kubernetes deletes them before the next run. */
async function readPlan({ planned, spec }: PlannedContext, index: number) {
  const path = `/api/v1/namespaces/${spec.pods.namespace}/secrets/${runSecretName(spec.run)}`;
  const { metadata, data } = Object(
    parseApiResponse(await planned.kubernetes.request("GET", path), "the run's Secret"),
  );
  const plan = unpack<PlannedChartUpgrade[]>(atob(data[chartUpgradesKey])).find((one) => one.index === index);
  if (plan === undefined) throw new Error("the run has no plan for this upgrade");
  return { ...plan, owner: { apiVersion: "v1", kind: "Secret", name: metadata.name, uid: metadata.uid } };
}

/** The plans of the upgrades that are in progress. */
const plans = new WeakMap<MutableEvidence, Awaited<ReturnType<typeof readPlan>>>();

const upgrade = plannedRestart(async (context, evidence) => {
  const plan = plans.get(evidence) ?? (await readPlan(context, evidence.index));
  plans.set(evidence, plan);
  const { steps, regenerated, owner } = plan;
  evidence.chart ??= { steps: steps.length, doneSteps: 0, ...(regenerated && { regenerated: [...regenerated] }) };
  const progress = evidence.chart;
  try {
    for (const step of steps.slice(progress.doneSteps)) {
      if (!(await takeStep(step, context, evidence, owner))) return false;
      progress.doneSteps += 1;
    }
  } catch (error) {
    if (!(error instanceof StepFailure)) throw error;
    progress.failure = error.message;
    evidence.blocked = { sinceMs: context.now() };
  }
  return true;
});

export const chartUpgradeFault: FaultHandler = {
  ...upgrade,
  widen: async (context, _, index) => {
    const { steps } = await readPlan(plannedContext(context), index);
    const sets = steps.flatMap((step) => (step.action === "await" ? step.set : []));
    return (await Promise.all(sets.map((set) => rolledPodsOf(context, set, [])))).flat();
  },
};

/** Takes a step, and returns true if it is complete. A step can be repeated. */
async function takeStep(step: UpgradeStep, context: PlannedContext, evidence: MutableEvidence, owner: object) {
  if (step.action === "await") return hasRolledOut(evidence, step.set);
  const { kubernetes } = context.planned;
  const { id, collection } = step;
  // The Job of an install hook still has the hook's own name.
  const name = step.action === "run" ? `${step.name.slice(0, 50)}-${Object(owner).uid.slice(0, 6)}` : step.name;
  const path = `${collection}/${name}`;
  const found = await kubernetes.request("GET", path);
  const live = found.status === 404 ? undefined : Object(parseApiResponse(found, id));
  const remove = () => kubernetes.request("DELETE", path, { propagationPolicy: "Background" });
  const create = (object: object) => {
    const metadata = { ...Object(object).metadata, name, ownerReferences: [owner] };
    return kubernetes.request("POST", `${collection}${asPulumi}`, { ...object, metadata });
  };
  if (step.action === "delete") {
    if (live !== undefined) requireAccepted(await remove(), id);
    return true;
  }
  if (step.action === "apply") {
    const merged = Object(threeWayMerge(step.before, step.after, live ?? step.after));
    merged.metadata.labels = { ...merged.metadata.labels, ...upgradedLabels };
    requireAccepted(await (live ? kubernetes.request("PUT", `${path}${asPulumi}`, merged) : create(merged)), id);
    if (merged.kind === "StatefulSet") await recordRevision(context, evidence, name);
    return true;
  }
  if (live === undefined) requireAccepted(await create(step.job), id);
  const conditions: { type: string; status: string; message?: string }[] = live?.status.conditions ?? [];
  const end = conditions.find(({ type, status }) => status === "True" && ["Complete", "Failed"].includes(type));
  if (end?.type === "Failed") throw new StepFailure(`its hook Job/${name} did not succeed: "${end.message}"`);
  if (end === undefined) return false;
  addObservation(evidence, context, `the hook ${id} has succeeded`);
  if (step.isDeletedAfterSuccess) requireAccepted(await remove(), id);
  return true;
}

function requireAccepted(response: ApiResponse, id: string): void {
  if (response.status === 400 || response.status === 422)
    throw new StepFailure(`Kubernetes refused ${id}: "${statusSchema.parse(JSON.parse(response.text)).message}"`);
  parseApiResponse(response, `changing ${id}`);
}
