import { join } from "node:path";
import type { OrreryHome } from "./home.ts";
import type { Progress } from "./progress.ts";
import type { VersionRange } from "./version-range.ts";

/** A platform in Node's words. */
export type Platform = "linux-x64" | "linux-arm64" | "darwin-x64" | "darwin-arm64" | "win32-x64";

/** The question for a tool's version, and the versions of a copy on PATH that are accepted. */
export interface VersionProbe extends VersionRange {
  /** Program and arguments. */
  readonly command: readonly [program: string, ...args: string[]];
  /** The first group is the version. */
  readonly pattern: RegExp;
}

/** One file with programs of a tool. `{os}`, `{amd64}` and `{x64}` stand for the names of a platform's parts. */
export interface ReleaseFile {
  readonly url: string;
  /** For an archive: path in it of each program; else the name of the program that the file is. */
  readonly programs: string | Readonly<Record<string, string>>;
  /** Pinned digests; a platform without one is checked against the list upstream publishes beside the release. */
  readonly sha256?: Partial<Record<Platform, string>>;
  /**
   * The file with checksums beside the release: one bare digest, lines of `digest  name`, or GitHub's description of
   * the release, which holds a digest per file.
   */
  readonly checksums: string;
  /** A second source of the digest, used if `checksums` is unavailable or does not list the file. */
  readonly fallbackChecksums?: string;
}

/** Puts the names of a platform's parts into a text of a {@link ReleaseFile}. */
export function forPlatform(text: string, platform: Platform): string {
  const [system = "", processor = ""] = platform.split("-");
  const amd64 = processor === "x64" ? "amd64" : processor;
  return text.replaceAll("{os}", system).replaceAll("{amd64}", amd64).replaceAll("{x64}", processor);
}

/** Packages of conda-forge for Linux on x64; it has hardly any of these programs for other systems. */
export interface CondaPackages {
  readonly version: string;
  /** SHA-256 by name, version and build, as in the name of the package's file. */
  readonly packages: Readonly<Record<string, string>>;
}

/** One `go build`. */
export interface GoBuild {
  /** Folder of the module, seen from the project. */
  readonly module: string;
  readonly package: string;
  /** Name of the program it makes. */
  readonly output: string;
  /** Further names of the same program. */
  readonly links?: readonly string[];
  /** Flags for the linker, besides those that leave out what only debuggers read. */
  readonly ldflags?: readonly string[];
  /** Some of its code is C: a C compiler is needed too, and the program is linked statically. */
  readonly cgo?: true;
  /** Build tags. */
  readonly tags?: readonly string[];
  /**
   * Patterns of the packages that are compiled with inlining; all when absent. The others are compiled in three quarters
   * of the time. Builds of one module agree on it, or they would compile the packages they share twice.
   */
  readonly inlined?: readonly string[];
  /** Modules without their test helpers, and with the packages that are below `toolchain/stand-ins` in place of their own. */
  readonly standIns?: readonly string[];
  /** Folders with sources of our own that go into it, seen from the project; default that of the package, if it is ours. */
  readonly sources?: readonly string[];
  /** CPU seconds it took once, after the tools above it in the table, on a core of 2026; it determines the disk space to require. */
  readonly cpuSeconds?: number;
  /** The same with nothing compiled before, where that differs: official releases leave none of the libraries behind. */
  readonly cpuSecondsAlone?: number;
}

/** The linker's flags of a build: nobody debugs these programs. */
export const linkerFlags = ({ ldflags = [] }: GoBuild): string[] => ["-s", "-w", ...ldflags];

/** Folders with sources of our own that go into a build, seen from the project. */
export const ownSources = ({ module, package: path, sources }: GoBuild): readonly string[] =>
  sources ?? (path.startsWith(".") ? [join(module, path)] : []);

/** The distribution's package that holds a tool. */
export interface PackageNames {
  readonly debian: string;
  /** Named in errors on machines without apt. */
  readonly fedora: string;
}

/** One tool: a set of programs that come from one place together. */
export interface ToolSpec {
  readonly version: string;
  readonly programs: readonly string[];
  /** It runs on macOS too; the others belong to the local cluster, or into images. */
  readonly anySystem?: boolean;
  /** Absent for programs of our own, which are never looked for on PATH. */
  readonly probe?: VersionProbe;
  /** The probe serves to check what was unpacked; a copy on PATH is not wanted. */
  readonly neverFromPath?: boolean;
  /** Further folders to look in, after PATH; `~` is the user's home. */
  readonly folders?: readonly string[];
  /** Upstream's own. */
  readonly release?: readonly ReleaseFile[];
  /** The same programs as conda-forge builds them, for where upstream's cannot be downloaded. */
  readonly condaForge?: CondaPackages;
  readonly build?: readonly GoBuild[];
  readonly packages?: PackageNames;
  /** The folder inside the packages that holds nothing but its programs, when it is none of the usual ones. */
  readonly programFolder?: string;
}

/** Everything around a tool that is being made: folders, platform, environment, and who is told. */
export interface ToolContext {
  readonly home: OrreryHome;
  readonly progress: Progress;
  readonly signal?: AbortSignal | undefined;
  /** The user's environment: PATH, Go's and proxy settings. */
  readonly environment: NodeJS.ProcessEnv;
  readonly platform: Platform;
  /** The folder that Go modules are below. */
  readonly sources: string;
}

/** A table of tools; the real one is in versions.ts, tests bring their own. */
export type ToolTable = Readonly<Record<string, ToolSpec>>;

/** This machine's platform. */
export function currentPlatform(): Platform {
  return `${process.platform}-${process.arch}` as Platform;
}
