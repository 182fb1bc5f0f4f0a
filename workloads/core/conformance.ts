import { existsSync, readdirSync } from "node:fs";
import { extname } from "node:path";
import { InputError, messageOf } from "../../schema/errors.ts";
import type { RunSpec } from "../../schema/run/spec.ts";

/** A rule of a system's interface, and how a server keeps it or not. */
export interface Finding {
  readonly rule: string;
  /** Absent when it is kept. */
  readonly problem?: string;
}

/**
 * Holds a server against all rules.
 *
 * @param parameters Those of an experiment's runs, where it is the experiment that has the rules
 */
export type CheckServer = (
  url: string,
  progress?: (rule: string) => void,
  parameters?: RunSpec["parameters"],
) => Promise<readonly Finding[]>;

/** Tries each rule on a server, or what asks it; a rule that throws is not kept. */
export async function checkRules<Server>(
  rules: Readonly<Record<string, (server: Server) => Promise<void>>>,
  server: Server,
  progress: (rule: string) => void = () => undefined,
): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const [rule, check] of Object.entries(rules)) {
    progress(rule);
    const problem = await check(server).then(() => undefined, messageOf);
    findings.push({ rule, ...(problem === undefined ? {} : { problem }) });
  }
  return findings;
}

/**
 * Loads the rules of a system by their place, `workloads/<system>/conformance.ts`.
 *
 * @throws InputError when the system has none
 */
export async function loadConformance(system: string): Promise<CheckServer> {
  const folder = new URL("../", import.meta.url);
  const fileOf = (name: string) => new URL(`${name}/conformance${extname(import.meta.url)}`, folder);
  const known = readdirSync(folder).filter((name) => name !== "core" && existsSync(fileOf(name)));
  if (known.includes(system)) return (await import(fileOf(system).href)).checkServer;
  const rule = `there are no conformance rules for the system "${system}".`;
  throw new InputError([{ path: "system", rule, fix: `Rules exist for ${known.join(", ")}.` }]);
}
