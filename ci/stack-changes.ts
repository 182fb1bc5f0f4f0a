import { existsSync } from "node:fs";
import { join } from "node:path";
import { workloadRunType } from "../components/workload/workload-run.ts";
import { targetProgram } from "../targets/registry.ts";
import { baseGraphs } from "./base.ts";
import type { ChangeSet } from "./changes.ts";
import { type GraphRequest, stackGraphs } from "./graphs.ts";
import { isPulumiProject } from "./own-programs.ts";
import type { StackChange } from "./preview.ts";
import type { StackGraph } from "./stack-graph.ts";
import { isSameStack } from "./stack-graph.ts";

/**
 * Renders every stack at the base commit and in the working tree. An invalid experiment yields a stack with an error. A
 * stack that exists only at the base commit counts as removed.
 *
 * @param request Lists the experiments of both commits
 */
export async function stackChanges(
  project: string,
  { base }: ChangeSet,
  request: GraphRequest,
): Promise<StackChange[]> {
  const experiments = request.experiments.filter((file) => existsSync(join(project, file)));
  const old = await baseGraphs(project, base, request);
  const now = await stackGraphs(project, { ...request, experiments }, old);
  const removed = old.filter(({ experiment }) => now.every((one) => one.experiment !== experiment));
  const failed = (one: StackGraph) => old.find(({ experiment, error }) => error && experiment === one.experiment);
  const changes = now.map((one) => stackChange(base, old.find(isSameStack(one)) ?? failed(one), one));
  return await Promise.all([...changes, ...removed.map((one) => stackChange(base, one, undefined))]);
}

async function stackChange(
  base: string,
  old: StackGraph | undefined,
  now: StackGraph | undefined,
): Promise<StackChange> {
  const { stack, experiment, target } = (now ?? old) as StackGraph;
  const { costPerHour } = await targetProgram(target);
  const missing = `Nothing to compare with: it cannot be rendered at the base commit ${base.slice(0, 10)}:`;
  const error = now?.error ?? (old?.error && `${missing}\n${old.error}`);
  const { data } = now ?? {};
  // Earlier versions also rendered the objects of a run, which no stack has.
  const before = old?.graph?.filter(({ urn }) => isPulumiProject(experiment) || !urn.includes(workloadRunType));
  return { stack, experiment, target, before, after: now?.graph, data, error, costPerHour };
}
