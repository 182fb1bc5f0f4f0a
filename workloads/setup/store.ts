import { setupRecordName, setupSecrets } from "../../schema/network/setup.ts";
import type { Kubernetes } from "../conductor/kubernetes.ts";

export type SetupStorage = Pick<Kubernetes, "configMapValue" | "hasSecret" | "applySecret">;

/** Returns the inputs of the stored result, or undefined if there is no result that members may already use. */
export async function inputsInUse(kubernetes: SetupStorage, namespace: string): Promise<string | undefined> {
  const recorded = await kubernetes.configMapValue(namespace, setupRecordName, setupRecordName);
  const isInUse = recorded !== undefined && (await kubernetes.hasSecret(namespace, setupSecrets.at(-1) ?? ""));
  return isInUse ? recorded : undefined;
}

/**
 * Stores the parts of an archive in Secrets, unless members may already use an earlier result. The last Secret is written last,
 * so its presence means that the archive is complete.
 *
 * @param inputs Identifies the inputs of the setup command
 * @throws Error if the result in use was created from other inputs
 */
export async function store(
  kubernetes: SetupStorage,
  namespace: string,
  inputs: string,
  parts: readonly Buffer[],
): Promise<void> {
  const recorded = await inputsInUse(kubernetes, namespace);
  if (recorded !== undefined) {
    if (recorded === inputs) return;
    throw new Error("the members use the result of a different setup. Destroy the network to run setup again.");
  }
  for (const [index, name] of setupSecrets.entries()) {
    await kubernetes.applySecret(namespace, name, { [name]: parts[index]?.toString("base64") ?? "" });
  }
}
