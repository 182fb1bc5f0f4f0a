import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { Enums, Models, Serialize, Spec } from "@cyclonedx/cyclonedx-library";
import { PackageURL } from "packageurl-js";
import { z } from "zod";
import { EnvironmentError } from "../schema/errors.ts";
import { isGoFolder, splitNpmPackage } from "../schema/images/assembled-image.ts";
import { type ExecOptions, missingProgramHandler, run } from "../toolchain/exec.ts";
import { distribution, unpackedPackages, unpackPackages } from "../toolchain/install/packages.ts";
import { rustUser } from "../toolchain/rust-user.ts";
import { sourceRoot } from "../toolchain/source-root.ts";
import { locateTool } from "../toolchain/toolchain.ts";
import { type ToolName, tools } from "../toolchain/versions.ts";
import type { ImageBuildContext } from "./archive.ts";
import type { BuiltImage } from "./archives.ts";
import { resolveModule } from "./connector-module.ts";
import { packagesImportedBy } from "./npm-packages.ts";
import { nodePackage } from "./npm-project.ts";
import { type ImageName, type ImagePart, recipeOf } from "./table.ts";

/** A versioned component of an image, such as a package or a binary. */
interface SbomComponent {
  /** The package URL type (https://github.com/package-url/purl-spec). */
  readonly type: "deb" | "npm" | "cargo" | "golang" | "conda" | "generic";
  readonly namespace?: string | undefined;
  readonly name: string;
  readonly version: string;
  /** The SPDX license expression, if the component declares one. */
  readonly license?: string | undefined;
}

/**
 * Returns the software bill of materials of a built image as a CycloneDX 1.6 document. It lists distribution packages,
 * npm packages, crates, linked Go modules and the Node.js binary. The same image always gives the same document.
 *
 * @throws EnvironmentError if `go` or `cargo` is needed to list dependencies and is not installed
 */
export async function generateSbom(image: BuiltImage, context: ImageBuildContext): Promise<string> {
  const ingredients = new Map<string, SbomComponent>();
  for (const one of await imageComponents(image.name, context)) ingredients.set(purlOf(one), one);
  const bill = new Models.Bom();
  const tag = image.reference.slice(image.reference.lastIndexOf(":") + 1);
  bill.metadata.component = new Models.Component(Enums.ComponentType.Container, image.name, {
    version: tag,
    bomRef: image.reference,
    description: recipeOf(image.name).description,
  });
  for (const [purl, { name, namespace, version, license }] of ingredients) {
    const component = new Models.Component(Enums.ComponentType.Library, name, { version, purl, bomRef: purl });
    if (namespace !== undefined) component.group = namespace;
    if (license !== undefined) component.licenses.add(new Models.LicenseExpression(license));
    bill.components.add(component);
    bill.metadata.component.dependencies.add(component.bomRef);
  }
  const serializer = new Serialize.JsonSerializer(new Serialize.JSON.Normalize.Factory(Spec.Spec1dot6));
  return `${serializer.serialize(bill, { sortLists: true, space: 2 })}\n`;
}

function purlOf({ type, namespace, name, version }: SbomComponent): string {
  return new PackageURL(type, namespace, name, version, undefined, undefined).toString();
}

async function imageComponents(name: ImageName, context: ImageBuildContext): Promise<SbomComponent[]> {
  const spec = recipeOf(name);
  const lists = [];
  for (const part of spec.parts) lists.push(await partComponents(part, context));
  if (spec.base !== undefined) lists.push(await imageComponents(spec.base, context));
  return lists.flat();
}

async function partComponents(part: ImagePart, context: ImageBuildContext): Promise<SbomComponent[]> {
  switch (part.kind) {
    case "files":
    case "local":
      return [];
    case "connector":
      return (await resolveModule(part.module)).packages.map(({ name, version }) =>
        npmComponent(name, version, undefined),
      );
    case "go": {
      if (isGoFolder(part.program)) return [];
      const [name = "", version = ""] = part.program.split("@");
      return [{ type: "golang", name, version }];
    }
    case "conda":
      return part.packages.map((one) => {
        const [name = "", version = ""] = one.split("=");
        return { type: "conda", name, version };
      });
    case "npm-programs":
      return part.packages.map(splitNpmPackage).map(({ name, version }) => npmComponent(name, version, undefined));
    case "busybox":
      return await partComponents({ ...part, kind: "distribution", packages: ["busybox-static"] }, context);
    case "tool":
      return await programComponents(part.program, context);
    case "cargo":
      return await linkedCrates(join(sourceRoot, part.crate, "Cargo.toml"), context);
    case "npm":
      return await importedPackages(part.importedBy);
    case "npm-project":
      return await lockedPackages(join(sourceRoot, part.project, "package-lock.json"));
    case "node":
      return [{ type: "generic", name: "node", version: await installedVersion(nodePackage()) }];
    case "distribution": {
      const folder = await unpackPackages(context.home, part.packages, {
        signal: context.signal,
        complete: part.complete,
      });
      const [namespace = "debian"] = distribution().split(" ");
      return (await unpackedPackages(folder)).map((one) => ({ type: "deb", namespace, ...one }));
    }
  }
}

async function importedPackages(importedBy: readonly string[]): Promise<SbomComponent[]> {
  const packages = await packagesImportedBy(sourceRoot, importedBy);
  return await Promise.all(
    packages.map(async ({ name, version, folder }) => {
      const { license } = manifestSchema.parse(JSON.parse(await readFile(join(folder, "package.json"), "utf8")));
      return npmComponent(name, version, license);
    }),
  );
}

/** Returns the packages in a lock file, excluding development dependencies. */
async function lockedPackages(file: string): Promise<SbomComponent[]> {
  const { packages } = lockSchema.parse(JSON.parse(await readFile(file, "utf8")));
  return Object.entries(packages).flatMap(([path, { version, license, dev }]) => {
    const name = path.split("node_modules/").at(-1);
    return path === "" || name === undefined || version === undefined || dev === true
      ? []
      : [npmComponent(name, version, license)];
  });
}

function npmComponent(full: string, version: string, license: string | undefined): SbomComponent {
  const [, namespace, name = full] = /^(@[^/]+)\/(.+)$/.exec(full) ?? [];
  return { type: "npm", name, version, namespace, license };
}

/** Older packages declare licenses in other formats, which are ignored. */
const licenseSchema = z.string().optional().catch(undefined);
const manifestSchema = z.object({ version: z.string(), license: licenseSchema });
const lockSchema = z.object({
  packages: z.record(
    z.string(),
    z.object({ version: z.string().optional(), license: licenseSchema, dev: z.boolean().optional() }),
  ),
});

async function installedVersion(folder: string): Promise<string> {
  return manifestSchema.parse(JSON.parse(await readFile(join(folder, "package.json"), "utf8"))).version;
}

/** Returns the crates that are linked into a crate's programs, excluding development and build dependencies. */
async function linkedCrates(manifest: string, { signal }: ImageBuildContext): Promise<SbomComponent[]> {
  const shape = ["--edges", "normal", "--prefix", "none", "--no-dedupe", "--format", "{p}|{l}"];
  const { env, uid, gid } = await rustUser(process.env);
  const options = { env, uid, gid, signal };
  const text = await runListingTool("cargo", ["tree", "--locked", "--manifest-path", manifest, ...shape], options);
  return text.split("\n").flatMap((line): SbomComponent[] => {
    const [, name, version, license] = /^(\S+) v(\S+)(?: \(.*\))?\|(.*)$/.exec(line) ?? [];
    if (name === undefined || version === undefined) return [];
    return [{ type: "cargo", name, version, license: license?.replaceAll("/", " OR ") || undefined }];
  });
}

/**
 * Returns the components of a toolchain program. Go binaries embed their module list. For other programs, only the
 * version is known.
 */
async function programComponents(program: string, context: ImageBuildContext): Promise<SbomComponent[]> {
  const name = (Object.keys(tools) as ToolName[]).find((tool) => tools[tool].programs.some((own) => own === program));
  const entry = name === undefined ? undefined : await locateTool(context.home, name, { signal: context.signal });
  const path = entry?.programs[program];
  if (entry === undefined || path === undefined) {
    throw new EnvironmentError(
      `The program ${program} has not been built yet.`,
      "Build it with `npx orrery images build`.",
    );
  }
  if (entry.origin === "package") return [{ type: "generic", name: entry.name, version: entry.version }];
  const text = await runListingTool("go", ["version", "-m", path], { signal: context.signal });
  return [{ type: "generic", name: program, version: entry.version }, ...goModules(text)];
}

/** Parses the modules from the output of `go version -m`. For a replaced module, only the replacement is listed. */
export function goModules(text: string): SbomComponent[] {
  const modules: SbomComponent[] = [];
  for (const line of text.split("\n")) {
    const [, kind = "", path = "", version = ""] = line.split("\t");
    const cut = path.lastIndexOf("/");
    const module: SbomComponent = {
      type: "golang",
      namespace: cut < 0 ? undefined : path.slice(0, cut),
      name: path.slice(cut + 1),
      version,
    };
    if (kind === "=>") modules.pop();
    if (kind === "dep" || kind === "=>") modules.push(module);
    const [, go] = /: go(\d\S*)$/.exec(line) ?? [];
    if (go !== undefined) modules.push({ type: "golang", name: "stdlib", version: `v${go}` });
  }
  return modules;
}

async function runListingTool(file: string, args: readonly string[], options: ExecOptions): Promise<string> {
  const fix = "Install it: it is needed to list the dependencies linked into programs.";
  return await run(file, args, options).catch(missingProgramHandler(`${file} is not on PATH.`, fix));
}
