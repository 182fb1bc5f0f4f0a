/** Reads everything that is saved of a network besides its volumes and its sample. */

import { AppsV1Api, type KubeConfig } from "@kubernetes/client-node";
import { addressConfigMapName } from "../../components/custom/stable-addresses.ts";
import { storedData } from "../../components/systems.ts";
import { dataRecordName, incompatibleVersionsKey } from "../../schema/actions/upgrades.ts";
import { EnvironmentError } from "../../schema/errors.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { setupSecrets } from "../../schema/network/setup.ts";
import type { SavedKeys } from "../../schema/saved/manifest.ts";
import type { NetworkLayout } from "../../schema/saved/network-layout.ts";
import { coreApi, ifFound } from "../../targets/kube-client.ts";
import { revisionOf, versionKey } from "../../workloads/conductor/pod.ts";
import { unpackArchive } from "../../workloads/setup/archive.ts";
import type { SavedPod } from "./volume-reader.ts";

export interface DeployedNetwork {
  readonly config: KubeConfig;
  readonly namespace: string;
  readonly experiment: Experiment;
  readonly layout: NetworkLayout;
}

/**
 * Returns the pods that have volumes. A run may have changed their number.
 *
 * @throws EnvironmentError if one is missing
 */
export async function findSavedPods({ config, namespace, experiment, layout }: DeployedNetwork): Promise<SavedPod[]> {
  const { volumes } = storedData(experiment, { pullsImages: false });
  const { items: sets } = await config.makeApiClient(AppsV1Api).listNamespacedStatefulSet({ namespace });
  const { items: pods } = await coreApi(config).listNamespacedPod({ namespace });
  return layout.volumes.flatMap((set) => {
    const name = volumes.find(({ field }) => field === set.sizeField)?.set;
    const { spec, status } = sets.find(({ metadata }) => metadata?.name === name) ?? {};
    const revision = spec?.template.metadata?.labels?.[versionKey] ?? status?.updateRevision;
    const length = spec?.replicas || set.pods;
    return Array.from({ length }, (_, ordinal) => {
      const pod = `${name}-${ordinal}`;
      const object = pods.find(({ metadata }) => metadata?.name === pod && metadata.deletionTimestamp === undefined);
      const isOutdated = revisionOf({ metadata: { ...object?.metadata } }) !== revision;
      if (object !== undefined) return { config, namespace, pod, object, set, ordinal, isOutdated };
      throw new EnvironmentError(
        `There is no pod ${pod} in ${namespace}, so its volume cannot be read.`,
        "Run `orrery up` first.",
      );
    });
  });
}

/** Reads the Secrets and ConfigMaps that the data depends on. */
export async function readNetworkObjects({ config, namespace, layout }: DeployedNetwork) {
  const core = coreApi(config);
  const dataOf = async (name: string) => (await ifFound(core.readNamespacedConfigMap({ namespace, name })))?.data ?? {};
  const secrets: SavedKeys["secrets"] = {};
  const configMaps: SavedKeys["secrets"] = {};
  for (const name of layout.secrets) secrets[name] = (await core.readNamespacedSecret({ namespace, name })).data ?? {};
  for (const name of layout.configMaps) configMaps[name] = await dataOf(name);
  const addresses = Object.values(await dataOf(addressConfigMapName));
  return {
    secrets,
    configMaps,
    hasFixedAddresses: layout.genesis.hasSetup && addresses.length > 0 && setupContains(secrets, addresses),
    hadOneWayUpgrade: incompatibleVersionsKey in (await dataOf(dataRecordName)),
  };
}

function setupContains(secrets: SavedKeys["secrets"], texts: readonly string[]): boolean {
  const entries = unpackArchive(setupSecrets.map((name) => Buffer.from(secrets[name]?.[name] ?? "", "base64")));
  const contents = [...new Set(entries.map(({ content }) => content))].map((content) => Buffer.from(content ?? []));
  return contents.some((content) => texts.some((text) => content.includes(text)));
}
