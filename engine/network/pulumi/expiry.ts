import { type CoreV1Api, PatchStrategy, setHeaderOptions } from "@kubernetes/client-node";
import { expiryAnnotation } from "../../../components/kubernetes/labels.ts";
import { fieldManagerField } from "../../../pulumi-internals/state-fields.ts";
import type { RecordedResource } from "../../../stacks/state-difference.ts";

/** Returns the end of a `ttl` that starts now. It has no seconds, because Pulumi would reformat such a timestamp. */
export const expiryAfter = (ttlMs: number): string => `${new Date(Date.now() + ttlMs).toISOString().slice(0, 16)}Z`;

/**
 * Restarts the `ttl` of a network without an update. It applies each namespace as Pulumi's field manager, because a
 * field of another manager would make the next update fail with a conflict.
 */
export async function renewExpiry(
  api: Pick<CoreV1Api, "patchNamespace">,
  resources: readonly RecordedResource[],
  expires: string,
): Promise<void> {
  for (const { type, inputs, outputs, isExternal } of resources) {
    if (type !== "kubernetes:core/v1:Namespace" || isExternal) continue;
    const metadata = Object(inputs.metadata);
    const annotations = { ...metadata.annotations, [expiryAnnotation]: expires };
    const body = { ...inputs, metadata: { ...metadata, annotations } };
    await api.patchNamespace(
      { name: metadata.name, body, fieldManager: String(outputs[fieldManagerField]), force: true },
      setHeaderOptions("Content-Type", PatchStrategy.ServerSideApply),
    );
  }
}
