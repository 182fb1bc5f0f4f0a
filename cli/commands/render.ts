import { randomBytes } from "node:crypto";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { Option } from "commander";
import { imagesOf } from "../../components/images.ts";
import { isRootSecret } from "../../components/kubernetes/identity.ts";
import { fileConfig } from "../../engine/network/pulumi/stack-file.ts";
import { planFor } from "../../engine/run/plan/plan.ts";
import { chooseTarget } from "../../engine/run/prepare/target.ts";
import { fileInputError } from "../../schema/errors.ts";
import type { Experiment } from "../../schema/experiment.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { hasInitialData } from "../../schema/saved/layout.ts";
import { kustomization, manifests, operatorStack, type SecretHandling } from "../../stacks/manifests.ts";
import { sampleGraph } from "../../stacks/sample.ts";
import { findImages, requireImages } from "../../targets/images.ts";
import { readExperiment } from "../read-experiment.ts";
import {
  type CommandSession,
  type CommonOptions,
  filesArgument,
  openSession,
  setOption,
  targetCommand,
} from "../terminal/session.ts";

const formats = ["yaml", "kustomize", "pulumi-operator"] as const;

interface RenderOptions extends CommonOptions {
  readonly as: (typeof formats)[number];
  readonly output?: string;
  readonly rootSecret?: string;
  readonly repository?: string;
  readonly branch: string;
  readonly namespace: string;
}

/**
 * `orrery render <experiment>`: writes the manifests without using a cluster, for review or for GitOps tools. The
 * manifests suit any cluster unless a target is chosen.
 */
export const command = targetCommand()
  .argument(...filesArgument)
  .option(...setOption)
  .addOption(new Option("-a, --as <format>", "output format").choices(formats).default("yaml"))
  .option("-o, --output <folder>", "output folder for kustomize files")
  .option(
    "--root-secret <file>",
    "include secret values, with keys derived from this file; the file is created if missing",
  )
  .option("--repository <url>", "pulumi-operator: Git repository that holds this project")
  .option("--branch <name>", "pulumi-operator: branch to follow", "main")
  .option("--namespace <name>", "pulumi-operator: namespace of the Stack", "pulumi-kubernetes-operator")
  .action(async (files: string[], given: RenderOptions) => {
    const options = { ...given, target: given.target ?? "context" };
    const session = openSession(options);
    warnOfIgnoredOptions(options, session);
    const loaded = await readExperiment(files, session, given);
    switch (options.as) {
      case "yaml": {
        const { resources, secrets } = await graphOf(loaded.experiment, options, session);
        return session.console.result(manifests(resources, secrets).trimEnd(), resources);
      }
      case "kustomize":
        return await writeKustomization(loaded.experiment, options, session);
      case "pulumi-operator": {
        const stack = await renderOperatorStack(loaded, options);
        return session.console.result(stack.trimEnd(), { manifests: stack });
      }
    }
  });

/**
 * Warns about options that the chosen format ignores. `--branch` and `--namespace` are not checked, because their
 * defaults hide whether they were passed.
 */
function warnOfIgnoredOptions(
  { output, rootSecret, repository, as }: RenderOptions,
  { console }: CommandSession,
): void {
  const uses: readonly (readonly [string, string | undefined, readonly string[]])[] = [
    ["--output", output, ["kustomize"]],
    ["--root-secret", rootSecret, ["yaml", "kustomize"]],
    ["--repository", repository, ["pulumi-operator"]],
  ];
  for (const [flag, value, formats] of uses) {
    if (value === undefined || formats.includes(as)) continue;
    console.warn(`${flag}: ignored; it applies only to --as ${formats.join(" and ")}`);
  }
}

async function graphOf(experiment: Experiment, options: RenderOptions, { console }: CommandSession) {
  if (hasInitialData(experiment.network))
    throw fileInputError(
      "network",
      "manifests cannot fill volumes, as `from` requires.",
      "Use `orrery preview` and `orrery up`.",
    );
  const chosen = await chooseTarget(options, false);
  const { traits, images: names } = await planFor(chosen, { experiment });
  const { images, missing } = await findImages(chosen.module, chosen.settings, names);
  if (missing !== undefined) console.warn(missing.message);
  if (missing !== undefined && options.target === "context")
    console.info(
      "these manifests are for an existing cluster; `--target local` or `--target kind` renders them for Orrery's own",
    );
  if ("stableAddresses" in experiment.network && experiment.network.stableAddresses === true) {
    console.warn(
      "network.stableAddresses: the cluster assigns the addresses, so these manifests lack them and are for review only. To deploy, use `orrery up` or --as pulumi-operator.",
    );
  }
  const own = options.rootSecret === undefined ? {} : { rootSecret: await readRootSecret(options.rootSecret) };
  const resources = await sampleGraph(experiment, { run: "sample", target: { ...traits, images }, ...own });
  const secrets: SecretHandling = options.rootSecret === undefined ? "left out" : "written";
  return { resources, secrets };
}

/** Reads the root secret from a file, creating the file if it is missing. The same file always yields the same keys. */
async function readRootSecret(file: string): Promise<string> {
  const fresh = randomBytes(32).toString("hex");
  const text = await writeFile(file, `${fresh}\n`, { flag: "wx", mode: 0o600 }).then(
    () => fresh,
    async (error: NodeJS.ErrnoException) => {
      if (error.code !== "EEXIST") throw error;
      return (await readFile(file, "utf8")).trim();
    },
  );
  if (isRootSecret(text)) return text;
  const fix = "Pass another path; a missing file is created.";
  throw fileInputError("--root-secret", `${file} does not hold 32 bytes in hex.`, fix);
}

async function writeKustomization(
  experiment: Experiment,
  options: RenderOptions,
  session: CommandSession,
): Promise<void> {
  const output = resolve(required(options.output, "--output", "Specify the output folder."));
  const { resources, secrets } = await graphOf(experiment, options, session);
  const files = kustomization(resources, secrets);
  for (const { path, text } of files) {
    await mkdir(dirname(join(output, path)), { recursive: true });
    await writeFile(join(output, path), text, { mode: path.startsWith("secrets/") ? 0o600 : 0o666 });
  }
  session.console.result(`${files.length} files are in ${output}; kubectl apply --kustomize ${output}`, {
    folder: output,
    files: files.map(({ path }) => path),
  });
}

/**
 * Renders the Stack for the Pulumi operator. The operator's pods have no kubeconfig, so they deploy to their own
 * cluster, which must be able to pull the images.
 */
async function renderOperatorStack(loaded: LoadedExperiment, options: RenderOptions): Promise<string> {
  const { experiment } = loaded;
  const { name, module, settings } = await chooseTarget(options, false);
  if (name !== "context" || settings.context !== undefined) {
    const rule = "the operator deploys to the cluster it runs in.";
    throw fileInputError("--as pulumi-operator", rule, "Omit --target and --context.");
  }
  await requireImages(module, settings, imagesOf(experiment, true));
  return operatorStack({
    stack: `${experiment.name}-in-cluster`,
    repository: required(options.repository, "--repository", "Specify the repository for the operator to clone."),
    branch: options.branch,
    namespace: options.namespace,
    config: {
      ...fileConfig(loaded),
      target: name,
      images: JSON.stringify(settings.images),
      options: JSON.stringify(settings.options),
    },
  });
}

function required(value: string | undefined, option: string, fix: string): string {
  if (value === undefined) {
    throw fileInputError(option, "is required for this format.", fix);
  }
  return value;
}
