/** The changes that a user makes with kubectl. */

import type { Json } from "./managed-object.ts";
import type { Step } from "./steps.ts";
import { addresses, cluster, members, namespace } from "./world.ts";

const manager = "kubectl-edit";

const changes: Record<NonNullable<Step["byHand"]>, (set: Json, container: Json) => void> = {
  variable(set, container) {
    container.env = [...(container.env ?? []), { name: "BY_HAND", value: "1" }];
    cluster.put(manager, set);
  },
  image(set, container) {
    cluster.registry.push("by-hand", "by-hand");
    container.image = `${addresses.registry}/store:by-hand`;
    cluster.put(manager, set);
  },
  file(set) {
    for (const map of cluster.list("ConfigMap", namespace))
      cluster.put(manager, JSON.parse(JSON.stringify(map).replace(/file=[\w-]+;/, "file=by-hand;")));
    for (const pod of cluster.podsOf(set)) cluster.delete(pod);
  },
  "delete members": (set) => cluster.delete(set),
  "delete namespace": () => cluster.delete({ kind: "Namespace", metadata: { name: namespace } }),
};

export function changeByHand(change: keyof typeof changes): void {
  const set = members();
  if (set !== undefined) changes[change](set, set.spec.template.spec.containers[0]);
}
