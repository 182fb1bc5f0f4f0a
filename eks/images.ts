import { Image } from "@pulumi/docker-build/image.js";
import * as pulumi from "@pulumi/pulumi";
import type { ContextList } from "../images/contexts.ts";
import { type ClusterSettings, nodeArchitectureOf } from "./settings.ts";

export interface PublishedImagesArgs {
  readonly settings: ClusterSettings;
  /** The repository URL of each image. */
  readonly repositories: Readonly<Record<string, pulumi.Output<string>>>;
  /** The registry credentials for pushing. */
  readonly login: pulumi.Output<{ readonly userName: string; readonly password: string }>;
  /** The folder that `orrery images context` wrote. `contexts` lists its build contexts in dependency order. */
  readonly folder: string;
  readonly contexts: ContextList;
}

/**
 * Builds images with BuildKit for the node architecture and pushes them to the cluster's repositories. The tags are
 * hashes of the build inputs, so an unchanged image is neither built nor pushed again.
 *
 * It creates: a docker-build Image for each context. Cost: repository storage.
 *
 * ```ts
 * const published = new PublishedImages("images", {settings, repositories, login, folder, contexts}, {provider: aws});
 * published.references.kv; // <repository>:<tag>@sha256:…
 * ```
 */
export class PublishedImages extends pulumi.ComponentResource {
  /** The references of the pushed images, including digests, by image name. */
  readonly references: Readonly<Record<string, pulumi.Output<string>>>;

  constructor(name: string, args: PublishedImagesArgs, opts?: pulumi.ComponentResourceOptions) {
    super("orrery:eks:PublishedImages", name, {}, opts);
    const { login } = args;
    const nodes = nodeArchitectureOf(args.settings);
    const references: Record<string, pulumi.Output<string>> = {};
    for (const { name: image, tag, base } of args.contexts) {
      const repository = args.repositories[image];
      if (repository === undefined) throw new pulumi.RunError(`${name}: there is no repository for the image ${image}`);
      const location = `${args.folder}/${image}`;
      const built = new Image(
        `${name}-${image}`,
        {
          context: { location },
          dockerfile: { location: `${location}/Containerfile` },
          ...(base === undefined ? {} : { buildArgs: { BASE: baseImageReference(references, base, image) } }),
          platforms: [`linux/${nodes}`],
          tags: [pulumi.interpolate`${repository}:${tag}`],
          registries: [{ address: repository, username: login.userName, password: pulumi.secret(login.password) }],
          push: true,
          buildOnPreview: false,
        },
        { parent: this },
      );
      references[image] = built.ref;
    }
    this.references = references;
    this.registerOutputs({ references });
  }
}

function baseImageReference(
  references: Readonly<Record<string, pulumi.Output<string>>>,
  base: string,
  image: string,
): pulumi.Output<string> {
  const found = references[base];
  if (found === undefined) throw new pulumi.RunError(`the context of ${image} comes before that of its base, ${base}`);
  return found;
}
