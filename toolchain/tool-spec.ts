import { join } from "node:path";
import type { OrreryHome } from "./home.ts";
import type { Progress } from "./progress.ts";
import type { VersionRange } from "./version-range.ts";

/** A platform, as Node.js names it. */
export type Platform = "linux-x64" | "linux-arm64" | "darwin-x64" | "darwin-arm64" | "win32-x64";

/** The command that prints a tool's version, and the version range that is accepted for a copy on PATH. */
export interface VersionProbe extends VersionRange {
  /** The program and its arguments. */
  readonly command: readonly [program: string, ...args: string[]];
  /** The pattern whose first capture group is the version. */
  readonly pattern: RegExp;
}

/**
 * A release file that contains programs of a tool. `{os}`, `{amd64}` and `{x64}` are placeholders for the operating
 * system and architecture.
 */
export interface ReleaseFile {
  readonly url: string;
  /**
   * For an archive, the path of each program inside it, which may include programs that the tool does not require. For
   * a single executable, the program name.
   */
  readonly programs: string | Readonly<Record<string, string>>;
  /** The pinned digests. On a platform without one, the file is verified against upstream's published checksums. */
  readonly sha256?: Partial<Record<Platform, string>>;
  /**
   * The URL of the release's checksums. The content is a single digest, lines of `digest name`, or a GitHub API release
   * object with a digest per file.
   */
  readonly checksums: string;
  /** A second source of the digest, used if `checksums` is unavailable or does not list the file. */
  readonly fallbackChecksums?: string;
}

/** Substitutes the platform placeholders in a {@link ReleaseFile} URL or path. */
export function forPlatform(text: string, platform: Platform): string {
  const [system = "", processor = ""] = platform.split("-");
  const amd64 = processor === "x64" ? "amd64" : processor;
  return text.replaceAll("{os}", system).replaceAll("{amd64}", amd64).replaceAll("{x64}", processor);
}

/** The conda-forge packages of a tool, for Linux on x64. conda-forge has few of these programs for other platforms. */
export interface CondaPackages {
  readonly version: string;
  /** The SHA-256 of each package, keyed by `<name>-<version>-<build>` as in the package's file name. */
  readonly packages: Readonly<Record<string, string>>;
  /** The file names of the programs that have another name in the packages. */
  readonly names?: Readonly<Record<string, string>>;
}

/** The settings of one `go build` command. */
export interface GoBuild {
  /** The module's folder, relative to the project root. */
  readonly module: string;
  readonly package: string;
  /** The name of the built executable. */
  readonly output: string;
  /** Additional names for the executable, which are created as symlinks. */
  readonly links?: readonly string[];
  /** Linker flags in addition to those that strip debug information. */
  readonly ldflags?: readonly string[];
  /** If true, the program contains C code, so it needs a C compiler and is linked statically. */
  readonly cgo?: true;
  /** The Go build tags. */
  readonly tags?: readonly string[];
  /**
   * The patterns of the packages to compile with inlining. The default is all packages. Disabling inlining cuts compile
   * time by a quarter. Builds of one module must use the same value, or their shared packages are compiled twice.
   */
  readonly inlined?: readonly string[];
  /**
   * The modules to patch. Their test helpers are removed, and their packages are replaced with the substitutes in
   * `toolchain/stand-ins`.
   */
  readonly standIns?: readonly string[];
  /** Replacements of text in the copies of those modules. Each file is named by its import path. */
  readonly edits?: readonly { readonly file: string; readonly from: string; readonly to: string }[];
  /**
   * The folders of Orrery's sources for this build, relative to the project root. The default is the package's folder
   * if the package is part of Orrery.
   */
  readonly sources?: readonly string[];
  /**
   * The CPU seconds that the build took on 2026 hardware, after the preceding tools in the table were built. It
   * determines the required disk space.
   */
  readonly cpuSeconds?: number;
  /**
   * The CPU seconds with an empty build cache, if different. The cache is empty if the preceding tools came from
   * official releases.
   */
  readonly cpuSecondsAlone?: number;
}

/** Returns the linker flags of a build, which always strip debug information. */
export const linkerFlags = ({ ldflags = [] }: GoBuild): string[] => ["-s", "-w", ...ldflags];

/** Returns the folders of Orrery's sources for a build, relative to the project root. */
export const projectSourceFolders = ({ module, package: path, sources }: GoBuild): readonly string[] =>
  sources ?? (path.startsWith(".") ? [join(module, path)] : []);

/** The name of a tool's package in each distribution. */
export interface PackageNames {
  readonly debian: string;
  /** The Fedora package name, which is used only in error messages on machines without apt. */
  readonly fedora: string;
}

/** A tool, which is a set of programs that are installed together from one source. */
export interface ToolSpec {
  readonly version: string;
  readonly programs: readonly string[];
  /**
   * True if the tool also runs on macOS. Other tools are Linux-only, and are used in the local cluster or in images.
   */
  readonly anySystem?: boolean;
  /** The version probe. It is absent for Orrery's programs, which are never looked up on PATH. */
  readonly probe?: VersionProbe;
  /** If true, a copy on PATH is never used, and the probe only verifies the installed tool. */
  readonly neverFromPath?: boolean;
  /** Additional folders to search after PATH. `~` is the user's home folder. */
  readonly folders?: readonly string[];
  /** The files of the official upstream release. */
  readonly release?: readonly ReleaseFile[];
  /** The conda-forge packages to use if the upstream release cannot be downloaded. */
  readonly condaForge?: CondaPackages;
  readonly build?: readonly GoBuild[];
  readonly packages?: PackageNames;
  /**
   * The folder inside the packages that contains only this tool's programs, if they are not in a standard bin folder.
   */
  readonly programFolder?: string;
}

/** The context for installing a tool: folders, platform, environment and progress reporter. */
export interface ToolContext {
  readonly home: OrreryHome;
  readonly progress: Progress;
  readonly signal?: AbortSignal | undefined;
  /** The user's environment, including PATH and the Go and proxy settings. */
  readonly environment: NodeJS.ProcessEnv;
  readonly platform: Platform;
  /** The root folder of the Go modules. */
  readonly sources: string;
}

/** A table of tools by name. The production table is in versions.ts, and tests supply their own. */
export type ToolTable = Readonly<Record<string, ToolSpec>>;

/** Returns this machine's platform. */
export function currentPlatform(): Platform {
  return `${process.platform}-${process.arch}` as Platform;
}
