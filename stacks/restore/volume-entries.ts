/** Checks that the entries of an archive or a folder stay inside their volume, and adds up their sizes. */

/** The fields of a tar header that decide where an entry is written. */
export interface VolumeEntry {
  readonly path: string;
  /** The name of the type in the tar library, such as `File`. */
  readonly type: string;
  readonly size: number;
  readonly mode?: number | undefined;
  readonly linkpath?: string | undefined;
}

export interface VolumeBounds {
  /** The folder of the archive that stands for the root of the volume. By default, it is the archive's root. */
  readonly folder?: string;
  /** Absolute links may point below these paths. */
  readonly mountPaths: readonly string[];
}

const diskBlockBytes = 4_096;
const supportedTypes = new Set(["File", "OldFile", "Directory", "SymbolicLink", "Link", "FIFO"]);

const segmentsOf = (path: string): string[] => path.split("/").filter((name) => name !== "" && name !== ".");

export class VolumeEntries {
  files = 0;
  /** The space that the entries need on a common file system. */
  diskBytes = 0;
  /** Describes the first entry that cannot be restored. */
  problem: string | undefined;
  readonly #bounds: VolumeBounds;
  readonly #links = new Set<string>();
  readonly #readOnlyFolders = new Set<string>();

  constructor(bounds: VolumeBounds) {
    this.#bounds = bounds;
  }

  add(entry: VolumeEntry): void {
    const isFolder = entry.type === "Directory";
    this.files += isFolder ? 0 : 1;
    this.diskBytes += diskBlockBytes * (isFolder ? 1 : Math.ceil(entry.size / diskBlockBytes));
    this.problem ??= this.#check(entry);
  }

  #check({ path, type, mode = 0o700, linkpath = "" }: VolumeEntry): string | undefined {
    const segments = this.#locate(path);
    if (segments === undefined) return `the path ${path} leaves the volume`;
    if (type === "SparseFile")
      return `${path} is stored as a sparse file; name the unpacked folder, or pack it without --sparse (on macOS, with --no-read-sparse)`;
    if (!supportedTypes.has(type)) return `${path} has the type ${type}, which cannot be restored`;
    if (segments.length === 0) return type === "Directory" ? undefined : `${path} would replace the volume`;
    if (this.#crossesLink(segments)) return `the path ${path} leads through a link`;
    if (this.#readOnlyFolders.size > 0 && this.#readOnlyFolders.has(segments.slice(0, -1).join("/")))
      return `${path} is in a folder that its owner may not write to`;
    if (type === "Directory" && (mode & 0o300) !== 0o300) this.#readOnlyFolders.add(segments.join("/"));
    if (type === "SymbolicLink") this.#links.add(segments.join("/"));
    const leaves =
      (type === "SymbolicLink" && !this.#isInnerTarget(linkpath, segments.length - 1)) ||
      (type === "Link" && !this.#isInnerFile(linkpath));
    return leaves ? `the link ${path} to ${linkpath} leaves the volume` : undefined;
  }

  /** Returns the segments of a path below the root of the volume, or undefined if it is elsewhere. */
  #locate(path: string): string[] | undefined {
    const { folder } = this.#bounds;
    if (folder === undefined ? path.startsWith("/") : !`${path}/`.startsWith(`${folder}/`)) return undefined;
    const segments = segmentsOf(path.slice(folder?.length));
    return segments.includes("..") ? undefined : segments;
  }

  #crossesLink(segments: readonly string[]): boolean {
    return this.#links.size > 0 && segments.some((_, index) => this.#links.has(segments.slice(0, index + 1).join("/")));
  }

  /** A hard link to a symbolic link would give its relative target another meaning. */
  #isInnerFile(path: string): boolean {
    const segments = this.#locate(path);
    return segments !== undefined && !this.#crossesLink(segments);
  }

  /** Only leading `..` segments are accepted, because any later one could follow another link. */
  #isInnerTarget(target: string, depth: number): boolean {
    const segments = segmentsOf(target);
    const ascents = segments.lastIndexOf("..") + 1;
    if (target.startsWith("/"))
      return ascents === 0 && this.#bounds.mountPaths.some((path) => `${target}/`.startsWith(`${path}/`));
    return ascents <= depth && segments.slice(0, ascents).every((name) => name === "..");
  }
}
