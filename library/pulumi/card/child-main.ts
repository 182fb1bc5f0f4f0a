/** The process that child-process.ts starts. It executes one report card, and stops if its parent ends. */

import { once } from "node:events";
import { rmSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { registerBuiltInCheckers } from "../../../checkers/index.ts";
import { loadConfig } from "../../../components/system-package.ts";
import { createReporter } from "../../../engine/events.ts";
import { useProjectFolder } from "../../../engine/network/pulumi/project.ts";
import { sessionOf } from "../../../engine/session.ts";
import { registerBuiltInPresets } from "../../../presets/index.ts";
import { isExpectedError, messageOf, RunFailure } from "../../../schema/errors.ts";
import { isKubeconfigText } from "../../../targets/kubeconfig.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { disableGlobalProxy } from "../../../toolchain/proxy.ts";
import type { ChildMessage, ChildRequest } from "./child-process.ts";
import { executeCard } from "./execute.ts";

const stopped = new AbortController();
for (const event of ["disconnect", "SIGINT", "SIGTERM", "SIGHUP"])
  process.on(event, () =>
    stopped.abort(new RunFailure("the report card was interrupted. The next update resumes it.")),
  );
// The parent may have ended while the modules were loading, or may end with output still to be written.
if (!process.connected) process.exit();
process.stderr.on("error", () => undefined);

/** A message that cannot be delivered has no reader, because the parent has ended. */
const send = (message: ChildMessage) => new Promise((resolve) => process.send?.(message, resolve));

async function execute(request: ChildRequest) {
  disableGlobalProxy();
  registerBuiltInCheckers();
  registerBuiltInPresets();
  if (request.config !== undefined) await loadConfig(request.config);
  const folder = join(OrreryHome.fromEnvironment().root, "cards");
  await mkdir(folder, { recursive: true, mode: 0o700 });
  useProjectFolder(folder);
  if (request.kubeconfig !== undefined)
    process.env.KUBECONFIG = await kubeconfigPath(request, request.kubeconfig, folder);
  const reporter = createReporter((event) => void (event.type !== "verdict" && send({ event })));
  return await executeCard(request, sessionOf(reporter, stopped.signal));
}

/** The stack of an interrupted card stores the path, so the next update must write the same file. */
async function kubeconfigPath({ network }: ChildRequest, kubeconfig: string, folder: string): Promise<string> {
  if (!isKubeconfigText(kubeconfig)) return kubeconfig;
  const file = join(folder, `${network}.kubeconfig`);
  process.once("exit", () => rmSync(file, { force: true }));
  await writeFile(file, kubeconfig, { mode: 0o600 });
  return file;
}

function errorText(error: unknown): string {
  return (!isExpectedError(error) && error instanceof Error && error.stack) || messageOf(error);
}

const [request] = await once(process, "message");
await send(
  await execute(request).then(
    (judgement) => ({ judgement }),
    (error: unknown) => ({ error: errorText(stopped.signal.reason ?? error) }),
  ),
);
process.exit();
