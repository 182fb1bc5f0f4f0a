import { setTimeout as delay } from "node:timers/promises";
import { ApiException, type KubeConfig, RbacAuthorizationV1Api, type V1Namespace } from "@kubernetes/client-node";
import {
  experimentLabelSelector,
  expiryAnnotation,
  hasOrreryLabels,
  instanceLabel,
  nameLabel,
} from "../../../components/kubernetes/labels.ts";
import { agentName, agentNamespaceOf, namespaceOf } from "../../../components/names.ts";
import { messageOf, RunFailure } from "../../../schema/errors.ts";
import { coreApi, withClusterErrors } from "../../../targets/kube-client.ts";
import type { StackRecord } from "../pulumi/known-namespaces.ts";

const deletionTimeoutMs = 600_000;
/** The assumed maximum clock skew between a cluster and this machine. */
const clockSkewMs = 60_000;

/** A deployed network that may be obsolete, because its `ttl` has expired or no stack tracks it. */
export interface Leftover {
  readonly experiment: string;
  readonly namespaces: readonly Pick<V1Namespace, "metadata">[];
  readonly volumes: number;
  /** The reason why the network appears to be unused. */
  readonly why: string;
  /** The reason why the network must be kept anyway. Absent if it can be deleted. */
  readonly stays?: string;
}

/** Facts about a network, gathered from its cluster and from the stacks on this machine. */
export interface NetworkFacts {
  /** The raw value of the network's expiry annotation. */
  readonly expires: string | undefined;
  /** The Pulumi backend's record for each of the network's namespaces. */
  readonly records: readonly (StackRecord | undefined)[];
  readonly volumes: number;
  /** The creation time of the newest run pod, and whether any run pod is still pending or running. */
  readonly runs: { readonly newest: Date | undefined; readonly inProgress: boolean };
}

/**
 * Decides whether a network can be deleted. It can if its `ttl` has expired, or if a known stack created it and no
 * longer tracks it. A network that no known stack created is kept, because it may belong to another user.
 *
 * @returns undefined for a network that is in use
 */
export function classifyNetwork(
  { expires, records, volumes, runs }: NetworkFacts,
  deletesVolumes: boolean,
  now: Date,
): Pick<Leftover, "why" | "stays"> | undefined {
  const stays = runs.inProgress
    ? "a run is in progress"
    : volumes > 0 && !deletesVolumes
      ? "it has volumes; pass --volumes to delete them too"
      : undefined;
  const can = stays === undefined ? {} : { stays };
  if (expires !== undefined) {
    return Date.parse(expires) <= now.getTime() ? { why: `its ttl expired at ${expires}`, ...can } : undefined;
  }
  const forgotten = records.flatMap((record) =>
    record === undefined || record === "deployed" ? [] : record.lastKnown,
  );
  if (records.includes("deployed")) return undefined;
  if (forgotten.length < records.length) {
    return { why: "no stack on this machine created it", stays: "it may belong to another user" };
  }
  const until = new Date(Math.max(...forgotten.map((time) => time.getTime())));
  const why = `the stack that created it has not tracked it since ${until.toISOString()}`;
  return runs.newest !== undefined && runs.newest.getTime() > until.getTime() + clockSkewMs
    ? { why, stays: "a stack on another machine has used it since then" }
    : { why, ...can };
}

/**
 * Finds the networks on a cluster that have expired or that no stack tracks anymore.
 *
 * @param recordsOf Looks up the Pulumi backend's records of namespaces by UID
 * @param abandoned The networks that an ended command should have destroyed. Their volumes hold none of the user's data.
 */
export async function findLeftovers(
  config: KubeConfig,
  deletesVolumes: boolean,
  recordsOf: (uids: readonly string[]) => Promise<ReadonlyMap<string, StackRecord>>,
  abandoned: readonly string[] = [],
): Promise<Leftover[]> {
  const core = coreApi(config);
  const { items } = await withClusterErrors(config, () => core.listNamespace());
  const ours = items.filter((item) => item.metadata?.deletionTimestamp === undefined && isNetworkNamespace(item));
  const records = await recordsOf(ours.flatMap(({ metadata }) => metadata?.uid ?? []));
  const networks = Map.groupBy(ours, ({ metadata }) => metadata?.labels?.[instanceLabel] ?? "");
  for (const experiment of abandoned) networks.set(experiment, networks.get(experiment) ?? []);
  const found: Leftover[] = [];
  for (const [experiment, namespaces] of networks) {
    const inside = await withClusterErrors(config, () => inspectNamespaces(config, namespaces));
    const facts = {
      expires: latestExpiry(namespaces),
      records: namespaces.map(({ metadata }) => records.get(metadata?.uid ?? "")),
      ...inside,
    };
    const judged = abandoned.includes(experiment)
      ? { why: "the command that deployed it for its runs has ended" }
      : classifyNetwork(facts, deletesVolumes, new Date());
    if (judged !== undefined) found.push({ experiment, namespaces, volumes: inside.volumes, ...judged });
  }
  return found;
}

/**
 * Returns true for the namespace of an experiment or of its fault agents. The name is checked too, because user
 * programs may put the same labels on other namespaces.
 */
function isNetworkNamespace({ metadata: { name, labels = {} } = {} }: V1Namespace): boolean {
  const own = namespaceOf(labels[instanceLabel] ?? "");
  return hasOrreryLabels(labels) ? name === own : labels[nameLabel] === agentName && name === agentNamespaceOf(own);
}

/**
 * Returns the latest expiry time of the namespaces. They can differ if an interrupted update changed only one of them.
 */
function latestExpiry(namespaces: readonly V1Namespace[]): string | undefined {
  const times = namespaces.map(({ metadata }) => metadata?.annotations?.[expiryAnnotation]);
  return times.includes(undefined) ? undefined : times.sort().at(-1);
}

/** Counts the volumes and inspects the run pods in a network's namespaces. */
async function inspectNamespaces(
  config: KubeConfig,
  namespaces: readonly V1Namespace[],
): Promise<Pick<NetworkFacts, "volumes" | "runs">> {
  const core = coreApi(config);
  const names = namespaces.map(({ metadata }) => metadata?.name ?? "");
  const claims = await Promise.all(names.map((namespace) => core.listNamespacedPersistentVolumeClaim({ namespace })));
  const pods = (await Promise.all(names.map((namespace) => core.listNamespacedPod({ namespace })))).flatMap(
    ({ items }) => items.filter(({ metadata }) => metadata?.ownerReferences?.some(({ kind }) => kind === "Job")),
  );
  const times = pods.flatMap(({ metadata }) => metadata?.creationTimestamp?.getTime() ?? []);
  return {
    volumes: claims.reduce((sum, { items }) => sum + items.length, 0),
    runs: {
      newest: times.length === 0 ? undefined : new Date(Math.max(...times)),
      inProgress: pods.some(({ status }) => status?.phase === "Pending" || status?.phase === "Running"),
    },
  };
}

/**
 * Deletes a network's namespaces with all their contents, and waits until they are gone.
 *
 * @throws RunFailure if the network changed after it was listed, or if Kubernetes does not delete it
 */
export async function deleteLeftover(
  config: KubeConfig,
  { experiment, namespaces }: Leftover,
  signal: AbortSignal,
): Promise<void> {
  const core = coreApi(config);
  try {
    for (const { metadata: { name = "", uid, resourceVersion } = {} } of namespaces) {
      const preconditions = { ...(uid && { uid }), ...(resourceVersion && { resourceVersion }) };
      await core.deleteNamespace({ name, body: { preconditions } });
    }
    await waitForDeletion(config, namespaces, signal);
    if (namespaces.some(({ metadata }) => metadata?.name === namespaceOf(experiment))) {
      await deleteClusterWide(config, experiment);
    }
  } catch (error) {
    if (error instanceof RunFailure || signal.aborted) throw error;
    const changed = error instanceof ApiException && error.code === 409;
    const reason = changed ? "it changed after it was listed; run the command again" : messageOf(error);
    throw new RunFailure(`the network ${experiment} was not deleted: ${reason}`, { cause: error });
  }
}

async function waitForDeletion(
  config: KubeConfig,
  namespaces: Leftover["namespaces"],
  signal: AbortSignal,
): Promise<void> {
  const uids = new Set(namespaces.map(({ metadata }) => metadata?.uid));
  let remaining: readonly V1Namespace[] = namespaces;
  for (const deadline = Date.now() + deletionTimeoutMs; Date.now() < deadline;) {
    const { items } = await coreApi(config).listNamespace();
    remaining = items.filter(({ metadata }) => uids.has(metadata?.uid));
    if (remaining.length === 0) return;
    await delay(1_000, undefined, { signal });
  }
  const names = remaining.map(({ metadata }) => metadata?.name).join(", ");
  const obstacles = remaining
    .flatMap(({ status }) => status?.conditions ?? [])
    .flatMap(({ status, message }) => (status === "True" ? `${message}. ` : []));
  throw new RunFailure(
    `Kubernetes has not deleted ${names} in ${deletionTimeoutMs / 60_000} minutes. ` +
      `${obstacles.join("")}Run the command again later.`,
  );
}

/** Deletes an experiment's cluster-scoped objects: RBAC roles, their bindings and persistent volumes. */
async function deleteClusterWide(config: KubeConfig, experiment: string): Promise<void> {
  const labelSelector = experimentLabelSelector(experiment);
  const rbac = config.makeApiClient(RbacAuthorizationV1Api);
  await rbac.deleteCollectionClusterRoleBinding({ labelSelector });
  await rbac.deleteCollectionClusterRole({ labelSelector });
  await coreApi(config).deleteCollectionPersistentVolume({ labelSelector });
}
