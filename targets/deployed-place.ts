import { existsSync, readFileSync } from "node:fs";
import { sep } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { ApiException, type KubeConfig } from "@kubernetes/client-node";
import { z } from "zod";
import type { TargetConnection } from "../components/cluster-target.ts";
import { EnvironmentError, InputError } from "../schema/errors.ts";
import { yamlValue } from "../schema/files/parse-yaml.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { answered, coreApi, kubeConfigOf, namespaceUid, readKubeconfig } from "./kube-client.ts";
import { isKubeconfigText } from "./kubeconfig.ts";

/** The way to a cluster: a kubeconfig file and a context in it. */
export type Access = Pick<TargetConnection, "kubeconfig" | "context">;

/** The place where a stack was deployed, by its state. */
export interface DeployedPlace {
  readonly stack: string;
  readonly namespace: { readonly name: string; readonly uid: string };
  readonly access: Access;
}

/** True where Pulumi's provider sees the same cluster: by one path, or by settings that are kept as text. */
export const isSameAccess = (one: Access, other: Access): boolean =>
  one.context === other.context &&
  (one.kubeconfig === other.kubeconfig ||
    (isKubeconfigText(one.kubeconfig) && isDeepStrictEqual(clusterIn(one), clusterIn(other))));

/**
 * Tells whether a stack was deployed to another cluster than the chosen one, and is gone from there: Orrery has deleted
 * that cluster, or it has no such namespace any more.
 *
 * Pulumi takes a stack to another cluster by making everything anew there, and then deletes what it has on the first one,
 * with all data.
 *
 * @throws InputError when the other cluster still has what the stack deployed
 * @throws EnvironmentError when it does not answer
 */
export async function isPlaceLost({ stack, namespace, access }: DeployedPlace, chosen: Access): Promise<boolean> {
  if (isSameAccess(access, chosen)) return false;
  const here = configOf(chosen);
  if ((await namespaceUid(here, namespace.name)) === namespace.uid) return false;
  if (isClusterDeleted(access)) return true;
  try {
    const there = configOf(access);
    if ((await namespaceUid(there, namespace.name)) !== namespace.uid) return true;
    throw deployedElsewhere(stack, nameOf(access, there), nameOf(chosen, here));
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error;
    throw new EnvironmentError(
      `Stack ${stack} is deployed to another cluster, which cannot be queried. ${error.what}`,
      `Restore access to that cluster. ${forgetting(stack)}`,
      { cause: error },
    );
  }
}

/** True when Orrery has deleted the cluster: the kubeconfig it keeps for one goes with it. */
const isClusterDeleted = ({ kubeconfig }: Access): boolean =>
  kubeconfig.startsWith(OrreryHome.fromEnvironment().root + sep) && !existsSync(kubeconfig);

/**
 * Asks the cluster of a stack whether the stack's namespace, if there is one, can be deleted, before anything is.
 *
 * @returns false when nothing of the stack is left: its cluster was deleted, or the namespace is another stack's by now
 * @throws EnvironmentError when the cluster does not run, does not answer, or refuses
 */
export async function requireDeletable({
  stack,
  namespace,
  access,
}: Omit<DeployedPlace, "namespace"> & Partial<DeployedPlace>): Promise<boolean> {
  if (isClusterDeleted(access)) return false;
  try {
    const config = configOf(access);
    const { name = "default", uid } = namespace ?? {};
    const found = await namespaceUid(config, name);
    if (uid === undefined) return true; // the cluster answers
    if (found === uid) await answered(config, () => coreApi(config).deleteNamespace({ name, dryRun: "All" }));
    return found === undefined || found === uid;
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error;
    const isAnswered = error.cause instanceof ApiException;
    if (!isAnswered && process.env.PULUMI_K8S_DELETE_UNREACHABLE === "true") return false;
    throw new EnvironmentError(
      `Stack ${stack} cannot be destroyed now, and nothing was changed. ${error.what}`,
      isAnswered ? error.fix : `${error.fix} ${forgetting(stack)}`,
      { cause: error },
    );
  }
}

const forgetting = (stack: string): string =>
  `If the cluster no longer exists: PULUMI_K8S_DELETE_UNREACHABLE=true npx orrery destroy ${stack}`;

function deployedElsewhere(stack: string, there: string, here: string): InputError {
  const rule = `stack ${stack} is deployed to another cluster: ${there}. You selected ${here}.`;
  const fix = `Destroy it there first, with its data: \`orrery destroy ${stack}\`. Or keep it, and give the experiment another \`name:\` for this cluster.`;
  return new InputError([{ path: "", rule, fix }]);
}

/**
 * Refuses an update in which Pulumi would take a stack to another cluster, or take the same one for another.
 *
 * @throws InputError or EnvironmentError when that would delete what is deployed
 */
export async function requireSameCluster(place: DeployedPlace, chosen: Access): Promise<void> {
  const { kubeconfig } = place.access;
  if (isSameAccess(place.access, chosen) || !(isKubeconfigText(kubeconfig) || existsSync(kubeconfig))) return;
  const before = readKubeconfig(place.access.kubeconfig);
  const now = configOf(chosen);
  before.setCurrentContext(place.access.context);
  if (isDeepStrictEqual(clusterIn(place.access), clusterIn(chosen)) || (await isPlaceLost(place, chosen))) return;
  throw new EnvironmentError(
    `Stack ${place.stack} was deployed with ${nameOf(place.access, before)}. Pulumi would treat ${nameOf(chosen, now)} as another cluster and delete the deployed resources.`,
    "Use the original context, or run `npx orrery up`, which can update the connection settings.",
  );
}

const configOf = (access: Access): KubeConfig => kubeConfigOf({ name: "", ...access });

const nameOf = ({ kubeconfig, context }: Access, config: KubeConfig): string =>
  `context ${context} in ${isKubeconfigText(kubeconfig) ? "the stack's state" : kubeconfig} (${config.getCurrentCluster()?.server})`;

const kubeconfigSchema = z.object({
  contexts: z.array(z.object({ name: z.string(), context: z.object({ cluster: z.string() }) })),
  clusters: z.array(z.object({ name: z.string(), cluster: z.unknown() })),
});

/** The cluster's settings as they are written: where they differ, Pulumi's provider sees two clusters. */
function clusterIn({ kubeconfig, context }: Access): unknown {
  const text = isKubeconfigText(kubeconfig) ? kubeconfig : readFileSync(kubeconfig, "utf8");
  const { contexts, clusters } = kubeconfigSchema.parse(
    yamlValue(text, isKubeconfigText(kubeconfig) ? "kubeconfig" : kubeconfig),
  );
  const name = contexts.find((one) => one.name === context)?.context.cluster;
  return clusters.find((one) => one.name === name)?.cluster;
}
