import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { parseDeployedObjects } from "../components/kubernetes/deployed.ts";
import { planDeployment } from "../components/plan.ts";
import { hashContext } from "../images/folder.ts";
import { recipeOf } from "../images/table.ts";
import { InputError } from "../schema/errors.ts";
import { isFolderImage } from "../schema/images/folder-image.ts";
import { loadExperiment } from "../schema/load.ts";
import { sampleGraph } from "../stacks/sample.ts";
import { targetTraits } from "../targets/registry.ts";
import { git } from "./changes.ts";
import { clusterGraph } from "./cluster-stack.ts";
import { isPulumiProject, programGraphs } from "./own-programs.ts";
import type { StackGraph } from "./stack-graph.ts";
import { isSameStack } from "./stack-graph.ts";

/** Selects the stacks to render. */
export interface GraphRequest {
  /** Experiment files and the Pulumi.yaml files of the user's own programs, relative to the project. */
  readonly experiments: readonly string[];
  readonly targets: readonly string[];
  /** Whether to include the stack that creates an EKS cluster. */
  readonly cluster: boolean;
}

/**
 * Renders stacks without a cluster. An invalid experiment yields a single stack with an error.
 *
 * @param before The previous graphs, which are treated as deployed, because an update preserves some deployed settings
 */
export async function stackGraphs(
  project: string,
  request: GraphRequest,
  before: readonly StackGraph[] = [],
): Promise<StackGraph[]> {
  const graphs: StackGraph[] = [];
  for (const experiment of request.experiments) {
    const render = isPulumiProject(experiment) ? programGraphs : graphsOf;
    graphs.push(...(await render(project, experiment, request.targets, before)));
  }
  if (request.cluster) {
    graphs.push({ stack: "cluster-eks", experiment: "eks/program.ts", target: "eks", graph: await clusterGraph() });
  }
  return graphs;
}

async function graphsOf(
  project: string,
  file: string,
  targets: readonly string[],
  before: readonly StackGraph[],
): Promise<StackGraph[]> {
  const graphs: StackGraph[] = [];
  for (const target of targets) {
    const named = (name: string) => ({ stack: `${name}-${target}`, experiment: file, target });
    try {
      const loaded = await loadExperiment(join(project, file));
      const place = named(loaded.experiment.name);
      const deployed = parseDeployedObjects(before.find(isSameStack(place))?.graph?.map(({ inputs }) => inputs) ?? []);
      const traits = await targetTraits(target);
      const plan = planDeployment(loaded, traits, deployed);
      const images = await createImageResolver(plan.images);
      const graph = await sampleGraph(plan.experiment, { target: { ...traits, images }, deployed });
      graphs.push({ ...place, graph, data: plan.changes });
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      return [{ ...named(basename(file).replace(/\.[^.]+$/, "")), error: error.message }];
    }
  }
  return graphs;
}

/**
 * Returns a function that maps image names to references. Images built from a folder are tagged with the folder's
 * content hash. Built-in images get a constant placeholder tag.
 */
async function createImageResolver(names: readonly string[]): Promise<(name: string) => string> {
  const tags = new Map<string, string>();
  for (const name of names.filter(isFolderImage)) {
    const { context: folder = "" } = recipeOf(name);
    const known = await git(folder, ["ls-files", "-z", "--cached", "--others", "--exclude-standard"]);
    const files = known.split("\0").filter((file) => existsSync(join(folder, file)));
    tags.set(name, (await hashContext(folder, files)).slice(0, 12));
  }
  return (name) => `orrery.dev/${name}:${tags.get(name) ?? "0123456789ab"}`;
}
