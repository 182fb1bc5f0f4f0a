/**
 * Packs programs that were built on this machine in the layout of their official releases. The URLs and paths are written
 * out here, so that they check those in toolchain/versions.ts.
 */
import { cp, mkdir, mkdtemp, readFile, realpath, rm, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { installNpmProject } from "../../../images/npm-project.ts";
import { images } from "../../../images/table.ts";
import { hostArchitecture } from "../../../toolchain/architecture.ts";
import { run } from "../../../toolchain/exec.ts";
import type { OrreryHome } from "../../../toolchain/home.ts";
import type { Progress } from "../../../toolchain/progress.ts";
import { resolveTools } from "../../../toolchain/toolchain.ts";
import { tools } from "../../../toolchain/versions.ts";
import { sha256Of } from "./layers.ts";

interface Download {
  readonly url: string;
  /** The file itself, or the files of a gzipped archive by their paths in it. */
  readonly content: string | Readonly<Record<string, string>>;
  /** The name of the list of checksums next to the file. */
  readonly checksums?: string;
}

const gitHubRelease = (repository: string, version: string): string =>
  `https://github.com/${repository}/releases/download/v${version}`;

/** Writes everything that a user of kind downloads from outside the package registries, and returns the files by URL. */
export async function writeDownloads(
  home: OrreryHome,
  folder: string,
  progress: Progress,
): Promise<Map<string, string>> {
  await mkdir(folder, { recursive: true });
  const files = new Map<string, string>();
  for (const { url, content, checksums } of [...(await toolDownloads(home, progress)), await sqliteDownload(home)]) {
    const file = typeof content === "string" ? content : await pack(join(folder, basename(url)), content);
    files.set(url, file);
    if (checksums === undefined) continue;
    await writeFile(join(folder, checksums), `${await sha256Of(file)}  ${basename(url)}\n`);
    files.set(new URL(checksums, url).href, join(folder, checksums));
  }
  return files;
}

async function toolDownloads(home: OrreryHome, progress: Progress): Promise<Download[]> {
  const programs = await resolveTools(home, ["kind", "pulumi", "kubernetes-plugin"], { progress });
  const pulumi = tools.pulumi.version;
  const plugin = tools["kubernetes-plugin"].version;
  const platform = `linux-${hostArchitecture()}`;
  return [
    {
      url: `https://kind.sigs.k8s.io/dl/v${tools.kind.version}/kind-${platform}`,
      content: programs.path("kind"),
      checksums: `kind-${platform}.sha256sum`,
    },
    {
      url: `${gitHubRelease("pulumi/pulumi", pulumi)}/pulumi-v${pulumi}-linux-${process.arch}.tar.gz`,
      content: {
        "pulumi/pulumi": programs.path("pulumi"),
        "pulumi/pulumi-language-nodejs": programs.path("pulumi-language-nodejs"),
        // The suite extracts this member of the archive, but runs no YAML program.
        "pulumi/pulumi-language-yaml": programs.path("pulumi-language-nodejs"),
      },
      checksums: `pulumi-${pulumi}-checksums.txt`,
    },
    {
      url: `${gitHubRelease("pulumi/pulumi-kubernetes", plugin)}/pulumi-resource-kubernetes-v${plugin}-${platform}.tar.gz`,
      content: { "pulumi-resource-kubernetes": programs.path("pulumi-resource-kubernetes") },
      checksums: `pulumi-kubernetes_${plugin}_checksums.txt`,
    },
  ];
}

/** The add-on that the install script of sqlite3 downloads while Docker builds the image `ceramic`. */
async function sqliteDownload(home: OrreryHome): Promise<Download> {
  const [, project] = images.ceramic.parts;
  const folder = join(await installNpmProject(project, { home, signal: undefined }), "node_modules/sqlite3");
  const { version } = JSON.parse(await readFile(join(folder, "package.json"), "utf8"));
  const addOn = "build/Release/node_sqlite3.node";
  return {
    url: `${gitHubRelease("TryGhost/node-sqlite3", version)}/sqlite3-v${version}-napi-v6-linux-${process.arch}.tar.gz`,
    content: { [addOn]: join(folder, addOn) },
  };
}

async function pack(archive: string, content: Readonly<Record<string, string>>): Promise<string> {
  const root = await mkdtemp(archive);
  for (const [path, from] of Object.entries(content)) await cp(await realpath(from), join(root, path));
  const options = ["--use-compress-program", "gzip --fast", "--file", archive, "--directory", root];
  await run("tar", ["--create", ...options, ...Object.keys(content)]);
  await rm(root, { recursive: true });
  return archive;
}
