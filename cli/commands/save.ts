import { statSync } from "node:fs";
import { dirname } from "node:path";
import { plural } from "../../analysis/report/format.ts";
import { fileInputError } from "../../schema/errors.ts";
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
    const { saveStack } = await import("../../engine/save/save-stack.ts");
    printResult(path, await saveStack(argument, path, options, session), session);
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
