import { hash } from "node:crypto";
import type { RequestListener } from "node:http";

const mediaType = "application/vnd.oci.image.manifest.v1+json";
export const digestOf = (content: Buffer | string): string => `sha256:${hash("sha256", content)}`;

function manifestOf(build: string): string {
  const config = { mediaType: "application/vnd.oci.image.config.v1+json", digest: digestOf(build), size: build.length };
  return JSON.stringify({ schemaVersion: 2, mediaType, config, layers: [] });
}

/** A registry whose images consist of the name of a build. */
export class StubRegistry {
  /** The builds, by tag and by digest. */
  readonly #builds = new Map<string, string>();

  push(tag: string, build: string): void {
    this.#builds.set(tag, build).set(digestOf(manifestOf(build)), build);
  }

  pull(reference: string) {
    const build = this.#builds.get(reference.split("@")[1] ?? reference.split(":").at(-1) ?? "");
    return build === undefined ? undefined : { build, digest: digestOf(manifestOf(build)) };
  }

  readonly listener: RequestListener = ({ url = "" }, response) => {
    const build = this.#builds.get(decodeURIComponent(url.split("/manifests/")[1] ?? ""));
    if (build === undefined) return void response.writeHead(url === "/v2/" ? 200 : 404).end("{}");
    const manifest = manifestOf(build);
    response.writeHead(200, { "content-type": mediaType, "docker-content-digest": digestOf(manifest) }).end(manifest);
  };
}
