/** Turns the arguments of a `ReportCard` into a test. */

import { hash } from "node:crypto";
import { resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import pLimit from "p-limit";
import { namespaceOf } from "../../../components/names.ts";
import type { ChosenTarget } from "../../../engine/run/prepare/target.ts";
import { describeTested } from "../../../engine/run/tested/record.ts";
import { knownValue } from "../../../pulumi-internals/outputs.ts";
import { isMocked } from "../../../pulumi-internals/runtime.ts";
import { fileInputError, formatProblem, RunFailure } from "../../../schema/errors.ts";
import { fingerprintOf } from "../../../schema/files/canonical-json.ts";
import { imagesByPlace } from "../../../schema/images/image-places.ts";
import { mayHaveActions } from "../../../schema/study/written-actions.ts";
import { InputResolver } from "../../../stacks/component/inputs.ts";
import { clusterOf } from "../../../stacks/component/provider-access.ts";
import { chooseCluster } from "../cluster.ts";
import type { PlannedTest } from "../decide.ts";
import { configFileOf, loaderOf } from "../network-inputs.ts";
import { requireResolved } from "../run-planner.ts";
import { sessionFor } from "../session.ts";
import type { GateIdentity } from "../stored-verdict.ts";
import { runCardInChild } from "./child-process.ts";
import type { ReportCardInputs } from "./inputs.ts";
import { requireValidArguments } from "./inputs.ts";
import type { CardContent } from "./study.ts";
import { studyOf, withoutActions } from "./study.ts";

/** A card uses all the capacity that it finds on its cluster. */
const oneAtATime = pLimit(1);

export async function planCard(
  resource: pulumi.Resource,
  name: string,
  args: ReportCardInputs,
  identity: Omit<GateIdentity, "network">,
): Promise<PlannedTest> {
  requireValidArguments(name, args);
  const inputs = new InputResolver();
  const loaded = (await loaderOf(name, { ...args, name: networkNameOf(args.name ?? name) }, inputs))();
  await requireNoSecrets(name, inputs, args.triggers);
  for (const warning of loaded.warnings) await pulumi.log.warn(formatProblem(warning), resource);
  if (mayHaveActions(loaded.experiment))
    await pulumi.log.warn("the scenarios omit the actions, such as upgrades. Test those with a Run.", resource);

  const network = loaded.experiment.name;
  const cluster = await chooseCluster({ name: `${name}-cluster`, namespace: namespaceOf(network), parent: resource });
  const { experiment, unresolved } = await cluster.pin(withoutActions(loaded));
  if (args.requirePass !== false) requireResolved(unresolved);
  const { chosen } = cluster;
  const selection = { only: args.only, skip: args.skip, scale: args.scale };
  const content: CardContent = {
    source: loaded.source,
    file: loaded.files[0] ?? "",
    pins: Object.fromEntries([...imagesByPlace(experiment)].flatMap(pinOf)),
    selection,
  };
  // Loading the scenarios validates them.
  if (!inputs.hasUnknowns) await studyOf(content);

  // The target decides which scenarios are skipped.
  const settings = await knownValue({ ...selection, triggers: args.triggers, target: chosen.name });
  const isKnown = settings !== undefined && !inputs.hasUnknowns && !isMocked();
  const tested = isKnown ? await describeTested(experiment, chosen, { fresh: true, inputs: settings }) : undefined;
  const fingerprint = tested && fingerprintOf(tested);
  return {
    identity: { ...identity, network },
    keys: fingerprint === undefined ? undefined : { fingerprint, declared: fingerprint },
    preview: async () => undefined,
    async execute() {
      if (tested === undefined) throw new Error("a report card cannot test content that is unknown");
      const { kubeconfig, ...target } = await placeOf(resource, chosen);
      const { images: image, options: targetOption } = chosen.settings;
      const results = resolve(args.results ?? "results");
      const options = { ...target, image, targetOption, results, parallel: args.parallel ?? ("auto" as const) };
      const request = { ...content, config: configFileOf(args), tested, options, network, kubeconfig };
      return await oneAtATime(() => runCardInChild(request, sessionFor(resource)));
    },
  };
}

const pinOf = ([place, image]: [string, unknown]) => (typeof image === "string" ? [[place, image] as const] : []);

/** The suffix keeps the networks apart from a `Network` of the same name, and from the cards of other stacks. */
function networkNameOf(name: string): string {
  const owner = hash("sha256", `${pulumi.getProject()}/${pulumi.getStack()}/${name}`);
  return `${name.slice(0, 28).replace(/-+$/, "")}-card-${owner.slice(0, 6)}`;
}

/** A card writes its experiment and a hash of its key to the results, and has no root secret to protect that hash. */
async function requireNoSecrets(name: string, inputs: InputResolver, triggers: unknown): Promise<void> {
  const secrets = [
    ...Object.keys(inputs.variables),
    ...(inputs.secretImages.length > 0 ? ["an image"] : []),
    ...((await pulumi.isSecret(pulumi.output(triggers))) ? ["a trigger"] : []),
  ];
  if (secrets.length === 0) return;
  throw fileInputError(
    name,
    `a ReportCard writes its inputs to disk, so it accepts no secret, but it has received ${secrets.join(", ")} as one.`,
    "Refer to a Kubernetes Secret in the experiment, or use a Run. If the value need not stay secret, use pulumi.unsecret().",
  );
}

/** Returns the options that select the cluster. A provider takes precedence, unless Orrery manages its cluster. */
async function placeOf(resource: pulumi.Resource, { name, module, settings }: ChosenTarget) {
  const provider = resource.getProvider("kubernetes:core/v1:Namespace");
  const ofStack = { target: name, ...(settings.context !== undefined && { context: settings.context }) };
  if (provider === undefined || module.takesImages) return { ...ofStack, kubeconfig: undefined };
  const connection = await clusterOf({ name, provider });
  if (connection === undefined) throw new RunFailure("a report card needs a provider that deploys to a cluster");
  return { target: "context", context: connection.context, kubeconfig: connection.kubeconfig };
}
