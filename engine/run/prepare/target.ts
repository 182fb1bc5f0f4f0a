import type { DeploymentPlan } from "../../../components/plan.ts";
import { versionsOf } from "../../../schema/actions/upgrades.ts";
import { fileInputError, InputError } from "../../../schema/errors.ts";
import { imagesNamedIn } from "../../../schema/images/image-references.ts";
import { findImages } from "../../../targets/images.ts";
import type { TargetSettings } from "../../../targets/module.ts";
import { settingsProblems } from "../../../targets/options.ts";
import { isTargetName, type TargetName, targetModule, targetNames } from "../../../targets/registry.ts";
import { imageId } from "../../../toolchain/docker-engine.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { type PulumiEnvironment, pulumiEnvironment } from "../../../toolchain/pulumi.ts";
import { pulumiTools, resolveTools } from "../../../toolchain/toolchain.ts";
import type { StackConfig } from "../../network/pulumi/stack-file.ts";
import type { Session, TargetOptions } from "../../session.ts";
import { workOptions } from "../../session.ts";

export type ChosenTarget = Awaited<ReturnType<typeof chooseTarget>>;
export type PreparedTarget = Awaited<ReturnType<typeof startClusterAndBuildImages>>;

/** Returns the default target for this user and machine, and the reason for the choice. */
export function defaultTarget(): { readonly name: TargetName; readonly reason: string } {
  if (process.platform === "linux" && process.getuid?.() === 0) {
    return { name: "local", reason: "the embedded cluster, since this is Linux and you are root" };
  }
  return { name: "kind", reason: "kind on your Docker, since the embedded cluster needs Linux and root" };
}

/**
 * Returns the name of the chosen target. Without `--target`, it is `context` if `--context` is set, and otherwise
 * {@link defaultTarget}.
 */
export function targetName(options: TargetOptions): TargetName {
  const name = options.target ?? (options.context === undefined ? defaultTarget().name : "context");
  if (!isTargetName(name)) {
    throw fileInputError("--target", `there is no target "${name}".`, `Use one of ${targetNames.join(", ")}.`);
  }
  return name;
}

/**
 * Resolves the target and its settings from the command-line options.
 *
 * @param needsCluster False if the command works without a cluster, so that the settings that locate one are optional
 * @throws InputError that lists every invalid or missing setting
 */
export async function chooseTarget(options: TargetOptions, needsCluster = true) {
  const name = targetName(options);
  const module = await targetModule(name);
  const settings = module.complete({
    ...(options.context === undefined ? {} : { context: options.context }),
    images: options.image ?? {},
    options: options.targetOption ?? {},
  });
  const missing = needsCluster ? (module.missing?.(settings) ?? []) : [];
  const problems = [...settingsProblems(name, module, settings), ...missing];
  if (problems.length > 0) throw new InputError(problems);
  // Images that the target supplied are not stored, because they would then override newer ones.
  return { name, module, settings, config: configOf(name, { ...settings, images: options.image ?? {} }) };
}

/**
 * Returns the stack configuration for a target. Images and options are omitted if none are given, so that the stack
 * keeps its current values.
 */
function configOf(target: TargetName, { context, images, options }: TargetSettings): StackConfig {
  return {
    target,
    context,
    ...(Object.keys(images).length > 0 ? { images: JSON.stringify(images) } : {}),
    ...(Object.keys(options).length > 0 ? { options: JSON.stringify(options) } : {}),
  };
}

/** Installs tools, starts the cluster and builds the images that a plan needs. */
export async function startClusterAndBuildImages(chosen: ChosenTarget, plan: DeploymentPlan, session: Session) {
  return {
    ...(await prepareCluster(chosen, plan, session)),
    pulumi: await preparePulumi(session),
    config: chosen.config,
  };
}

/**
 * Does the same without Pulumi.
 *
 * @param named The experiment's image references. A running Pulumi program must pass them, because it cannot render another.
 */
export async function prepareCluster(
  { module, settings }: ChosenTarget,
  plan: DeploymentPlan,
  session: Session,
  named?: readonly string[],
) {
  const loadsFromDocker = module.takesImages && plan.traits.pullsImages;
  const references = loadsFromDocker
    ? (named ?? (await (await import("./image-references.ts")).imageReferencesOf(plan)))
    : [];
  return await module.prepare(settings, { ...plan, references }, workOptions(session));
}

/** A preparation is repeated after this time, because nodes delete images that no pod uses. */
const preparedForMs = 600_000;
const prepared = new Map<string, { readonly target: PreparedTarget; readonly untilMs: number }>();

/** Like {@link startClusterAndBuildImages}, but reuses this process's result for the same target and image contents. */
export async function prepareRunningCluster(
  chosen: ChosenTarget,
  plan: DeploymentPlan,
  session: Session,
): Promise<PreparedTarget> {
  const { name, module, settings, config } = chosen;
  const { images, missing } = await findImages(module, settings, plan.images);
  if (!module.takesImages || missing !== undefined) return await startClusterAndBuildImages(chosen, plan, session);
  const networks = versionsOf(plan.experiment);
  // `docker build` can move a tag to another image.
  const tags = plan.traits.pullsImages ? [...imagesNamedIn(networks), ...Object.values(settings.images)] : [];
  const contents = [plan.images.map(images), await Promise.all(tags.map((tag) => imageId(tag)))];
  const key = JSON.stringify([OrreryHome.fromEnvironment().root, name, settings, networks, plan.hasPages, contents]);
  const known = prepared.get(key);
  if (known !== undefined && Date.now() < known.untilMs) return { ...known.target, config };
  const target = await startClusterAndBuildImages(chosen, plan, session);
  prepared.set(key, { target, untilMs: Date.now() + preparedForMs });
  return target;
}

/** Finds or installs Pulumi, without touching any cluster. */
export async function preparePulumi(session: Session): Promise<PulumiEnvironment> {
  const options = workOptions(session);
  const home = OrreryHome.fromEnvironment();
  await home.prepare();
  await home.ensurePassphrase();
  const tools = await resolveTools(home, pulumiTools, options);
  return await pulumiEnvironment(home, tools, options);
}
