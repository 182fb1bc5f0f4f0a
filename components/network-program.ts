import type * as pulumi from "@pulumi/pulumi";
import { ConfigError } from "./kubernetes/config-error.ts";
import { Program } from "./kubernetes/program.ts";
import type { ComponentArgs } from "./network-handle.ts";

/**
 * One program of a network.
 *
 * @param name Names of its Pulumi resources begin with it
 * @param label Name of the program in the labels of its pods
 * @throws ConfigError without callers: a NetworkPolicy that names nobody lets everybody in
 */
export function networkProgram(
  name: string,
  label: string,
  { experiment, namespace, callers }: ComponentArgs<{ readonly name: string }>,
  parent: pulumi.Resource,
): Program {
  if (callers.length === 0) {
    const rule = "no operation could be sent.";
    throw new ConfigError(name, "callers", callers, rule, "Name the drivers' labels.");
  }
  const owner = { instance: experiment.name, name: label, component: "network" };
  return new Program({ name, owner, namespace, opts: { parent } });
}
