/** Decides which objects of a release are deployed, and refuses those that would reach outside the network's namespace. */
import type { ValidationFinding } from "../advice/fixes.ts";
import {
  type ChartObject,
  containersOfObject,
  deployedKinds,
  hookEventsOf,
  isDeployedKind,
  isInstallHook,
  leavesNamespace,
  objectId,
} from "./objects.ts";
import type { Release } from "./releases.ts";

export interface Selection {
  /** The objects to deploy and the hooks to run, in the given namespace. */
  readonly objects: readonly ChartObject[];
  /** A sentence for each difference from the release. */
  readonly changes: readonly string[];
  /** `entry` omits the object. It has no name if the whole kind is refused, because such names often contain the namespace. */
  readonly refusals: readonly { readonly id: string; readonly entry: string; readonly reason: string }[];
}

export function selectObjects(all: readonly ChartObject[], { helm, omit = [] }: Release, namespace: string): Selection {
  const isOmitted = (object: ChartObject) => omit.includes(object.kind) || omit.includes(objectId(object));
  const isSkipped = (object: ChartObject) => {
    const events = hookEventsOf(object);
    return events.length > 0 && !events.some((event) => /-(install|upgrade)$/.test(event));
  };
  const kept = all.filter((object) => !isOmitted(object) && !isSkipped(object));
  // Manifests usually name the namespace for which they were written. A chart gets it from Helm.
  const [written, other] = new Set(kept.flatMap(({ metadata }) => metadata.namespace ?? []));
  const own = helm === undefined && other === undefined ? (written ?? namespace) : namespace;
  const policies = kept.filter(({ spec }) => spec?.egress?.some(leavesNamespace));
  return {
    objects: kept.map((object) => moved(object, own, namespace)),
    changes: [
      ...all.filter(isOmitted).map((object) => `${objectId(object)} is omitted`),
      ...all
        .filter((object) => !isOmitted(object) && isSkipped(object))
        .map((object) => `the ${hookEventsOf(object).join(" and ")} hook ${objectId(object)} does not run`),
      ...(own === namespace ? [] : [`the objects of the namespace ${own} are in the network's namespace`]),
      ...kept.filter(({ kind }) => kind === "Deployment").map((one) => `${objectId(one)} runs, but is not checked`),
      ...kept
        .filter((object) => object.kind === "Job" && isInstallHook(object))
        .map((hook) => `the hook ${objectId(hook)} is kept after it has run`),
      ...policies.map((policy) => `${objectId(policy)} allows no egress beyond the namespace, DNS and the API server`),
    ],
    refusals: kept.flatMap((object) => {
      const reason = whyRefused(object, own);
      return reason === undefined
        ? []
        : { id: objectId(object), entry: isDeployedKind(object.kind) ? objectId(object) : object.kind, reason };
    }),
  };
}

function moved({ subjects, ...object }: ChartObject, from: string, namespace: string): ChartObject {
  const inside = subjects?.map((subject) => (subject.namespace === from ? { ...subject, namespace } : subject));
  return { ...object, metadata: { ...object.metadata, namespace }, ...(inside && { subjects: inside }) };
}

function whyRefused(object: ChartObject, namespace: string): string | undefined {
  const { kind, apiVersion, metadata, spec = {}, subjects = [] } = object;
  if (!isDeployedKind(kind)) return "Orrery deploys only the kinds that stay inside the network's namespace";
  if (apiVersion !== deployedKinds[kind].apiVersion) return `Kubernetes no longer serves ${apiVersion}`;
  const foreign = [metadata, ...subjects].find((part) => (part.namespace || namespace) !== namespace);
  if (foreign !== undefined) return `it names the namespace ${foreign.namespace}`;
  if (kind === "Service") {
    if (spec.type === "NodePort" || spec.type === "LoadBalancer")
      return `its type ${spec.type} opens ports on the nodes`;
    if (spec.externalIPs?.length || /\d/.test(spec.clusterIP ?? "")) return "it has a fixed IP address";
  }
  const { hostNetwork, hostPID, hostIPC, volumes = [] } = spec.template?.spec ?? {};
  const containers = containersOfObject(object);
  const [use] = Object.entries({
    hostNetwork,
    hostPID,
    hostIPC,
    "a hostPath volume": volumes.some(({ hostPath }) => hostPath !== undefined),
    "a hostPort": containers.some(({ ports = [] }) => ports.some(({ hostPort }) => hostPort)),
    "a privileged container": containers.some(({ securityContext }) => securityContext?.privileged),
  }).filter(([, isUsed]) => isUsed);
  return use && `its pods reach the node through ${use[0]}`;
}

/** @param place The path of the release in the experiment */
export const refusalProblems = ({ refusals }: Selection, { omit = [] }: Release, place: string): ValidationFinding[] =>
  refusals.map(({ id, reason }) => ({
    path: place,
    rule: `${id} is refused, because ${reason}.`,
    fix: [
      { [`${place}.omit`]: [...omit, ...new Set(refusals.map(({ entry }) => entry))] },
      "change the settings that produce it",
    ],
  }));
