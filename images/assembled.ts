import { chmod, cp, lstat, mkdir, readdir, realpath, stat, symlink } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { fileInputError, messageOf } from "../schema/errors.ts";
import { type Assembly, goProgramName, isGoFolder } from "../schema/images/assembled-image.ts";
import { run } from "../toolchain/exec.ts";
import { ifMissing } from "../toolchain/files.ts";
import { unpackPackages } from "../toolchain/install/packages.ts";
import type { ImageBuildContext } from "./archive.ts";
import { condaPrefix } from "./conda.ts";
import { hashFiles } from "./folder.ts";
import { npmBuildScript, withNode } from "./npm-programs.ts";

/** The script that builds a Go program, relative to the project. */
export const goInstallScript = "images/go-install.sh";

/** The folder of a build context that has the folder of a local Go program. */
export const goSourceFolder = "go-source";

/** The folder of a build context that has the files of `image.files`. */
export const userFilesFolder = "local";

/** Scripts refer to these programs by absolute path in the `#!` line, so having them on the PATH is not enough. */
const interpreters = ["bin/sh", "usr/bin/env"];

/** The Docker stage that compiles the native add-ons of npm packages. */
const npmStage = `FROM \${NODE} AS npm
RUN apt-get update && apt-get install --yes --no-install-recommends g++ make python3
COPY ${npmBuildScript} /
COPY npm /npm
RUN sh /npm-build.sh /npm`;

/** Returns the distribution packages of an image, including the libraries that its other programs link against. */
function packagesOf({ packages, conda, cgo, npm }: Assembly): readonly string[] | undefined {
  const libraries = [
    ...(conda === undefined ? [] : ["libc6"]),
    ...(cgo ? ["libc6", "libstdc++6"] : []),
    ...(npm === undefined ? [] : ["libc6", "libstdc++6", "libatomic1"]),
  ];
  return libraries.length === 0 ? packages : [...new Set([...libraries, ...(packages ?? [])])];
}

/** Returns the recipe of an image that an experiment describes with `go`, `npm`, `packages`, `conda` and `files`. */
export function assembledRecipe(assembly: Assembly) {
  const { cgo, npm, conda, files = {} } = assembly;
  const [go, ...modules] = [assembly.go ?? []].flat();
  const packages = packagesOf(assembly);
  const root = "root-of-image";
  const local = Object.entries(files).map(([path, from], index) => ({ path, from, to: `${userFilesFolder}/${index}` }));
  const source = go !== undefined && isGoFolder(go) ? `/${goSourceFolder}/${basename(go)}` : undefined;
  const goArguments = [
    source === undefined ? go : `'${source}'`,
    `/${root}/usr/local/bin`,
    ...(cgo ? ["cgo"] : []),
    ...modules,
  ];
  const copySource = source === undefined ? "" : `COPY ${goSourceFolder} /${goSourceFolder}\n`;
  const compile = `${copySource}COPY ${goInstallScript} /\nRUN sh /go-install.sh ${goArguments.join(" ")}`;
  return {
    description: "programs and files that an experiment names",
    buildFile: "assembled.Containerfile",
    entrypoint: go === undefined ? [] : [`/usr/local/bin/${goProgramName(go)}`],
    values: {
      BUILDER: `\${${go === undefined ? "NODE" : "GO"}}`,
      INTERPRETERS: interpreters.join(" "),
      COMPILE: [...(go === undefined ? [] : [compile]), ...(npm === undefined ? [] : [npmStage])].join("\n\n"),
      // The members' user owns the files, so that it can read files with owner-only permissions.
      FILES: [
        ...(conda === undefined ? [] : [`COPY conda ${condaPrefix}`]),
        ...(npm === undefined ? [] : ["COPY --from=npm /npm/ /"]),
        ...local.map(({ path, to }) => `COPY --chown=65532:65532 ${to} ${path}`),
      ].join("\n"),
    },
    parts: [
      ...local.map(({ from, to }) => ({ kind: "local", from, to }) as const),
      ...(packages === undefined ? [] : [{ kind: "distribution", packages, complete: true, to: root } as const]),
      ...(conda === undefined ? [] : [{ kind: "conda", packages: conda, to: "conda" } as const]),
      ...(npm === undefined ? [] : [{ kind: "npm-programs", packages: withNode(npm), to: "npm" } as const]),
      { kind: "busybox", to: root } as const,
      ...(go === undefined
        ? []
        : [
            {
              kind: "go",
              program: go,
              ...(cgo && { cgo }),
              ...(modules.length > 0 && { modules }),
              to: `${root}/usr/local/bin`,
            } as const,
          ]),
    ],
  };
}

/** Adds busybox and its commands to an image's root folder, and links any missing script interpreters to it. */
export async function placeBusybox(root: string, { home, signal }: ImageBuildContext): Promise<void> {
  const busybox = join(await unpackPackages(home, ["busybox-static"], { signal }), "bin/busybox");
  await cp(busybox, join(root, "busybox/busybox"));
  for (const command of (await run(busybox, ["--list"], { signal })).trim().split("\n")) {
    if (command !== "busybox") await symlink("busybox", join(root, "busybox", command));
  }
  for (const path of interpreters.map((one) => join(root, one))) {
    await mkdir(dirname(path), { recursive: true });
    if ((await ifMissing(lstat(path), undefined)) === undefined) await symlink("/busybox/busybox", path);
  }
  // The pods of a chart may have no volume there.
  await mkdir(join(root, "tmp"), { recursive: true });
  await chmod(join(root, "tmp"), 0o1777);
}

/**
 * Returns a SHA-256 hash of the modes and contents of a user's file or folder.
 *
 * @throws InputError if the path cannot be read
 */
export async function hashUserFiles(source: string, field = "image.files"): Promise<string> {
  try {
    const path = await realpath(source);
    const info = await stat(path);
    if (info.isDirectory()) return await hashFiles(path, await readdir(path, { recursive: true }));
    if (!info.isFile()) throw new Error("it is neither a regular file nor a folder");
    return await hashFiles(dirname(path), [basename(path)]);
  } catch (error) {
    const fix = "Paths are relative to the experiment's folder. If a build produces the file, run that build first.";
    throw fileInputError(field, `${source} cannot be added to the image: ${messageOf(error)}.`, fix);
  }
}
