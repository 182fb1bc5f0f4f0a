/** Applies field overrides to an experiment that has not been validated yet. */

import { parsePath, pathText } from "./advice/zod-issues.ts";
import { InputError } from "./errors.ts";
import { withoutExtensionKeys, type YamlDocument } from "./files/yaml-documents.ts";
import { schemaKeysAt, schemaNodesAt, writtenJsonSchema } from "./json-schema.ts";
import { type AnySystem, systemNames, systems } from "./systems/index.ts";
import type { MemberField } from "./systems/system.ts";

/** Field overrides. Each key is a path, such as `network.peers`, and each value is YAML. */
export type Changes = Readonly<Record<string, string>>;

const memberFields: readonly MemberField[] = ["replicas", "image", "env"];

/**
 * Applies overrides in their order. Those that the system redirects come last, because they depend on the rest of the
 * section, such as its groups.
 *
 * @throws InputError if a path or a value is invalid
 */
export function applyOverrides(document: YamlDocument, changes: Changes): void {
  const redirected: (() => Changes)[] = [];
  for (const [path, text] of Object.entries(changes)) {
    const [section, key, ...inner] = parsePath(path);
    const field = memberFields.find((one) => section === "network" && key === one);
    const system = field && systemNamed(document.valueAt(["network", "system"]));
    if (field && system && !supports(system, field)) throw unsupportedError(system, path);
    const redirect = field && system?.memberFields?.[field];
    if (redirect === undefined) changeField(document, path, text);
    else redirected.push(() => below(redirect(text, Object(document.valueAt(["network"]))), inner));
  }
  for (const overrides of redirected)
    for (const [path, text] of Object.entries(overrides())) changeField(document, path, text);
}

/** Appends segments to each path, such as the name of a variable to the paths of `env`. */
const below = (changes: Changes, segments: readonly PropertyKey[]): Changes =>
  Object.fromEntries(
    Object.entries(changes).map(([path, text]) => [pathText([...parsePath(path), ...segments]), text]),
  );

/** Returns the settings of the members that cannot be overridden in a system. It is empty for an unknown system. */
export function unsupportedMemberFields(name: unknown): MemberField[] {
  const system = systemNamed(name);
  return memberFields.filter((field) => system !== undefined && !supports(system, field));
}

function systemNamed(name: unknown): AnySystem | undefined {
  const known = systemNames().find((system) => system === name);
  return known && (systems[known] as AnySystem);
}

const supports = ({ memberFields, network }: AnySystem, field: MemberField): boolean =>
  memberFields?.[field] !== undefined || schemaNodesAt(writtenJsonSchema(network), [field]).length > 0;

function unsupportedError({ system, network }: AnySystem, path: string): InputError {
  const fields = schemaKeysAt(writtenJsonSchema(network), []).filter((field) => field !== "system");
  const rule = `the system ${system} has no such setting for its members.`;
  return new InputError([{ at: "--set", path, rule, fix: `Set one of the fields of network: ${fields.join(", ")}.` }]);
}

function changeField(document: YamlDocument, path: string, text: string): void {
  const segments = parsePath(path);
  const valuesNow = () =>
    [document.valueAt(segments), withoutExtensionKeys(document.value)].map((value) => JSON.stringify(value));
  const [value, fields] = valuesNow();
  document.set(segments, text);
  const [newValue, newFields] = valuesNow();
  if (newValue !== value && newFields === fields) {
    const fix = "Name a field, such as network.replicas.";
    throw new InputError([{ at: "--set", path, rule: "nothing in the file refers to it.", fix }]);
  }
}
