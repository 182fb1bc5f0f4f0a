import type { Architecture } from "../toolchain/architecture.ts";
import type { OrreryHome } from "../toolchain/home.ts";

/** An image saved to a file, ready to be loaded into a cluster. */
export interface ImageArchive {
  /** The image's full reference inside the cluster, e.g. `orrery.dev/kv:0123456789ab`. */
  readonly reference: string;
  /** The path of an OCI or Docker archive that contains only this image. */
  readonly archive: string;
  /**
   * The image's reference inside the archive, if it differs from `reference`. Archives cannot store digest references.
   */
  readonly archived?: string;
}

/** The folders, settings and callbacks for building the parts of an image. */
export interface ImageBuildContext {
  readonly home: OrreryHome;
  /** The target architecture, if one was requested. Only Docker can build for an architecture other than the host's. */
  readonly architecture?: Architecture | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Called when a compiler starts compiling a package. */
  readonly onCompile?: (name: string) => void;
}
