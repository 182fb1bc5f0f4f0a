import { mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Architecture } from "../toolchain/architecture.ts";
import { ifMissing } from "../toolchain/files.ts";
import type { OrreryHome } from "../toolchain/home.ts";
import { parseReference } from "./reference.ts";
import { upstreamImage } from "./table.ts";

/**
 * The images in the table whose upstream contains only amd64 binaries. For ganache, that is true even of the arm64
 * variant.
 */
const amd64Upstream = ["ceramic-anchor-service", "ceramic-one", "ganache", "tessera"];

/** Other public images that have only amd64 programs. */
const amd64Images = [
  // DOCKER/Dockerfile does not declare TARGETPLATFORM, so the arm64 variant contains the amd64 program.
  /^docker\.io\/cometbft\/cometbft:/,
  // Before version 3.5, arm64 has separate tags with the suffix -arm64.
  /^(quay\.io\/coreos|gcr\.io\/etcd-development)\/etcd:v3\.[0-4](\.\d+)?$/,
];

export const isAmd64Upstream = (reference: string): boolean =>
  amd64Upstream.some((name) => upstreamImage(name) === reference);

/** Returns true for a public image that is known to have no programs for arm64. */
export function isAmd64Only(reference: string): boolean {
  const { name } = parseReference(reference.replace(/@.*/, ""));
  return isAmd64Upstream(reference) || amd64Images.some((pattern) => pattern.test(name));
}

/** Returns false if a public image is known to have no programs for an architecture. */
export const runsOn = (reference: string, architecture: Architecture): boolean =>
  architecture === "amd64" || !isAmd64Only(reference);

/** Records the architecture of a pushed image, which its reference does not show. */
export async function recordArchitecture(home: OrreryHome, reference: string, architecture: Architecture) {
  const file = recordOf(home, reference);
  if (file === undefined) return;
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, architecture);
}

/** Returns the only architecture that an image runs on, if the image is known or was pushed from this machine. */
export async function onlyArchitectureOf(home: OrreryHome, reference: string): Promise<string | undefined> {
  if (isAmd64Only(reference)) return "amd64";
  const file = recordOf(home, reference);
  return file === undefined ? undefined : await ifMissing(readFile(file, "utf8"), undefined);
}

function recordOf(home: OrreryHome, reference: string): string | undefined {
  const digest = /@sha256:([0-9a-f]{64})$/.exec(reference)?.[1];
  return digest === undefined ? undefined : join(home.images, "pushed", digest);
}
