import * as pulumi from "@pulumi/pulumi";
import { versionsOf } from "../../schema/actions/upgrades.ts";
import type { ExperimentOf } from "../../schema/experiment.ts";
import { variableSecretsIn } from "../../schema/systems/custom-containers.ts";
import { copySecret } from "../kubernetes/copy-secret.ts";
import type { Program } from "../kubernetes/program.ts";
import { shortHash } from "../kubernetes/short-hash.ts";
import { secretCopyPrefix } from "../names.ts";
import type { NetworkArgs } from "../network-handle.ts";

/**
 * Maps the path of each Secret that any version of the pods reads to the name of its copy in the experiment's
 * namespace.
 */
export function secretCopies(experiment: ExperimentOf<"custom">): ReadonlyMap<string, string> {
  const needed = versionsOf(experiment).flatMap(variableSecretsIn);
  return new Map(
    [...new Set(needed.map(({ path }) => path))].map((path, index) => [path, `${secretCopyPrefix}${index}`]),
  );
}

/**
 * Copies the Secrets that the pods read. The pods get plain names, because Pulumi would replace a StatefulSet together with a
 * Secret whose output it uses. The `annotations` restart them one at a time instead.
 */
export function copyUserSecrets(name: string, args: NetworkArgs<"custom">, program: Program, parent: pulumi.Resource) {
  const scope = { ...args, parent };
  const secrets = secretCopies(args.experiment);
  const ofVariables = [...secrets].map(([path, copyName], index) =>
    copySecret(path, `${name}-${index}`, program.metadata(copyName), scope),
  );
  const { pullSecret: path } = args.experiment.network;
  const ofRegistry =
    path === undefined
      ? undefined
      : copySecret(path, `${name}-pull`, program.metadata("pull-secret"), scope, "kubernetes.io/dockerconfigjson");
  // The root secret keeps a weak password from being guessed from its hash.
  const hash = pulumi
    .all([args.rootSecret, pulumi.all(ofVariables.map(({ data }) => data))])
    .apply(([key, all]) => shortHash([key, all.map((data) => Object.entries(data ?? {}).sort())], 16));
  return {
    secrets,
    pullSecret: ofRegistry && "pull-secret",
    copies: [...ofVariables, ofRegistry].flatMap((one) => one?.copy ?? []),
    annotations: secrets.size === 0 ? {} : { "orrery.dev/secrets": pulumi.unsecret(hash) },
  };
}
