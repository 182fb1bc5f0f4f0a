/** Saves a deployed network to a file. See docs/decisions/0048-saved-networks.md. */

import { allFinished } from "../../analysis/all-finished.ts";
import type { TargetConnection } from "../../components/cluster-target.ts";
import { namespaceOf } from "../../components/names.ts";
import { EnvironmentError, fileInputError, messageOf, RunFailure } from "../../schema/errors.ts";
import type { Experiment } from "../../schema/experiment.ts";
import type { SampleCheck } from "../../schema/saved/api.ts";
import { layoutOf, savedNetworkOf } from "../../schema/saved/layout.ts";
import { type Manifest, type SavedVolume, volumeFolderOf } from "../../schema/saved/manifest.ts";
import { fixedAddressesFix, fixedAddressesRule, whyNotSavable } from "../../schema/saved/problems.ts";
import { emptySample, type SavedSample } from "../../schema/saved/sample.ts";
import { TransferProgress } from "../../stacks/restore/transfer-progress.ts";
import { VolumeEntries } from "../../stacks/restore/volume-entries.ts";
import { coreApi, kubeConfigOf } from "../../targets/kube-client.ts";
import { hasUpgradedMembers } from "../network/pulumi/namespaces.ts";
import { RunLock } from "../network/pulumi/run-lock.ts";
import type { ExperimentStack } from "../network/pulumi/stack.ts";
import { withRedaction } from "../redaction/redacted-session.ts";
import type { Session } from "../session.ts";
import { connectToConductor } from "./conductor-requests.ts";
import { type DeployedNetwork, findSavedPods, readNetworkObjects } from "./network-state.ts";
import { offVolumeFix, requireSafeRestart } from "./safe-restart.ts";
import { type AppendArchive, type SavedContent, writeSavedFile } from "./saved-file.ts";
import { waitForRestart, whilePaused, whileStopped } from "./stop-members.ts";
import { programsOf, readVolume, startReader, type VolumeReader } from "./volume-reader.ts";

export interface SaveRequest extends Session {
  readonly experiment: Experiment;
  readonly stack: Pick<ExperimentStack, "name" | "rootSecret" | "outputs">;
  readonly connection: TargetConnection;
  readonly path: string;
}

/** Receives the reason why a file could not be used in `network.from`. */
type OnUnusable = (rule: string, fix: string) => void;

/** On the same machine, the lock of a killed command ends at once. */
const lockLimitMs = 3_600_000;

/** Saves a network that no run is using. With `isAsIs`, the members are paused instead of stopped. */
export async function saveNetwork(request: SaveRequest, isAsIs: boolean): Promise<Manifest> {
  const network = deployedNetworkOf(request);
  const lock = new RunLock(coreApi(network.config), network.namespace);
  const hadFailedRun = await lock.isAbandoned();
  await lock.release();
  await lock.acquire("`orrery save`", lockLimitMs);
  try {
    return await withRedaction(request, network, (redacted) =>
      isAsIs ? captureNetwork(redacted) : saveStoppedNetwork(redacted, network),
    );
  } finally {
    await (hadFailedRun ? lock.abandon() : lock.release());
  }
}

/** Stops the members cleanly, saves the network, and waits until it has continued. */
async function saveStoppedNetwork(request: SaveRequest, network: DeployedNetwork): Promise<Manifest> {
  const { stack, path, reporter, signals } = request;
  const refuse: OnUnusable = (rule, fix) => {
    throw new EnvironmentError(`${stack.name} was not saved, because it could not be restored: ${rule}`, fix);
  };
  const pods = await findSavedPods(network);
  await requireSafeRestart(stack.name, pods, signals.command);
  const contentWith = await describeNetwork(request, network, refuse);
  const conductor = await connectToConductor(network, stack, signals.command);
  let restarted: Promise<void> | undefined;
  const manifest = await writeSavedFile(path, async (append) => {
    reporter.info("reading a sample of the data");
    const sample = await conductor.readSample();
    const readers = await allFinished(pods.map((pod) => startReader(pod, signals.command)));
    const content = await whileStopped(pods, conductor.renewLease, request, async (isClean) =>
      contentWith({ sample, isClean, volumes: await copyVolumes(readers, append, request, refuse) }),
    );
    reporter.info("waiting for the members to start again, and checking that they still have the sample");
    restarted = waitForRestart(pods, signals.command);
    const { lost, unknown } = await restarted
      .then(() => conductor.checkSample(content.manifest))
      .catch((error: unknown): SampleCheck => ({ unknown: messageOf(error) }));
    if (lost !== undefined)
      throw new RunFailure(`${stack.name} was not saved: after the members' restart, ${lost}.\n  ${offVolumeFix}`);
    if (unknown !== undefined) reporter.warn(`${path} is written, but its sample could not be checked: ${unknown}`);
    return content;
  });
  await restarted;
  return manifest;
}

/** Saves a network as it is. Its data is evidence, so the file is written even if it has no sample or cannot be restored. */
export async function captureNetwork(request: SaveRequest): Promise<Manifest> {
  const { stack, path, reporter, signals } = request;
  const network = deployedNetworkOf(request);
  const warn: OnUnusable = (rule) => reporter.warn(`tar can open ${path}, but network.from will refuse it: ${rule}`);
  const pods = await findSavedPods(network);
  const contentWith = await describeNetwork(request, network, warn);
  const conductor = await connectToConductor(network, stack, signals.command);
  return await writeSavedFile(path, async (append) => {
    reporter.info("reading a sample of the data");
    const sample = await conductor.readSample().catch((error: unknown): SavedSample => {
      signals.command.throwIfAborted();
      reporter.warn(`the file gets no sample of the data: ${messageOf(error)}`);
      return emptySample;
    });
    const readers = await allFinished(pods.map((pod) => startReader(pod, signals.command)));
    const volumes = await whilePaused(readers, signals.command, () => copyVolumes(readers, append, request, warn));
    return contentWith({ sample, isClean: false, volumes });
  });
}

function deployedNetworkOf({ experiment, connection, stack }: SaveRequest): DeployedNetwork {
  const layout = layoutOf(experiment.network);
  const rule = whyNotSavable(experiment.network);
  if (layout === undefined || rule !== undefined) throw fileInputError(stack.name, String(rule));
  return { config: kubeConfigOf(connection), namespace: namespaceOf(experiment.name), experiment, layout };
}

/** Reads the network's objects, and returns a function that adds them to the data. */
async function describeNetwork(
  { experiment, stack, connection }: SaveRequest,
  network: DeployedNetwork,
  onUnusable: OnUnusable,
) {
  const { secrets, hadOneWayUpgrade, ...objects } = await readNetworkObjects(network);
  if (objects.hasFixedAddresses) onUnusable(fixedAddressesRule, fixedAddressesFix);
  const { manifest: origin, keys } = savedNetworkOf(experiment.network) ?? {};
  const rootSecret = keys?.rootSecret ?? (await stack.rootSecret());
  const wasUpgraded =
    origin?.wasUpgraded || hadOneWayUpgrade || (await hasUpgradedMembers(connection, network.namespace));
  return (data: Pick<Manifest, "sample" | "isClean" | "volumes">): SavedContent => ({
    keys: { rootSecret, secrets },
    manifest: {
      system: experiment.network.system,
      names: [...(origin?.names.filter((name) => name !== experiment.name) ?? []), experiment.name],
      savedAt: new Date().toISOString().replace(/\.\d+/, ""),
      generation: (origin?.generation ?? 0) + 1,
      genesis: origin?.genesis ?? network.layout.genesis,
      wasUpgraded,
      ...objects,
      ...data,
    },
  });
}

async function copyVolumes(
  readers: readonly VolumeReader[],
  append: AppendArchive,
  { reporter, signals }: Session,
  onUnusable: OnUnusable,
): Promise<SavedVolume[]> {
  const progress = new TransferProgress("copying the volumes", { report: reporter.info, signal: signals.command });
  const volumes: SavedVolume[] = [];
  for (const reader of readers) {
    const { pod, set, ordinal, object } = reader;
    const entries = new VolumeEntries({ folder: volumeFolderOf(pod), mountPaths: set.mountPaths });
    const frame = await append(progress.count(readVolume(reader, entries, signals.command)));
    const { problem, files, diskBytes } = entries;
    if (problem !== undefined) onUnusable(`${problem}.`, `Change or remove that entry with \`orrery exec ${pod}\`.`);
    const images = programsOf(reader).map(({ name, image = "" }) => ({
      container: name,
      image,
      digest: object.status?.containerStatuses?.find((status) => status.name === name)?.imageID || undefined,
    }));
    volumes.push({ pod, section: set.section, ordinal, images, files, diskBytes, frame });
  }
  progress.finish();
  return volumes;
}
