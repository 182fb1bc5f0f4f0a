/** Declares the objects of `network.deploy` as ordinary Pulumi resources, in the order in which Helm installs them. */
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  type ChartObject,
  type DeployedKind,
  hooksOf,
  isHook,
  objectId,
  withPodAnnotation,
} from "../../../schema/charts/objects.ts";
import { pack, unpack } from "../../../schema/charts/upgrade-steps.ts";
import type { Experiment, ExperimentOf } from "../../../schema/experiment.ts";
import { mapLeaves } from "../../../schema/files/pending-values.ts";
import { groupLabel } from "../../../schema/network/member-pods.ts";
import { awaitedRollout, notAwaited } from "../../kubernetes/await.ts";
import { headless } from "../../kubernetes/program.ts";
import { secretCopyPrefix, storedReleasePrefix } from "../../names.ts";
import type { NetworkArgs } from "../../network-handle.ts";
import { podServiceName } from "../custom-plan.ts";
import type { PodScope } from "../described-pods.ts";
import { servicePortsOf } from "../group-pod.ts";
import { adaptObject } from "./adapt-objects.ts";
import { allowOpenTraffic } from "./release-traffic.ts";
import { currentRelease, runsOnlyAtInstall, type StoredRelease } from "./stored-release.ts";
import { planChartUpgrades, revisionAnnotation } from "./upgrade-plan.ts";

const storedKey = "objects";
const workloadKinds = ["StatefulSet", "Deployment", "Job"];

export function createReleases(name: string, args: NetworkArgs<"custom">, scope: PodScope) {
  const { experiment, target, namespace, deployed, secretInputs = {} } = args;
  const { program, pullSecret, parent } = scope;
  const { deploy = [], rendered } = experiment.network;
  const place = { namespace: namespace.name, secretInputs };
  const isRunning = deployed?.sets.some((set) => rendered?.sets.some((one) => one.name === set.name)) === true;
  const releases = deploy.map((release) => {
    const text = deployed?.releases?.[`${storedReleasePrefix}${release.name}`]?.[storedKey];
    const stored = text === undefined ? undefined : unpack<StoredRelease>(text);
    return {
      name: release.name,
      current: currentRelease(release, rendered?.digests[release.name], place, { stored, isRunning }),
    };
  });
  const policies = releases.flatMap(({ current }) => current.objects).filter(({ kind }) => kind === "NetworkPolicy");
  const adaptation = { experiment, target, pullSecret, policies };
  // Pods that did not restart would run the previous content of a ConfigMap or a Secret.
  const revisions = releases.map(({ current }) => current.revision).join();

  // Pulumi replaces a Secret whose value changes, which an inherited `protect` would refuse.
  const keep = (secret: string, data: Readonly<Record<string, string>>) =>
    new k8s.core.v1.Secret(
      `${name}-${secret}`,
      { metadata: program.metadata(secret), data },
      { parent, protect: false },
    );
  const secrets = Object.values(secretInputs);
  const encoded = Object.entries(secretInputs).map(([key, value]) => [key, Buffer.from(value).toString("base64")]);
  let earlier: readonly pulumi.Resource[] = [
    ...scope.copies,
    ...(scope.accounts === undefined ? [] : [scope.accounts.variables]),
    ...allowOpenTraffic(name, program, target, parent),
    ...releases.map((release) => keep(`${storedReleasePrefix}${release.name}`, { [storedKey]: pack(release.current) })),
    // The values of this Secret are removed from everything that Orrery prints or stores.
    ...(secrets.length > 0 ? [keep(`${secretCopyPrefix}values`, Object.fromEntries(encoded))] : []),
  ];
  const declared = new Map<string, pulumi.Resource>();
  const declare = (object: ChartObject): pulumi.Resource => {
    const adapted = adaptObject(object, adaptation);
    const isKept = runsOnlyAtInstall(object) || (object.kind === "Job" && !isHook(object));
    const versioned = isKept ? adapted : withPodAnnotation(adapted, revisionAnnotation, revisions);
    const resource =
      declared.get(objectId(object)) ??
      createObject(name, versioned, secrets, {
        parent,
        dependsOn: [...earlier],
        ...(isRunning && runsOnlyAtInstall(object) && object.kind === "Job" && { ignoreChanges: ["spec"] }),
      });
    declared.set(objectId(object), resource);
    return resource;
  };
  const runHooks = ({ objects, revision }: StoredRelease, phase: "pre" | "post"): void => {
    const installed = hooksOf(revision === 1 ? objects : objects.filter(runsOnlyAtInstall), `${phase}-install`);
    const upgraded = revision === 1 ? [] : hooksOf(objects, `${phase}-upgrade`);
    for (const hook of [...installed, ...upgraded]) earlier = [...earlier, declare(hook)];
  };
  const ready: pulumi.Resource[] = [];
  for (const { current } of releases) {
    const ordinary = current.objects.filter((object) => !isHook(object));
    runHooks(current, "pre");
    earlier = [...earlier, ...ordinary.filter(({ kind }) => !workloadKinds.includes(kind)).map(declare)];
    // Nothing waits for the pods, because they may need a later hook or release to become ready.
    ready.push(...ordinary.filter(({ kind }) => workloadKinds.includes(kind)).map(declare));
    runHooks(current, "post");
  }
  createServices(scope);
  const objects = new Map(releases.map((release) => [release.name, release.current.objects]));
  return {
    ready: [...ready, ...earlier],
    planChartUpgrades: (ofRun: Experiment) =>
      planChartUpgrades(ofRun as ExperimentOf<"custom">, { objects, place, adaptation }),
  };
}

/** @param secrets The secret values of charts. A field that contains one is a secret in Pulumi's output and state. */
function createObject(
  prefix: string,
  object: ChartObject,
  secrets: readonly string[],
  opts: pulumi.CustomResourceOptions,
) {
  const { core, rbac, apps, batch, policy, networking } = k8s;
  const kind = object.kind as DeployedKind;
  const Resource = Object([core, rbac, apps, batch, policy, networking].find(({ v1 }) => kind in v1)?.v1)[kind];
  const forms = secrets.flatMap((secret) => [secret, Buffer.from(secret).toString("base64")]);
  const hide = (leaf: unknown) => (forms.some((form) => String(leaf).includes(form)) ? pulumi.secret(leaf) : leaf);
  const { metadata, spec } = object;
  const isAwaited = workloadKinds.includes(kind) && spec?.replicas !== 0;
  const ofPulumi = kind === "StatefulSet" && isAwaited ? awaitedRollout : isAwaited ? {} : notAwaited;
  const args = {
    ...Object(mapLeaves(object, hide)),
    metadata: { ...metadata, annotations: { ...metadata.annotations, ...ofPulumi } },
  };
  // A Job cannot be changed, and Pulumi replaces a Secret whose value changes.
  const ofReplacement = (kind === "Job" || kind === "Secret") && { protect: false, deleteBeforeReplace: true };
  return new Resource(`${prefix}-${kind.toLowerCase()}-${metadata.name}`, args, {
    ...opts,
    ...ofReplacement,
  }) as pulumi.Resource;
}

/** Gives each pod a host name, whatever Services the releases have, and lets Prometheus find the pods of a group. */
function createServices({ program, groups }: PodScope): void {
  for (const group of groups) {
    const spec = { ...headless, ports: servicePortsOf(group) };
    if (group.metrics !== undefined) program.only({ [groupLabel]: group.group }).service(group.set, group.set, spec);
    for (const { name } of group.pods)
      program
        .only({ "statefulset.kubernetes.io/pod-name": name })
        .service(podServiceName(name), podServiceName(name), spec);
  }
}
