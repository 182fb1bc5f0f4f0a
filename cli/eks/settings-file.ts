import { readFile, rm } from "node:fs/promises";
import { join, relative } from "node:path";
import { parse, parseDocument } from "yaml";
import { z } from "zod";
import { writeAtomically } from "../../analysis/write-atomically.ts";
import { settingsKey } from "../../eks/settings.ts";
import { fileInputError, messageOf } from "../../schema/errors.ts";
import { yamlValue } from "../../schema/files/parse-yaml.ts";
import type { Changes } from "../../schema/load.ts";
import { ifMissing } from "../../toolchain/files.ts";

/** The settings of a cluster as they are written, without defaults. */
export type WrittenSettings = Readonly<Record<string, unknown>>;

const fileSchema = z
  .object({ config: z.object({ [settingsKey]: z.record(z.string(), z.unknown()).optional() }).nullish() })
  .nullish();

/** The configuration file of a cluster stack. `pulumi config` edits the same file. */
export class SettingsFile {
  readonly #path: string;
  readonly #label: string;

  constructor(folder: string, stack: string) {
    this.#path = join(folder, `Pulumi.${stack}.yaml`);
    this.#label = relative("", this.#path);
  }

  /** Returns undefined if the stack has no settings. */
  async read(): Promise<WrittenSettings | undefined> {
    const parsed = fileSchema.safeParse(yamlValue(await this.#text(), this.#label));
    if (parsed.success) return parsed.data?.config?.[settingsKey];
    throw fileInputError(
      this.#label,
      `not a valid stack configuration: ${messageOf(parsed.error)}`,
      "Correct the file.",
    );
  }

  /** Replaces the settings, and keeps the rest of the file. Undefined removes them. */
  async write(settings: WrittenSettings | undefined): Promise<void> {
    const document = parseDocument(await this.#text());
    const current = (await this.read()) ?? {};
    for (const key of new Set([...Object.keys(current), ...Object.keys(settings ?? {})])) {
      const path = ["config", settingsKey, key];
      if (settings?.[key] === undefined) document.deleteIn(path);
      else if (JSON.stringify(settings[key]) !== JSON.stringify(current[key])) document.setIn(path, settings[key]);
    }
    if (settings === undefined && document.hasIn(["config", settingsKey])) document.deleteIn(["config", settingsKey]);
    const { config, ...rest } = document.toJS() ?? {};
    if (Object.keys({ ...config, ...rest }).length === 0) await rm(this.#path, { force: true });
    else await writeAtomically(this.#path, document.toString({ lineWidth: 0 }));
  }

  #text(): Promise<string> {
    return ifMissing(readFile(this.#path, "utf8"), "");
  }
}

const listSettings = ["zones", "instanceTypes", "apiAccess", "ingressAccess"];
const typedSettings = ["nodes", "disk", "private"];

/** Applies `--set` options. A list is separated by commas, and an empty value removes the setting. */
export function changeSettings(settings: WrittenSettings, changes: Changes): WrittenSettings {
  const changed = { ...settings, ...Object.fromEntries(Object.entries(changes).map(parseChange)) };
  return Object.fromEntries(Object.entries(changed).filter(([, value]) => value !== undefined));
}

function parseChange([key, text]: readonly [string, string]): [string, unknown] {
  if (text === "") return [key, undefined];
  if (listSettings.includes(key)) {
    const items = text.replace(/^\[(.*)\]$/, "$1").split(",");
    return [key, items.map((item) => item.trim()).filter((item) => item !== "")];
  }
  // Other values stay strings, because YAML would read the version 1.40 as the number 1.4.
  return [key, typedSettings.includes(key) && /^(\d+|true|false)$/.test(text) ? parse(text) : text];
}
