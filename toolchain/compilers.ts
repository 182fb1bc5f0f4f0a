/**
 * The versions of the compilers. Docker builds and `doctor` read them here. test/unit/compilers.test.ts lists the pages,
 * manifests and workflows that must follow a change.
 */

/** The images that Docker uses for compiler stages, by the name of their build argument. */
export const compilerImages = {
  GO: "docker.io/library/golang:1.27.4-bookworm@sha256:4fa7c968ba93f1635670522dbb01a2c78150443e1385746924566079f36570ea",
  NODE: "docker.io/library/node:26.11.1-bookworm-slim@sha256:86f07bc9c5dce4578cf37e5a418b7bfc7f817cda25cde66e2b66e95ed86c4567",
  RUST: "docker.io/library/rust:1.100-bookworm@sha256:ade39a710ef85f3506cffcfec3e8a24ba090badef1dff2fb798f71d878833fea",
} as const;

const versionOf = (image: string): string => image.replace(/^[^:]+:([\d.]+).*$/, "$1");

/** The versions in those images. A build without Docker needs at least the same Rust. */
export const compilerVersions = {
  go: versionOf(compilerImages.GO),
  node: versionOf(compilerImages.NODE),
  rust: versionOf(compilerImages.RUST),
} as const;

/** The oldest Go version that a build without Docker accepts. */
export const oldestGo = "1.27";
