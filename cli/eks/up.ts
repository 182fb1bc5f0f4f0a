import { join, resolve } from "node:path";
import { imagesOf } from "../../components/images.ts";
import { containsAll } from "../../eks/address-ranges.ts";
import { callerIdentity, requireNoVolumes } from "../../eks/aws.ts";
import { clusterState } from "../../eks/cluster-state.ts";
import { recordPublishedImages } from "../../eks/published-images.ts";
import {
  type ClusterSettings,
  defaultClusterName,
  nodeArchitectureOf,
  parseClusterSettings,
} from "../../eks/settings.ts";
import { pulumiFolder } from "../../engine/network/pulumi/project.ts";
import { preparePulumi } from "../../engine/run/prepare/target.ts";
import { hasContexts, readContexts, writeContexts } from "../../images/contexts.ts";
import { imageSource } from "../../images/source.ts";
import { type ImageName, isImageName } from "../../images/table.ts";
import { EnvironmentError, fileInputError, formatNameList } from "../../schema/errors.ts";
import type { Changes } from "../../schema/load.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { runTask } from "../../toolchain/progress.ts";
import { readExperiment } from "../read-experiment.ts";
import type { CommandSession } from "../terminal/session.ts";
import { type EksOptions, requireApproval } from "./approval.ts";
import { ClusterStack, type StackPreview } from "./cluster-stack.ts";
import { changeSettings, SettingsFile } from "./settings-file.ts";

/** The ranges of RFC 5737, which the documentation uses as placeholders. */
const documentationRanges = ["192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24"];

/**
 * Creates or changes a cluster, and publishes the images of the experiments in `files`. The settings are stored only
 * if the user approves the preview.
 */
export async function eksUp(files: readonly string[], changes: Changes, options: EksOptions, session: CommandSession) {
  const folder = await pulumiFolder("orrery-eks");
  const file = new SettingsFile(folder, options.stack);
  const before = await file.read();
  const images = await imagesToPublish(files, session);
  const defaults = images.length > 0 ? { contexts: join(".contexts", options.stack) } : {};
  const written = changeSettings({ ...defaults, ...before }, changes);
  if (before === undefined && Object.keys(changes).length === 0) {
    const fix = "Give --region, --owner, --ttl and --api-access, or select another stack with --stack.";
    throw fileInputError(`stack ${options.stack}`, "it has no settings yet.", fix);
  }
  const settings = parseClusterSettings(written);
  const example = settings.apiAccess.find((range) => documentationRanges.some((one) => containsAll(one, [range])));
  if (example !== undefined)
    session.console.warn(`${example} is reserved for examples, so no machine can reach the API server from it`);
  const { name, region } = settings;
  const { account } = await callerIdentity(region, session.signals.command);

  const stack = new ClusterStack(options.stack, { ...(await preparePulumi(session)), folder }, session);
  const resources = await stack.resourceCount();
  const existing =
    resources && before
      ? { name: String(before.name ?? defaultClusterName), region: String(before.region) }
      : undefined;
  if (name !== existing?.name || region !== existing.region) {
    await requireUnusedName(settings);
    if (existing !== undefined) await requireNoVolumes(existing.name, existing.region); // This change replaces the cluster.
  }
  if (images.length > 0 && settings.contexts !== undefined)
    await addContexts(images, resolve(folder, settings.contexts), settings, session);
  if (resources === undefined) await stack.create();
  await file.write(written);
  try {
    if (existing !== undefined) await stack.refreshCluster();
    await approve(await stack.preview(), `cluster ${name} in ${region}, account ${account}`, options, session);
  } catch (error) {
    await file.write(before);
    throw error;
  }

  const outputs = await stack.update();
  const record = { architecture: nodeArchitectureOf(settings), references: outputs.images };
  await recordPublishedImages({ options: { cluster: name, region } }, record);
  session.console.result(describeNextSteps(settings, files, stack.name), {
    stack: stack.name,
    cluster: name,
    region,
    ...outputs,
  });
}

/** Returns the images of the experiments that no registry has. */
async function imagesToPublish(files: readonly string[], session: CommandSession): Promise<ImageName[]> {
  const names = new Set<string>();
  for (const file of files) {
    const { experiment } = await readExperiment([file], session);
    // The fault agent is always included, because `--set` and studies can add faults.
    for (const name of [...imagesOf(experiment, true), "fault-agent"]) names.add(name);
  }
  return [...names].filter(isImageName).filter((name) => imageSource(name, { named: {} }) === undefined);
}

/** AWS would reject a second cluster of one name only after the NAT gateway exists. */
async function requireUnusedName({ name, region }: ClusterSettings): Promise<void> {
  if ((await clusterState(name, region)).kind === "absent") return;
  throw new EnvironmentError(
    `An EKS cluster ${name} already exists in ${region}, but does not belong to this stack.`,
    "Select its stack with --stack, or choose another name with --set name=<name>.",
  );
}

/** Earlier contexts stay, because removing one deletes its repository, from which a deployed network may still pull. */
async function addContexts(
  images: readonly ImageName[],
  folder: string,
  settings: ClusterSettings,
  session: CommandSession,
) {
  const kept = hasContexts(folder) ? await readContexts(folder) : [];
  const work = {
    home: OrreryHome.fromEnvironment(),
    signal: session.signals.command,
    architecture: nodeArchitectureOf(settings),
  };
  await runTask(session.console.progress, `write build contexts for ${images.join(", ")}`, () =>
    writeContexts(images, folder, work, kept),
  );
}

async function approve({ changes, cost }: StackPreview, place: string, options: EksOptions, session: CommandSession) {
  const { console } = session;
  const affected = Object.entries(changes).filter(([, names]) => names.length > 0);
  console.info(`${place}:${affected.length === 0 ? " no changes" : ""}`);
  for (const [operation, names] of affected) {
    const isDestructive = operation === "replace" || operation === "delete";
    console.info(`  ${operation} ${names.length}: ${isDestructive ? names.join(", ") : formatNameList(names)}`);
  }
  console.info(cost);
  if (affected.length > 0) await requireApproval("Apply these changes?", options, session);
}

function describeNextSteps({ name, region, ingressAccess }: ClusterSettings, files: readonly string[], stack: string) {
  const targetOptions = [
    `region=${region}`,
    ...(name === defaultClusterName ? [] : [`cluster=${name}`]),
    ...(ingressAccess.length === 0 ? [] : ["ingressClass=traefik"]),
  ];
  return [
    `the cluster ${name} is up, and costs money until you delete it`,
    `  run:     npx orrery run ${files[0] ?? "<experiment>"} --target eks ${targetOptions.map((one) => `-T ${one}`).join(" ")}`,
    `  delete:  npx orrery eks down --stack ${stack}`,
  ].join("\n");
}
