import { statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { plural } from "../../analysis/report/format.ts";
import { namespaceOf } from "../../components/names.ts";
import { findExperiment, findStack, locateStack } from "../../engine/network/pulumi/find-stack.ts";
import { projectFolder } from "../../engine/network/pulumi/project.ts";
import { storedSettings } from "../../engine/network/pulumi/stack-file.ts";
import { planOnCluster } from "../../engine/run/plan/plan.ts";
import { chooseTarget } from "../../engine/run/prepare/target.ts";
import { fileInputError } from "../../schema/errors.ts";
import { loadExperiment } from "../../schema/load.ts";
import { savedNetworkOf } from "../../schema/saved/layout.ts";
import type { Manifest } from "../../schema/saved/manifest.ts";
import { formatMegabytes } from "../../stacks/restore/transfer-progress.ts";
import {
  type CommandSession,
  type CommonOptions,
  deployedArgumentHelp,
  deployedCommand,
  openSession,
} from "../terminal/session.ts";

interface SaveOptions extends CommonOptions {
  readonly force?: boolean;
  readonly asIs?: boolean;
}

/** `orrery save <experiment> <file>`: writes a deployed network to a file for `network.from`. */
export const command = deployedCommand()
  .argument("<experiment>", deployedArgumentHelp)
  .argument("<file>", "file to write, such as v1.orrery; it contains the network's keys")
  .option("--force", "replace the file if it exists")
  .option("--as-is", "only pause the members instead of stopping them cleanly, to keep a damaged network as it is")
  .action(async (argument: string, path: string, options: SaveOptions) => {
    const session = openSession(options);
    requireFreePath(path, options);
    const deployed = await findDeployedNetwork(argument, options, session);
    if (savedNetworkOf(deployed.experiment.network)?.path === resolve(path))
      throw fileInputError(
        path,
        `${deployed.stack.name} started from this file, and still needs it.`,
        "Choose another name.",
      );
    const { saveNetwork } = await import("../../engine/save/save-network.ts");
    printResult(path, await saveNetwork({ ...session, ...deployed, path }, options.asIs === true), session);
  });

function requireFreePath(path: string, { force }: SaveOptions): void {
  if (!statSync(dirname(path), { throwIfNoEntry: false })?.isDirectory())
    throw fileInputError(path, `there is no folder ${dirname(path)}.`, "Create it first.");
  const existing = statSync(path, { throwIfNoEntry: false });
  if (existing === undefined) return;
  if (!existing.isFile()) throw fileInputError(path, "this is not a regular file.", "Name a file, such as v1.orrery.");
  if (force !== true)
    throw fileInputError(path, "the file exists.", "Choose another name, or add --force to replace it.");
}

/** Returns the experiment as the stack has deployed it, including the overrides of that command. */
async function findDeployedNetwork(argument: string, options: SaveOptions, session: CommandSession) {
  const stack = await findStack(argument, options, session);
  const { connection } = await locateStack(stack);
  if ((await stack.presence(connection)) !== "deployed")
    throw fileInputError(
      argument,
      `the stack ${stack.name} is not deployed.`,
      "Use `orrery run` without --destroy first.",
    );
  const { experiment: files, set } = await storedSettings(stack.name);
  const loaded = await loadExperiment(
    files.map((file) => resolve(projectFolder, file)),
    set,
  );
  const chosen = await chooseTarget((await findExperiment(stack.name, {})).options);
  const { data } = await planOnCluster(chosen, connection, loaded, true);
  const isRenamed = (await stack.outputs()).namespace !== namespaceOf(loaded.experiment.name);
  const changed = isRenamed ? "name" : data.changes.find(({ outcome }) => outcome === "lost")?.field;
  if (changed === undefined) return { stack, connection, experiment: loaded.experiment };
  throw fileInputError(
    files.join(", "),
    `${changed} has changed since ${stack.name} was deployed.`,
    "Undo that change, and save again.",
  );
}

function printResult(path: string, { volumes, sample, savedAt, isClean }: Manifest, { console }: CommandSession): void {
  const { finalHeight, items, disputed } = sample;
  const [blocks = 0, writes = 0] = ["block", "write"].map(
    (kind) => items.filter(({ subject }) => subject.kind === kind).length,
  );
  if (disputed > 0)
    console.warn(`the members disagree about ${plural(disputed, "sampled value")}, which later runs will not check`);
  if (items.length === 0)
    console.warn("the members served no final block and no write, so later runs cannot check the saved data");
  const { size: bytes } = statSync(path);
  const height = finalHeight === undefined ? "" : ` at height ${finalHeight}`;
  console.result(
    `saved ${plural(volumes.length, "volume")}${height} to ${path} (${formatMegabytes(bytes)}), with a sample of ${plural(blocks, "block")} and ${plural(writes, "write")}\n` +
      "Name the file in `network.from` to start from it. It contains the network's keys.",
    { file: path, bytes, savedAt, isClean, volumes: volumes.length, finalHeight, blocks, writes },
  );
}
