/**
 * The versions of the compilers. Docker builds and `doctor` read them here. test/unit/compilers.test.ts lists the pages,
 * manifests and workflows that must follow a change.
 */

/** The images that Docker uses for compiler stages, by the name of their build argument. */
export const compilerImages = {
  GO: "docker.io/library/golang:1.26.9-bookworm@sha256:d9c68c2c51161e12fd77e4c6320687c9cd86e1af1e3ad6e6cd63ff970641453c",
  NODE: "docker.io/library/node:24.21.0-bookworm-slim@sha256:d6aa754f16b3197301076f047b5def2f02ea1dbbc2ca920407d46d7ec7f87b20",
  RUST: "docker.io/library/rust:1.95-bookworm@sha256:6258907abe69656e41cd992e0b705cdcfabcbbe3db374f92ed2d47121282d4a1",
} as const;

const versionOf = (image: string): string => image.replace(/^[^:]+:([\d.]+).*$/, "$1");

/** The versions in those images. A build without Docker needs at least the same Rust. */
export const compilerVersions = {
  go: versionOf(compilerImages.GO),
  node: versionOf(compilerImages.NODE),
  rust: versionOf(compilerImages.RUST),
} as const;

/**
 * The oldest supported Go version. From this version on, the go command downloads the toolchain that a module requires.
 */
export const oldestGo = "1.21";
