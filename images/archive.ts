import type { Architecture } from "../toolchain/architecture.ts";
import type { OrreryHome } from "../toolchain/home.ts";

/** An image in a file, ready to be put into a cluster. */
export interface ImageArchive {
  /** Full reference it has inside the cluster, e.g. `orrery.dev/kv:0123456789ab`. */
  readonly reference: string;
  /** Path of an OCI or docker archive with this one image. */
  readonly archive: string;
  /** Reference that the image has in the archive, where that is another one: archives hold no digests. */
  readonly archived?: string;
}

/** Folders and hooks for making the parts of an image. */
export interface ImageWork {
  readonly home: OrreryHome;
  /** The architecture to build for, if it was requested. Only Docker builds for another one than this machine's. */
  readonly architecture?: Architecture | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Is told of each package that a compiler begins with. */
  readonly onCompile?: (name: string) => void;
}
