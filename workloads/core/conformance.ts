import { existsSync, readdirSync } from "node:fs";
import { extname } from "node:path";
import { InputError, messageOf } from "../../schema/errors.ts";
import type { RunSpec } from "../../schema/run/spec.ts";

/** The result of checking a server against one rule of a system's interface. */
export interface ConformanceResult {
  readonly rule: string;
  /** How the server violates the rule. Undefined if it conforms. */
  readonly problem?: string;
}

/**
 * Checks a server against all conformance rules of a system.
 *
 * @param parameters The run parameters, for systems whose rules come from the experiment
 */
export type CheckServer = (
  url: string,
  progress?: (rule: string) => void,
  parameters?: RunSpec["parameters"],
) => Promise<readonly ConformanceResult[]>;

/** Runs each rule against a server or a client for it. A rule that throws is reported as violated. */
export async function checkRules<Server>(
  rules: Readonly<Record<string, (server: Server) => Promise<void>>>,
  server: Server,
  progress: (rule: string) => void = () => undefined,
): Promise<readonly ConformanceResult[]> {
  const findings: ConformanceResult[] = [];
  for (const [rule, check] of Object.entries(rules)) {
    progress(rule);
    const problem = await check(server).then(() => undefined, messageOf);
    findings.push({ rule, ...(problem === undefined ? {} : { problem }) });
  }
  return findings;
}

/**
 * Loads the conformance rules of a system from `workloads/<system>/conformance.ts`.
 *
 * @throws InputError if the system has no rules
 */
export async function loadConformance(system: string): Promise<CheckServer> {
  const folder = new URL("../", import.meta.url);
  const fileOf = (name: string) => new URL(`${name}/conformance${extname(import.meta.url)}`, folder);
  const known = readdirSync(folder).filter((name) => name !== "core" && existsSync(fileOf(name)));
  if (known.includes(system)) return (await import(fileOf(system).href)).checkServer;
  const rule = `there are no conformance rules for the system "${system}".`;
  throw new InputError([{ path: "system", rule, fix: `Rules exist for ${known.join(", ")}.` }]);
}
