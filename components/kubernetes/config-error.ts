import * as pulumi from "@pulumi/pulumi";

/** An error for invalid component arguments. Pulumi prints it without a stack trace. */
export class ConfigError extends pulumi.RunError {
  /**
   * @param component The name of the component.
   * @param path The path of the argument, e.g. `network.replicas`.
   * @param value The invalid value.
   * @param rule The rule that the value violates.
   * @param fix A suggestion for fixing the error.
   */
  constructor(component: string, path: string, value: unknown, rule: string, fix: string) {
    super(`${component}: ${path} = ${JSON.stringify(value)}: ${rule} ${fix}`);
    this.name = "ConfigError";
  }
}
