/** A fully qualified image reference, with the defaults that container engines add to a short name. */
export interface ImageReference {
  /** The image's name in containerd. If the reference has a digest, the digest replaces the tag. */
  readonly name: string;
  /** The URL of the registry. */
  readonly registry: string;
  /** The image's path in the registry. */
  readonly repository: string;
  /** The digest if the reference has one, and otherwise the tag. */
  readonly version: string;
  /** True if the registry is on localhost and therefore needs no TLS. */
  readonly isLocal: boolean;
}

/** Expands an image reference. For example, `busybox` becomes `docker.io/library/busybox:latest`. */
export function parseReference(reference: string): ImageReference {
  const [first = "", ...rest] = reference.split("/");
  const hasHost = rest.length > 0 && (/[.:]/.test(first) || first === "localhost");
  const host = hasHost ? first : "docker.io";
  const path = hasHost ? rest.join("/") : rest.length === 0 ? `library/${reference}` : reference;
  const [tagged = "", digest] = path.split("@");
  const [repository = "", tag = "latest"] = tagged.split(":");
  const isLocal = /^(localhost|127\.[\d.]+)(:\d+)?$/.test(host);
  return {
    name: `${host}/${repository}${digest === undefined ? `:${tag}` : `@${digest}`}`,
    registry: `${isLocal ? "http" : "https"}://${host === "docker.io" ? "registry-1.docker.io" : host}`,
    repository,
    version: digest ?? tag,
    isLocal,
  };
}
