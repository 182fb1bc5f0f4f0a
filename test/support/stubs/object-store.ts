import { randomUUID } from "node:crypto";
import type { KubernetesObject } from "@kubernetes/client-node";

export type StoredObject = KubernetesObject & { data?: Record<string, string>; status?: object };

/** The writable objects of a stub cluster with one namespace, by keys such as `jobs/run-1`. */
export class ObjectStore extends Map<string, StoredObject> {
  /** Returns the status and the body of the response, or undefined if the request is not for a namespaced object. */
  respond(method: string, url: URL, text: string): [number, object] | undefined {
    const [, type, name] = /\/namespaces\/orrery-[^/]+\/(\w+)(?:\/(.+))?$/.exec(url.pathname) ?? [];
    if (type === undefined) return undefined;
    if (method === "POST") return this.#create(type, JSON.parse(text));
    if (name === undefined) return [200, { items: this.#list(type, url.searchParams.get("labelSelector")) }];
    const key = `${type}/${name}`;
    const object = this.get(key);
    if (object === undefined) return [404, {}];
    if (method === "PUT") this.set(key, JSON.parse(text));
    if (method === "DELETE") this.#deleteWithDependents(object.metadata?.uid);
    return [200, object];
  }

  #create(type: string, body: StoredObject): [number, object] {
    const key = `${type}/${body.metadata?.name}`;
    if (this.has(key)) return [409, {}];
    const object = { ...body, metadata: { ...body.metadata, uid: randomUUID() } };
    this.set(key, object);
    return [201, object];
  }

  #list(type: string, selector: string | null): StoredObject[] {
    const terms = selector?.split(",").map((term) => term.split("=")) ?? [];
    const matches = ({ metadata: { labels = {} } = {} }: StoredObject) =>
      terms.every(([label = "", value]) => (value === undefined ? label in labels : labels[label] === value));
    return [...this].flatMap(([key, object]) => (key.startsWith(`${type}/`) && matches(object) ? [object] : []));
  }

  #deleteWithDependents(uid: string | undefined): void {
    for (const [key, { metadata }] of this) {
      if (metadata?.uid === uid || metadata?.ownerReferences?.some((owner) => owner.uid === uid)) this.delete(key);
    }
  }
}
