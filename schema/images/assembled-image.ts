import { createHash } from "node:crypto";
import { basename, resolve } from "node:path";
import { z } from "zod";
import { imageNameSlug, nameOfSources } from "./folder-image.ts";
import { type PackagesImage, packagesImage } from "./packages-image.ts";

const packageName = z.string().regex(/^[a-z0-9]+([.-][a-z0-9]+)*$/, {
  error: "a package name consists of lower-case letters, digits, dots and dashes",
});
const publishedGoProgram =
  /^[a-z0-9][a-z0-9.-]*(\/[\w~-]+(\.[\w~-]+)*)*@(v\d+\.\d+\.\d+(-[\w.-]+)?(\+incompatible)?|[0-9a-f]{12,40})$/;
const goFolder = /^(\.{0,2}\/|\.{1,2}$)/;
const goProgramRule =
  "a Go program is a package path with an exact version or commit, such as example.com/cmd/node@v1.2.3";
const goProgram = z
  .string()
  .max(300)
  .regex(publishedGoProgram, { error: goProgramRule })
  .meta({ examples: ["example.com/cmd/node@v1.2.3"] });
const goProgramOrFolder = z
  .string()
  .max(4096)
  .regex(new RegExp(`${publishedGoProgram.source}|${goFolder.source}`), {
    error: `${goProgramRule}, or a folder, such as ./node`,
  })
  .meta({ examples: ["example.com/cmd/node@v1.2.3", "./connector"] });

/** Returns true if `go` names a local folder instead of a published program. */
export const isGoFolder = (program: string): boolean => goFolder.test(program);

const condaPackage = z
  .string()
  .regex(/^[a-z0-9_][a-z0-9_.-]*=\d[\w.]*$/, {
    error: "a conda package is a name and a version, such as etcd=3.4.16",
  })
  .meta({ examples: ["etcd=3.4.16"] });
const npmPackage = z
  .string()
  .max(300)
  .regex(/^(@[a-z0-9][\w.-]*\/)?[a-z0-9][\w.-]*@\d+\.\d+\.\d+(-[\w.-]+)?$/, {
    error: "an npm package is a name and an exact version, such as ganache@7.9.2",
  })
  .meta({ examples: ["ganache@7.9.2"] });
const imagePath = z.string().regex(/^(\/(?!\.\.?(\/|$))[\w.+@-]+)+$/, {
  error: "a path in an image is absolute, and its names consist of letters, digits and . _ + @ -",
});

/** An image that Orrery assembles from a Go program, packages and local files. */
export const assemblySchema = z
  .strictObject({
    pull: z
      .string()
      .min(1)
      .optional()
      .meta({
        description: "Published image to use. The other fields describe its substitute for when no registry answers.",
        examples: ["cometbft/cometbft:v0.38.21"],
      }),
    go: z
      .union([goProgramOrFolder, z.array(goProgram).min(1).max(20)])
      .optional()
      .meta({
        description:
          "Go program to build, as `go install` does, into /usr/local/bin. In a list, the program comes first, and the other entries are modules that replace the versions that it requires. A local folder with a `go.mod`, such as ./connector, gives a program with the folder's name.",
        examples: ["github.com/cometbft/cometbft/cmd/cometbft@v0.38.21"],
      }),
    cgo: z.boolean().optional().meta({
      description: "Set to true to build the Go program with cgo, if it contains C or C++ code.",
    }),
    npm: z
      .array(npmPackage)
      .min(1)
      .max(20)
      .optional()
      .meta({
        description:
          "Packages from npm, with Node.js and their programs on the PATH. `node@<version>` selects Node.js.",
        examples: [["ganache@7.9.2"]],
      }),
    packages: z
      .array(packageName)
      .min(1)
      .max(20)
      .optional()
      .meta({ description: "Debian or Ubuntu packages, with their dependencies.", examples: [["etcd-server"]] }),
    conda: z
      .array(condaPackage)
      .min(1)
      .max(20)
      .optional()
      .meta({
        description: "Packages from conda-forge, installed into /usr/local. Requires micromamba on this machine.",
        examples: [["etcd=3.4.16"]],
      }),
    files: z
      .record(imagePath, z.string().min(1))
      .optional()
      .meta({
        description: "Local files or folders by their path in the image; sources are relative to the experiment.",
        examples: [{ "/usr/local/bin/node": "./build/node" }],
      }),
  })
  .refine(
    ({ go, npm, packages, conda, files = {} }) =>
      (go ?? npm ?? packages ?? conda ?? Object.keys(files)[0]) !== undefined,
    {
      error: "an image that is not a plain reference needs go, npm, packages, conda or files",
      params: { value: { go: "example.com/cmd/node@v1.2.3" } },
      abort: true,
    },
  )
  .refine(({ go, cgo }) => cgo !== true || go !== undefined, {
    error: "cgo applies only to a Go program, and this image has no go",
    path: ["cgo"],
    params: { value: false },
  });

export type Assembly = z.output<typeof assemblySchema>;

/** Name of an assembled image: `custom__cometbft-1f3a09bc`. */
export type AssembledImage = `custom__${string}`;

/** Assemblies by the names of their images, for the experiments that this process has read. */
const assemblies = new Map<string, Assembly>();

/** Registers an assembly and returns the name of its image. The name is the same in every checkout of a repository. */
export function assembledImage(assembly: Assembly): AssembledImage | PackagesImage {
  const { pull, cgo, npm, packages, conda, files = {} } = assembly;
  const folder = typeof assembly.go === "string" && isGoFolder(assembly.go) ? resolve(assembly.go) : undefined;
  const go = folder ?? assembly.go;
  const sources = Object.keys(files)
    .sort()
    .map((path) => [path, resolve(files[path] ?? "")] as const);
  if (packages !== undefined && (pull ?? go ?? npm ?? conda ?? sources[0]) === undefined)
    return packagesImage(packages);
  const npmName = npm?.map((one) => splitNpmPackage(one).name).find((one) => one !== "node") ?? npm?.[0];
  const otherName = sources[0]?.[0] ?? npmName ?? conda?.[0]?.split("=")[0] ?? packages?.[0] ?? "";
  const [program] = [go ?? []].flat();
  const word = imageNameSlug(program === undefined ? otherName : goProgramName(program));
  const name = nameOfSources((pathOf) => {
    const identity: unknown[] = [
      pull,
      folder === undefined ? go : pathOf(folder),
      packages?.toSorted(),
      sources.map(([path, from]) => [path, pathOf(from)]),
    ];
    if (conda !== undefined) identity.push(conda.toSorted());
    if (npm !== undefined) identity.push({ npm });
    if (cgo) identity.push({ cgo });
    return `custom__${word}-${createHash("sha256").update(JSON.stringify(identity)).digest("hex").slice(0, 8)}` as const;
  });
  assemblies.set(name, { ...assembly, ...(folder !== undefined && { go }), files: Object.fromEntries(sources) });
  return name;
}

export const isAssembledImage = (name: string): name is AssembledImage => name.startsWith("custom__");

/** Returns the assembly of an image, or undefined if this process has not read an experiment that describes it. */
export const assemblyOf = (name: string): Assembly | undefined => assemblies.get(name);

/** Splits `<name>@<version>`, where the name may start with a scope such as `@example/`. */
export function splitNpmPackage(written: string): { name: string; version: string } {
  const at = written.lastIndexOf("@");
  return { name: written.slice(0, at), version: written.slice(at + 1) };
}

/** Returns the name that `go install` gives a program: the last element of its path that is not a major version. */
export const goProgramName = (program: string): string =>
  basename(isGoFolder(program) ? program : program.replace(/(\/v([2-9]|[1-9]\d+))?@.*/, ""));
