/** Creates and fills the claims of a StatefulSet before it exists. See docs/decisions/0048-saved-networks.md. */

import { Readable } from "node:stream";
import {
  ApiException,
  AppsV1Api,
  type KubeConfig,
  type V1PersistentVolumeClaim,
  type V1Pod,
  type V1StatefulSet,
  type V1StatefulSetSpec,
} from "@kubernetes/client-node";
import { namespaceOf } from "../../components/names.ts";
import type { DeploymentPlan } from "../../components/plan.ts";
import { layoutOf, savedNetworkOf } from "../../schema/saved/layout.ts";
import { coreApi, ifFound } from "../../targets/kube-client.ts";
import { type PodPlace, runInPod, shellScript, waitForPod } from "../../targets/pod-script.ts";
import { loaderPod, loaderVolumePath } from "./loader-pod.ts";
import { type TransferOptions, TransferProgress } from "./transfer-progress.ts";
import { verifySource } from "./verify.ts";
import { sourceOf, type VolumeSource } from "./volume-sources.ts";

/** A claim has this label from its creation until its data is complete. No other claim is ever written to. */
const incompleteLabel = "orrery-incomplete";
const podLimitMs = 600_000;
const concurrentTransfers = 4;

/** A volume to fill, and the place of its loader pod. */
interface Transfer extends PodPlace {
  readonly claim: string;
  readonly isNew: boolean;
  readonly source: VolumeSource;
}

/** Gives the pods of a StatefulSet their initial data. It does nothing for pods that already have their data. */
export async function fillVolumes(
  config: KubeConfig,
  { experiment, wanted }: DeploymentPlan,
  { metadata, spec }: V1StatefulSet,
  options: TransferOptions,
): Promise<void> {
  const { network } = experiment;
  const namespace = namespaceOf(experiment.name);
  const name = metadata?.name ?? "";
  await createSecrets(config, namespace, savedNetworkOf(network)?.keys.secrets ?? {});
  const field = wanted.volumes.find((volume) => volume.set === name)?.field;
  const set = layoutOf(network)?.volumes.find(({ sizeField }) => sizeField === field);
  const [template] = spec?.volumeClaimTemplates ?? [];
  if (set === undefined || spec === undefined || template === undefined) return;

  await removeLoaders(config, namespace, name, options.signal); // A killed command may have left some.
  const running = await ifFound(config.makeApiClient(AppsV1Api).readNamespacedStatefulSet({ namespace, name }));
  const { items: claims } = await coreApi(config).listNamespacedPersistentVolumeClaim({ namespace });
  const checking = new TransferProgress("checking the data for the volumes", options);
  const transfers: Transfer[] = [];
  let totalBytes = 0;
  for (let ordinal = running?.spec?.replicas ?? 0; ordinal < set.pods; ordinal += 1) {
    const claim = `${template.metadata?.name}-${name}-${ordinal}`;
    const existing = claims.find((one) => one.metadata?.name === claim);
    if (existing !== undefined && existing.metadata?.labels?.[incompleteLabel] === undefined) continue;
    const source = sourceOf(network, set, ordinal);
    if (source === undefined) continue;
    totalBytes += await verifySource(source, set, checking, options.signal);
    transfers.push({ config, namespace, pod: `fill-${name}-${ordinal}`, claim, isNew: existing === undefined, source });
  }

  try {
    // All loaders exist at once, so that the scheduler spreads them as it would spread the members.
    for (const transfer of transfers) await startLoader(transfer, template, spec);
    const isMet = (pod: V1Pod | undefined) => pod?.status?.phase === "Running";
    for (const transfer of transfers)
      await waitForPod(transfer, { ...options, goal: "started", isMet, limitMs: podLimitMs });
    await copyAll(
      transfers,
      new TransferProgress(`filling the volumes of ${name}`, options, totalBytes),
      options.signal,
    );
  } finally {
    await removeLoaders(config, namespace, name, options.signal);
  }
}

async function createSecrets(
  config: KubeConfig,
  namespace: string,
  secrets: Readonly<Record<string, Record<string, string>>>,
): Promise<void> {
  for (const [name, data] of Object.entries(secrets)) {
    await coreApi(config)
      .createNamespacedSecret({ namespace, body: { metadata: { name }, data } })
      .catch((error: unknown) => {
        const exists = error instanceof ApiException && error.code === 409;
        if (!exists) throw error;
      });
  }
}

async function startLoader(
  transfer: Transfer,
  template: V1PersistentVolumeClaim,
  set: V1StatefulSetSpec,
): Promise<void> {
  const { config, namespace, pod, claim, isNew } = transfer;
  const core = coreApi(config);
  const metadata = { name: claim, labels: { ...set.selector.matchLabels, [incompleteLabel]: "true" } };
  if (isNew) await core.createNamespacedPersistentVolumeClaim({ namespace, body: { ...template, metadata } });
  await core.createNamespacedPod({ namespace, body: loaderPod(pod, claim, set.template) });
}

async function removeLoaders(config: KubeConfig, namespace: string, set: string, signal: AbortSignal): Promise<void> {
  const { items } = await coreApi(config).listNamespacedPod({ namespace });
  const loaders = items
    .map(({ metadata }) => metadata?.name ?? "")
    .filter((name) => name.replace(/\d+$/, "") === `fill-${set}-`);
  for (const name of loaders) await ifFound(coreApi(config).deleteNamespacedPod({ namespace, name }));
  const condition = { goal: "stopped", isMet: (pod: unknown) => pod === undefined, limitMs: podLimitMs, signal };
  for (const pod of loaders) await waitForPod({ config, namespace, pod }, condition);
}

async function copyAll(transfers: readonly Transfer[], progress: TransferProgress, signal: AbortSignal): Promise<void> {
  const remaining = transfers.values();
  const work = async (): Promise<void> => {
    for (const transfer of remaining) await copy(transfer, progress, signal);
  };
  await Promise.all(Array.from({ length: concurrentTransfers }, work));
  progress.finish();
}

/**
 * Makes the files below the working folder durable. The official BusyBox ignores the options of `sync` and flushes every
 * disk of the node, which can disturb other runs. It therefore flushes file by file, unless that would take too long.
 */
export const flushScript = `if sync --help 2>&1 | grep -q -e -f; then
  sync -f .
elif [ "$(find . -path ./lost+found -prune -o -print | head -n 10001 | wc -l)" -le 10000 ]; then
  find . -path ./lost+found -prune -o '(' -type f -o -type d ')' -exec fsync {} + || sync
else
  sync
fi`;

async function copy(transfer: Transfer, progress: TransferProgress, signal: AbortSignal): Promise<void> {
  const { config, namespace, claim, source } = transfer;
  const text = `set -e
cd ${loaderVolumePath}
find . -mindepth 1 -maxdepth 1 ! -name lost+found -exec rm -rf {} +
tar -x -o --strip-components ${source.folder?.split("/").length ?? 0}
${flushScript}`;
  const stdin = Readable.from(progress.count(source.read()), { highWaterMark: 2 });
  await runInPod(transfer, shellScript(text), { stdin, signal });
  if (!stdin.readableEnded) throw new Error(`${transfer.pod} stopped reading before the end of ${source.name}`);
  const body = [{ op: "remove", path: `/metadata/labels/${incompleteLabel}` }];
  await coreApi(config).patchNamespacedPersistentVolumeClaim({ namespace, name: claim, body });
}
