import type * as pulumi from "@pulumi/pulumi";
import { ConfigError } from "./kubernetes/config-error.ts";
import { Program } from "./kubernetes/program.ts";
import type { ComponentArgs } from "./network-handle.ts";

/**
 * Returns the resource builder for one program of a network.
 *
 * @param name The prefix of the Pulumi resource names
 * @param label The name of the program in its pods' labels
 * @param selector The labels that select the pods, if they do not have Orrery's usual ones
 * @throws ConfigError if `callers` is empty, because a NetworkPolicy rule without peers allows all sources
 */
export function networkProgram(
  name: string,
  label: string,
  { experiment, namespace, callers }: ComponentArgs<{ readonly name: string }>,
  parent: pulumi.Resource,
  selector?: Readonly<Record<string, string>>,
): Program {
  if (callers.length === 0) {
    const rule = "no operation could be sent.";
    throw new ConfigError(name, "callers", callers, rule, "Name the drivers' labels.");
  }
  const owner = { instance: experiment.name, name: label, component: "network" };
  return new Program({ name, owner, selector, namespace, opts: { parent } });
}
