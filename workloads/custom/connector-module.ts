import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { stripTypeScriptTypes } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { messageOf } from "../../schema/errors.ts";
import type { CustomConnector } from "../../schema/systems/custom-connector.ts";
import { connectorFolderPrefix, runUserCode } from "../core/uncaught-exceptions.ts";

/** Node.js never frees a module, so a connector that keeps throwing is not reloaded without limit. */
const maxReloads = 10;

/** A user-defined connector module, which is loaded again after it has thrown an uncaught exception. */
export class UserConnectorModule {
  readonly #text: string;
  #instance: Promise<CustomConnector> | undefined;
  #reloads = 0;

  constructor(text: string) {
    this.#text = text;
  }

  /** Returns the current instance of the module. The promise stays the same until the instance is discarded. */
  instance(): Promise<CustomConnector> {
    if (this.#instance !== undefined) return this.#instance;
    const instance: Promise<CustomConnector> = runUserCode(
      () => this.discard(instance),
      () => load(this.#text),
    );
    this.#instance = instance;
    return instance;
  }

  /** Makes the next call load a new instance, because an exception may have left the state of this one inconsistent. */
  discard(instance: Promise<CustomConnector>): void {
    if (instance !== this.#instance || this.#reloads >= maxReloads) return;
    this.#reloads += 1;
    this.#instance = undefined;
  }
}

const modules = new Map<string, UserConnectorModule>();

/**
 * Loads a user-defined connector module from its source code.
 *
 * @throws Error if the module cannot be loaded or does not export `connect`
 */
export async function loadUserConnector(text: string): Promise<UserConnectorModule> {
  const module = modules.get(text) ?? new UserConnectorModule(text);
  modules.set(text, module);
  await module.instance();
  return module;
}

async function load(text: string): Promise<CustomConnector> {
  const loaded = await importCode(withoutTypes(text)).catch((error: unknown) => {
    throw new Error(
      `network.connector cannot be loaded: ${messageOf(error)}. If it needs files or native add-ons, write \`connector: {module: <its file>, files: [<the files that it reads>]}\`.`,
    );
  });
  return requireConnect(loaded);
}

/** @throws Error if a module is not a connector */
export function requireConnect(loaded: Partial<CustomConnector>): CustomConnector {
  if (typeof loaded.connect !== "function") throw new Error("network.connector exports no function connect(member)");
  return loaded as CustomConnector;
}

/** Imports the JavaScript source of a user's module. */
export async function importCode(code: string) {
  const folder = await mkdtemp(join(tmpdir(), connectorFolderPrefix));
  // Use a file, because with a data URL each stack trace line would contain the entire source.
  const file = join(folder, "connector.mjs");
  await writeFile(file, code);
  return await import(pathToFileURL(file).href).finally(() => rm(folder, { recursive: true }));
}

/** Strips TypeScript types. It suppresses the experimental-feature warning from Node.js, which users cannot act on. */
function withoutTypes(text: string): string {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return stripTypeScriptTypes(text);
  } finally {
    process.emitWarning = emitWarning;
  }
}
