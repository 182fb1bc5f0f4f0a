import { chmod, mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { OrreryHome } from "../../toolchain/home.ts";
import type { Progress, ProgressStep } from "../../toolchain/progress.ts";
import { type ResolveOptions, resolveTools, type Tools } from "../../toolchain/toolchain.ts";
import type { ToolName } from "../../toolchain/versions.ts";

/** Creates a folder that is deleted when the test ends. */
export async function temporaryFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-toolchain-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  return folder;
}

/** Returns an Orrery home that is deleted when the test ends. */
export async function temporaryHome(): Promise<OrreryHome> {
  return new OrreryHome({ root: join(await temporaryFolder(), "home") });
}

/** Calls {@link resolveTools} with tool names from a table that the test defines. */
export const resolveFrom = async (
  home: OrreryHome,
  names: readonly string[],
  options: ResolveOptions,
): Promise<Tools> => await resolveTools(home, names as ToolName[], options);

/** Writes an executable shell script and returns its path. */
export async function writeProgram(path: string, body: string): Promise<string> {
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, `#!/bin/sh\n${body}\n`);
  await chmod(path, 0o755);
  return path;
}

/** Starts an HTTP server on the loopback address and returns its origin. The server stops when the test ends. */
export async function serve(handler: (request: IncomingMessage, response: ServerResponse) => void): Promise<string> {
  const server: Server = createServer(handler);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Returns the origin of a loopback port on which nothing listens. */
export async function closedOrigin(): Promise<string> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return `http://127.0.0.1:${port}`;
}

/** A progress reporter together with the events and steps that it has recorded. */
export interface RecordedProgress {
  readonly progress: Progress;
  readonly events: string[];
  readonly steps: ProgressStep[];
}

export function recordProgress(): RecordedProgress {
  const events: string[] = [];
  const steps: ProgressStep[] = [];
  const progress: Progress = {
    start: (task) => events.push(`start ${task}`),
    update: (_, step) => steps.push(step),
    done: (task) => events.push(`done ${task}`),
    fail: (task) => events.push(`fail ${task}`),
    note: (message) => events.push(`note ${message}`),
  };
  return { progress, events, steps };
}
