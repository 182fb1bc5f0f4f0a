import { createHash } from "node:crypto";
import { fileURLToPath } from "node:url";
import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { InputError, messageOf } from "../../schema/errors.ts";
import { bundledModule } from "../../schema/files/bundled-module.ts";
import { labelsOf } from "../kubernetes/labels.ts";
import type { NetworkArgs, NetworkHandle } from "../network-handle.ts";

/** Most that a ConfigMap holds, less what it says beside the text. */
const mostBytes = 1_000_000;

/**
 * Brings the connector of a system to drivers and conductor whose image does not have it.
 *
 * @param code What {@link bundleConnector} made
 * @returns the name of the ConfigMap
 */
export function packagedConnector(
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
 * Makes one text of a connector and all that it imports.
 *
 * @throws InputError when something that it imports is not there, or the text is too long for a ConfigMap
 */
export function bundleConnector(connector: URL): string {
  const file = fileURLToPath(connector);
  const refuse = (rule: string, fix?: string) => new InputError([{ at: file, path: "", rule, ...(fix && { fix }) }]);
  let code: string;
  try {
    code = bundledModule(file, ["undici"]); // most of a connector's size, and the image has it
  } catch (error) {
    throw refuse(`drivers cannot be given it: ${messageOf(error)}.`);
  }
  const [exported = ""] = /export\s*\{[^}]*\}/.exec(code) ?? [];
  if (!["connect", "role"].every((name) => new RegExp(`\\b${name}\\s*[,}]`).test(exported))) {
    throw refuse("it does not export the functions `connect` and `role`.");
  }
  const bytes = Buffer.byteLength(code);
  if (bytes <= mostBytes) return code;
  const rule = `with all that it imports it has ${bytes} bytes; drivers are given ${mostBytes} at most.`;
  throw refuse(rule, "Import less, or smaller packages.");
}

/** Volumes and mounts of every pod of the driver image: a folder to write to, and the connector where the image has none. */
export function driverFiles({ connector, system }: NetworkHandle) {
  const volumes = [{ name: "tmp", emptyDir: {} }];
  const volumeMounts = [{ name: "tmp", mountPath: "/tmp" }];
  if (connector === undefined) return { volumes, volumeMounts };
  const name = "connector";
  return {
    volumes: [...volumes, { name, configMap: { name: connector } }],
    volumeMounts: [...volumeMounts, { name, mountPath: `/app/workloads/${system}`, readOnly: true }],
  };
}
