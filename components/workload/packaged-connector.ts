import { createHash } from "node:crypto";
import { fileURLToPath } from "node:url";
import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { InputError, messageOf } from "../../schema/errors.ts";
import { bundleModule } from "../../schema/files/bundled-module.ts";
import { labelsOf } from "../kubernetes/labels.ts";
import type { NetworkArgs } from "../network-handle.ts";

/** The maximum size of a bundled connector: the ConfigMap size limit, minus space for metadata. */
const maxConnectorBytes = 1_000_000;

/**
 * Creates the ConfigMap that delivers a user-defined system's connector to the drivers and the conductor.
 *
 * @param code The output of {@link bundleConnector}
 * @returns the name of the ConfigMap
 */
export function createConnectorConfigMap(
  code: string,
  { experiment, namespace }: Pick<NetworkArgs, "experiment" | "namespace">,
  opts: pulumi.CustomResourceOptions,
): pulumi.Output<string> {
  const hash = createHash("sha256").update(code).digest("hex").slice(0, 12);
  const labels = labelsOf({ instance: experiment.name, name: "connector", component: "workload" });
  const map = new k8s.core.v1.ConfigMap(
    "connector",
    {
      metadata: { name: `connector-${hash}`, namespace: namespace.created, labels },
      immutable: true,
      data: { "connector.ts": 'export * from "./connector.js";\n', "connector.js": code },
    },
    opts,
  );
  return map.metadata.name;
}

/**
 * Bundles a connector and its imports into a single module.
 *
 * @throws InputError if an import is missing, or if the bundle is too large for a ConfigMap
 */
export function bundleConnector(connector: URL): string {
  const file = fileURLToPath(connector);
  const refuse = (rule: string, fix?: string) => new InputError([{ at: file, path: "", rule, ...(fix && { fix }) }]);
  let code: string;
  try {
    code = bundleModule(file, ["undici"]); // undici is large, and the driver image already includes it.
  } catch (error) {
    throw refuse(`drivers cannot be given it: ${messageOf(error)}.`);
  }
  const [exported = ""] = /export\s*\{[^}]*\}/.exec(code) ?? [];
  if (!["connect", "role"].every((name) => new RegExp(`\\b${name}\\s*[,}]`).test(exported))) {
    throw refuse("it does not export the functions `connect` and `role`.");
  }
  const bytes = Buffer.byteLength(code);
  if (bytes <= maxConnectorBytes) return code;
  const rule = `with all that it imports it has ${bytes} bytes; drivers are given ${maxConnectorBytes} at most.`;
  throw refuse(rule, "Import less, or smaller packages.");
}
