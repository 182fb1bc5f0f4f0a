import { mkdir, stat, writeFile } from "node:fs/promises";
import { join, relative } from "node:path";
import { Command, Option } from "commander";
import { chooseTarget } from "../../engine/run/prepare/target.ts";
import { workOptions } from "../../engine/session.ts";
import { imageReferences } from "../../images/archives.ts";
import { buildImages, toolsForImages } from "../../images/build.ts";
import { writeContexts } from "../../images/contexts.ts";
import { buildWithDocker, pushWithDocker } from "../../images/docker.ts";
import { recordArchitecture } from "../../images/image-architectures.ts";
import { type PushedImage, pushImages, type Registry, verifyImages } from "../../images/registry.ts";
import { generateSbom } from "../../images/sbom.ts";
import { type ImageName, type ImageSpec, images, isImageName } from "../../images/table.ts";
import { versionsOf } from "../../schema/actions/upgrades.ts";
import { EnvironmentError, fileInputError, InputError } from "../../schema/errors.ts";
import { exitCodes } from "../../schema/exit-codes.ts";
import { loadExperiment } from "../../schema/load.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { formatBytes } from "../../schema/units.ts";
import { buildImagesLocally, prefersHostCompilers } from "../../targets/images.ts";
import { type Architecture, hostArchitecture } from "../../toolchain/architecture.ts";
import { dockerEngine } from "../../toolchain/docker-engine.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { imageTools, resolveTools } from "../../toolchain/toolchain.ts";
import { type CommandSession, type CommonOptions, openSession, targetCommand } from "../terminal/session.ts";

interface RegistryFlags extends CommonOptions {
  readonly insecure?: boolean;
}

interface OutputFlags extends CommonOptions {
  readonly output: string;
}

interface PlatformFlags {
  readonly platform?: keyof typeof architectures;
}

const architectures = { "linux/amd64": "amd64", "linux/arm64": "arm64" } as const;

const platformOption = (): Option =>
  new Option("--platform <platform>", "platform of the cluster's nodes (default: this machine's architecture)").choices(
    Object.keys(architectures),
  );

const architectureOf = ({ platform }: PlatformFlags): Architecture =>
  platform === undefined ? hostArchitecture() : architectures[platform];

const subcommand = (name: string, description: string): Command =>
  new Command(name).description(description).option("--json", "print the result as JSON");

const namesArgument = [
  "[names...]",
  "image names or experiment files (default: all images that experiments use)",
] as const;

const registrySubcommand = (name: string, description: string): Command =>
  subcommand(name, description)
    .argument("<registry>", "host and path, e.g. ghcr.io/example/orrery")
    .argument(...namesArgument)
    .option("--insecure", "allow plain HTTP or an untrusted certificate");

const list = subcommand("ls", "list the images and their upstream substitutes").action(
  async (options: CommonOptions) => {
    const references = await imageReferences(OrreryHome.fromEnvironment(), Object.keys(images) as ImageName[]);
    const rows = Object.entries<ImageSpec>(images).map(([name, { description, upstream }]) => {
      return { name, description, reference: references.get(name), upstream: upstream ?? null };
    });
    const width = Math.max(...rows.map(({ name }) => name.length));
    const lines = rows.map(({ name, description, reference }) => `${name.padEnd(width)}  ${reference}  ${description}`);
    openSession(options).console.result(lines.join("\n"), rows);
  },
);

const build = subcommand("build", "build missing images")
  .argument(...namesArgument)
  .action(async (names: string[], options: CommonOptions) => {
    const session = openSession(options);
    const wanted = await resolveImageNames(names);
    const built = (await prefersHostCompilers(OrreryHome.fromEnvironment(), wanted))
      ? (await buildAll(wanted, session)).built
      : (await buildImagesLocally(wanted, workOptions(session))).images;
    const rows = await Promise.all(
      built.map(async ({ name, reference, archive }) => {
        return { name, reference, archive, bytes: (await stat(archive)).size };
      }),
    );
    const lines = rows.map(
      ({ reference, archive, bytes }) =>
        `${reference}  ${formatBytes(Math.ceil(bytes / 2 ** 20) * 2 ** 20)}  ${relative("", archive)}`,
    );
    session.console.settle();
    session.console.result(lines.join("\n"), rows);
  });

const load = targetCommand("load")
  .description("build images and load them onto the nodes of a running cluster")
  .argument(...namesArgument)
  .action(async (names: string[], options: CommonOptions) => {
    const session = openSession(options);
    const { module, settings } = await chooseTarget(options);
    const loaded = await module.load(settings, await resolveImageNames(names), workOptions(session));
    session.console.settle();
    session.console.result(loaded.map(({ reference }) => reference).join("\n"), loaded);
  });

const sbom = subcommand("sbom", "build images and write a CycloneDX SBOM for each")
  .argument(...namesArgument)
  .option("-o, --output <folder>", "output folder for <image>.cdx.json", ".")
  .action(async (names: string[], options: OutputFlags) => {
    const session = openSession(options);
    const { built, home } = await buildAll(await resolveImageNames(names), session);
    await mkdir(options.output, { recursive: true });
    const files: string[] = [];
    for (const image of built) {
      const file = join(options.output, `${image.name}.cdx.json`);
      await writeFile(file, await generateSbom(image, { home, signal: session.signals.command }));
      files.push(file);
    }
    session.console.settle();
    session.console.result(files.join("\n"), files);
  });

const context = subcommand("context", "write build contexts for Docker and BuildKit, with a Containerfile in each")
  .argument(...namesArgument)
  .requiredOption("-o, --output <folder>", "output folder; existing contexts with the same names are replaced")
  .addOption(platformOption())
  .action(async (names: string[], options: OutputFlags & PlatformFlags) => {
    const session = openSession(options);
    const home = OrreryHome.fromEnvironment();
    await home.prepare();
    const work = { home, signal: session.signals.command, architecture: architectureOf(options) };
    const list = await writeContexts(await resolveImageNames(names), options.output, work);
    session.console.settle();
    session.console.result(list.map(({ name, tag }) => `${join(options.output, name)}  ${tag}`).join("\n"), list);
  });

const push = registrySubcommand("push", "build images, push them to a registry and print the values for --image")
  .addOption(platformOption())
  .action(async (prefix: string, names: string[], options: RegistryFlags & PlatformFlags) => {
    const session = openSession(options);
    const architecture = architectureOf(options);
    const pushed = await pushAll(await resolveImageNames(names), registryOf(prefix, options), architecture, session);
    for (const { reference } of pushed) await recordArchitecture(OrreryHome.fromEnvironment(), reference, architecture);
    session.console.info(`the images are for linux/${architecture}; --platform selects another architecture`);
    session.console.settle();
    session.console.result(pushed.map(({ name, reference }) => `${name}=${reference}`).join("\n"), pushed);
  });

const verify = registrySubcommand("verify", "check that a registry has the images built from these sources").action(
  async (prefix: string, names: string[], options: RegistryFlags) => {
    const session = openSession(options);
    const registry = registryOf(prefix, options);
    const { built, tools, home } = await buildAll(await resolveImageNames(names), session);
    const verified = await verifyImages(home, tools.path("buildah"), built, registry);
    session.console.settle();
    session.console.result(verified.map(({ outcome, tagged }) => `${outcome}  ${tagged}`).join("\n"), verified);
    if (verified.some(({ outcome }) => outcome !== "same")) process.exitCode = exitCodes.fail;
  },
);

/** `orrery images ls|build|load|sbom|context|push|verify`: manages the container images that experiments use. */
export const command = new Command();
for (const one of [list, build, load, sbom, context, push, verify]) command.addCommand(one);

async function pushAll(
  names: readonly ImageName[],
  registry: Registry,
  architecture: Architecture,
  session: CommandSession,
): Promise<PushedImage[]> {
  if (architecture !== hostArchitecture()) {
    const built = await crossBuild(names, architecture, session);
    return await pushWithDocker(built, registry, workOptions(session));
  }
  if (await prefersHostCompilers(OrreryHome.fromEnvironment(), names)) {
    const { built, tools, home } = await buildAll(names, session);
    return await pushImages(home, tools.path("buildah"), built, registry, workOptions(session));
  }
  const { images } = await buildImagesLocally(names, workOptions(session));
  return await pushWithDocker(images, registry, workOptions(session));
}

/** Builds images for an architecture other than this machine's. This requires Docker. */
async function crossBuild(names: readonly ImageName[], architecture: Architecture, session: CommandSession) {
  await dockerEngine({ signal: session.signals.command }).catch((error: unknown) => {
    if (!(error instanceof EnvironmentError)) throw error;
    throw new EnvironmentError(
      `Only Docker can build images for linux/${architecture} on this machine. ${error.what}`,
      `Install and start Docker, or run this command on an ${architecture} machine.`,
      { cause: error },
    );
  });
  const home = OrreryHome.fromEnvironment();
  await home.prepare();
  return await buildWithDocker(home, names, { ...workOptions(session), architecture });
}

/** Builds images with Orrery's own toolchain, installing missing tools first. */
async function buildAll(names: readonly ImageName[], session: CommandSession) {
  const home = OrreryHome.fromEnvironment();
  await home.prepare();
  const tools = await resolveTools(home, [...imageTools, ...toolsForImages(names)], workOptions(session));
  return { built: await buildImages(home, tools, names, workOptions(session)), tools, home };
}

/** Returns the buildable images that the network in an experiment file uses. */
async function imagesOfNetwork(file: string): Promise<string[]> {
  const { experiment } = await loadExperiment(file);
  const names = versionsOf(experiment).flatMap((network) => systemOf(network).images(network, false));
  return [...new Set(names)].filter(isImageName);
}

/**
 * Resolves image names and experiment files to validated image names. With no arguments, it returns all images that
 * experiment pods run.
 */
async function resolveImageNames(given: readonly string[]): Promise<ImageName[]> {
  const names = (await Promise.all(given.map((one) => (/\.ya?ml$/.test(one) ? imagesOfNetwork(one) : [one])))).flat();
  const fix = `Images are ${Object.keys(images).join(", ")}.`;
  const unknown = names.filter((name) => !isImageName(name));
  if (unknown.length > 0) {
    throw new InputError(unknown.map((name) => ({ path: name, rule: "there is no such image.", fix })));
  }
  const runByPods = Object.entries<ImageSpec>(images).flatMap(([name, { internal }]) =>
    internal === true ? [] : [name],
  );
  return (given.length > 0 ? [...new Set(names)] : runByPods).filter(isImageName);
}

function registryOf(prefix: string, { insecure }: RegistryFlags): Registry {
  if (!/^[a-z0-9.-]+(:\d+)?(\/[a-z0-9._/-]+)?$/.test(prefix)) {
    throw fileInputError(prefix, "is not a valid registry path.", "Write host and path, e.g. ghcr.io/example/orrery.");
  }
  return { prefix: prefix.replace(/\/$/, ""), insecure: insecure === true };
}
