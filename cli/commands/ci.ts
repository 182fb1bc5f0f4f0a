import { existsSync } from "node:fs";
import { appendFile, mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { join, relative, resolve } from "node:path";
import { Command } from "commander";
import { changedImages, changesSince, experimentsAt, filesAt } from "../../ci/changes.ts";
import { engineChanges } from "../../ci/engine.ts";
import { stackGraphs } from "../../ci/graphs.ts";
import { previewMarkdown } from "../../ci/markdown.ts";
import { isPulumiProject, ownProgramsAt } from "../../ci/own-programs.ts";
import { previewOf, type StackChange } from "../../ci/preview.ts";
import { postPreview } from "../../ci/pull-request-comment.ts";
import { stackChanges } from "../../ci/stack-changes.ts";
import { openStack, stackName, withStoredOptions } from "../../engine/network/pulumi/find-stack.ts";
import { projectFolder } from "../../engine/network/pulumi/project.ts";
import { chooseTarget, targetName } from "../../engine/run/prepare/target.ts";
import { workOptions } from "../../engine/session.ts";
import { withKubernetesPlugin } from "../../pulumi-internals/force-new.ts";
import { EnvironmentError, fileInputError, InputError, isExpectedError } from "../../schema/errors.ts";
import { loadExperiment } from "../../schema/load.ts";
import { previewSchema } from "../../schema/results/preview.ts";
import { studySchemaVersion } from "../../schema/study/study.ts";
import { runningCluster, targetNames } from "../../targets/registry.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { kubernetesPlugin } from "../../toolchain/pulumi.ts";
import { sourceRoot } from "../../toolchain/source-root.ts";
import type { JobOptions } from "../ci-job.ts";
import { allowOption, metricOption, thresholdOption } from "../terminal/comparison-options.ts";
import { parsePositiveInteger } from "../terminal/options.ts";
import { parallelOption } from "../terminal/parallel-option.ts";
import { type CommandSession, type CommonOptions, openSession, setOption, targetCommand } from "../terminal/session.ts";

interface PreviewOptions extends CommonOptions {
  readonly base: string;
  readonly engine?: boolean;
  readonly output?: string;
  readonly summary?: string;
}

interface CommentOptions extends CommonOptions {
  readonly event: string | undefined;
  readonly author: string;
}

/**
 * The folder whose experiments are compared: the project folder, or the working directory if that is outside the
 * project.
 */
const folder = relative(projectFolder, process.cwd()).startsWith("..") ? process.cwd() : projectFolder;

const run = targetCommand("run")
  .description("run experiments and studies on new networks, compare them with baselines, and write reports for CI")
  .argument("[files...]", "experiment files, study files or glob patterns; each must match a file")
  .option(...setOption)
  .option(
    "--runs <count>",
    "runs of each experiment (default: as many as its baseline has, or 1)",
    parsePositiveInteger,
  )
  .option("-b, --base <ref>", "read the baselines from this branch, tag or commit instead of the working tree")
  .addOption(parallelOption("auto for report cards and fault searches, otherwise 1"))
  .option("--baselines <folder>", "baselines folder", "baselines")
  .option(...thresholdOption)
  .option(...metricOption)
  .option(...allowOption)
  .option("-o, --results <folder>", "results folder; also receives summary.md and junit.xml", "results")
  .option("--summary <file>", "append the summary to this file", process.env.GITHUB_STEP_SUMMARY || undefined)
  .option("--outputs <file>", "append the outputs to this file as name=value", process.env.GITHUB_OUTPUT || undefined)
  .action(async (patterns: string[], options: JobOptions) => {
    const { runJob } = await import("../ci-job.ts"); // Imported lazily, because the report modules load slowly.
    await runJob(patterns, options, openSession(options));
  });

const preview = targetCommand("preview")
  .description("diff each stack against the base commit, on all targets or the selected one; needs no credentials")
  .argument(
    "[experiments...]",
    "experiment files or Pulumi.yaml files (default: all in examples/, and your own programs)",
  )
  .requiredOption("-b, --base <ref>", "base branch, tag or commit")
  .option("--engine", "run `pulumi preview` against the selected target's cluster instead")
  .option("-o, --output <folder>", "output folder for preview.json and preview.md")
  .option("--summary <file>", "append the preview to this file, such as $GITHUB_STEP_SUMMARY")
  .action(async (files: string[], options: PreviewOptions) => {
    const session = openSession(options);
    const changes = await changesSince(folder, options.base);
    const experiments =
      files.length > 0
        ? files.map(toRelativePath)
        : [...(await defaultExperiments(changes.base)), ...(await ownPrograms(changes.base))];
    const isSingleTarget = options.target !== undefined || options.context !== undefined || options.engine === true;
    const targets = isSingleTarget ? [targetName(options)] : targetNames;
    const isOrreryCheckout = folder === sourceRoot;
    const cluster = isOrreryCheckout && files.length === 0 && targets.includes("eks");
    const rendered = await stackChanges(folder, changes, { experiments, targets, cluster });
    const stacks = options.engine === true ? await previewWithEngine(rendered, options, session) : rendered;
    const images = isOrreryCheckout ? changedImages(changes.files) : [];
    const { pluginPath } = await kubernetesPlugin(OrreryHome.fromEnvironment(), workOptions(session));
    const preview = await withKubernetesPlugin(pluginPath, (replacingFields) =>
      previewOf(changes, stacks, replacingFields, images),
    );
    const text = previewMarkdown(preview);
    if (options.output !== undefined) {
      await mkdir(options.output, { recursive: true });
      await writeFile(join(options.output, "preview.json"), `${JSON.stringify(preview, null, 2)}\n`);
      await writeFile(join(options.output, "preview.md"), text);
    }
    if (options.summary !== undefined) {
      await appendFile(options.summary, text);
    }
    session.console.result(text.trimEnd(), preview);
  });

const graphs = new Command("graphs")
  .description("print the resources of stacks; `ci preview` runs this at the base commit")
  .argument("[experiments...]", "experiment files")
  .requiredOption("--targets <names>", "comma-separated targets")
  .option("--cluster", "include the stack that creates the EKS cluster", false)
  .option("--json", "print the result as JSON")
  .action(async (files: string[], options: CommonOptions & { targets: string; cluster: boolean }) => {
    const request = {
      experiments: files.map(toRelativePath),
      targets: options.targets.split(","),
      cluster: options.cluster,
    };
    const graphs = await stackGraphs(folder, request);
    const text = graphs.map(({ stack, graph, error }) => `${stack}: ${error ?? `${graph?.length} resources`}`);
    openSession(options).console.result(text.join("\n"), graphs);
  });

/** Runs `pulumi preview` for each stack that is deployed on the chosen target. Other stacks are returned unchanged. */
async function previewWithEngine(
  rendered: readonly StackChange[],
  options: CommonOptions,
  session: CommandSession,
): Promise<StackChange[]> {
  const previewed: StackChange[] = [];
  for (const change of rendered) {
    const file = join(folder, change.experiment);
    const loaded = isPulumiProject(file) ? undefined : change.after && (await loadExperiment(file));
    const name = loaded?.experiment.name;
    const stack = name && (await openStack(stackName(name, options), session));
    if (!stack) {
      previewed.push(change);
      continue;
    }
    const { name: target, settings, config } = await chooseTarget(await withStoredOptions(name, options));
    const connection = await runningCluster(target, settings);
    // An error at the base commit is dropped, because `pulumi preview` does not need the base.
    const { error: _, ...place } = { ...change, stack: stack.name };
    try {
      if ((await stack.presence(connection)) === "lost elsewhere") {
        previewed.push(change);
        continue;
      }
      const { events } = await stack.preview(connection, loaded, config, session.signals);
      previewed.push({ ...place, engine: engineChanges(events) });
    } catch (error) {
      if (!isExpectedError(error)) throw error;
      previewed.push({ ...place, error: error.message });
    }
  }
  session.console.settle();
  return previewed;
}

const comment = new Command("comment")
  .description("post a preview as a pull request comment; use in a workflow_run job")
  .argument("<preview>", "preview.json from the job that ran the pull request's code")
  .option("--event <file>", "GitHub event payload", process.env.GITHUB_EVENT_PATH)
  .option("--author <login>", "login whose comment is updated", "github-actions[bot]")
  .option("--json", "print the result as JSON")
  .action(async (file: string, options: CommentOptions) => {
    const session = openSession(options);
    const preview = previewSchema.safeParse(await readJson(file));
    if (!preview.success) {
      throw new InputError(
        preview.error.issues.map(({ path, message }) => ({ at: file, path: path.join("."), rule: message })),
      );
    }
    const event = await readJson(required(options.event, "--event or GITHUB_EVENT_PATH"));
    const access = {
      token: required(process.env.GITHUB_TOKEN, "GITHUB_TOKEN"),
      api: process.env.GITHUB_API_URL ?? "https://api.github.com",
      author: options.author,
    };
    const outcome = await postPreview(event, preview.data, access);
    const place = outcome.pullRequest === undefined ? "" : ` on pull request ${outcome.pullRequest}`;
    const text = outcome.action === "none" ? `no comment: ${outcome.reason}` : `comment ${outcome.action}${place}`;
    session.console.result(text, outcome);
  });

/** `orrery ci`: runs experiments in CI jobs and previews pull requests. */
export const command = new Command().addCommand(run).addCommand(preview).addCommand(graphs).addCommand(comment);

/**
 * Lists the experiments in `examples/`, both in the working tree and at the base commit. Without that folder, it lists
 * every experiment tracked by git.
 */
async function defaultExperiments(base: string): Promise<string[]> {
  if (!existsSync(join(folder, "examples"))) {
    const commits = await Promise.all([base, "HEAD"].map((commit) => experimentsAt(folder, commit)));
    return [...new Set(commits.flat())];
  }
  const now = (await readdir(join(folder, "examples"))).map((name) => `examples/${name}`);
  const files = new Set([...now, ...(await filesAt(folder, base, "examples"))]);
  const studies = await Promise.all([base, "HEAD"].map((commit) => experimentsAt(folder, commit, studySchemaVersion)));
  return [...files].filter((name) => /\.(ya?ml|ts)$/.test(name) && !studies.flat().includes(name));
}

/** The programs in Orrery's own repository are examples for an installed package. */
async function ownPrograms(base: string): Promise<string[]> {
  const commits = folder === sourceRoot ? [] : [base, "HEAD"];
  return [...new Set((await Promise.all(commits.map((commit) => ownProgramsAt(folder, commit)))).flat())];
}

const toRelativePath = (file: string) => relative(folder, resolve(file));

async function readJson(file: string): Promise<unknown> {
  try {
    return JSON.parse(await readFile(file, "utf8"));
  } catch (error) {
    throw fileInputError(file, `cannot be read as JSON: ${(error as Error).message}`);
  }
}

function required(value: string | undefined, name: string): string {
  if (value === undefined || value === "") {
    throw new EnvironmentError(`${name} is not set.`, "Run this in a GitHub Actions job, or set it.");
  }
  return value;
}
