/** The Kubernetes objects of a release, with the parts that Orrery reads. All other fields are kept as they are. */
import { parseAllDocuments, type Tags } from "yaml";
import { mapLeaves } from "../files/pending-values.ts";

type Labels = Readonly<Record<string, string>>;
type Quantities = Readonly<Record<string, string>>;

export interface SecurityContext {
  readonly runAsUser?: number;
  readonly runAsGroup?: number;
  readonly runAsNonRoot?: boolean;
  readonly privileged?: boolean;
}

export interface Container {
  readonly name: string;
  readonly image?: string;
  readonly imagePullPolicy?: string;
  readonly command?: readonly string[];
  readonly ports?: readonly { name?: string; containerPort: number; protocol?: string; hostPort?: number }[];
  readonly resources?: { readonly limits?: Quantities };
  readonly securityContext?: SecurityContext;
  readonly volumeMounts?: readonly { readonly name: string; readonly mountPath: string }[];
}

export interface PodSpec {
  readonly containers?: readonly Container[];
  readonly initContainers?: readonly Container[];
  readonly securityContext?: SecurityContext;
  readonly imagePullSecrets?: readonly object[];
  readonly volumes?: readonly { readonly hostPath?: unknown }[];
  readonly shareProcessNamespace?: boolean;
  readonly hostNetwork?: boolean;
  readonly hostPID?: boolean;
  readonly hostIPC?: boolean;
}

export interface LabelSelector {
  readonly matchLabels?: Labels;
  readonly matchExpressions?: readonly { key: string; operator: string; values?: readonly string[] }[];
}

export interface EgressRule {
  readonly to?: readonly { podSelector?: LabelSelector; namespaceSelector?: unknown; ipBlock?: { cidr: string } }[];
  readonly ports?: readonly { readonly port?: number | string; readonly endPort?: number }[];
}

interface Metadata {
  readonly name: string;
  readonly namespace?: string;
  readonly labels?: Labels;
  readonly annotations?: Labels;
}

export interface ChartObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: Metadata;
  readonly data?: Labels;
  readonly stringData?: Labels;
  readonly subjects?: readonly { readonly namespace?: string }[];
  readonly spec?: {
    readonly replicas?: number;
    readonly template?: { readonly metadata?: Partial<Metadata>; readonly spec?: PodSpec };
    readonly volumeClaimTemplates?: readonly {
      readonly metadata: Metadata;
      readonly spec?: { readonly storageClassName?: string; readonly resources?: { readonly requests?: Quantities } };
    }[];
    readonly podManagementPolicy?: string;
    readonly updateStrategy?: { readonly type?: string };
    readonly ttlSecondsAfterFinished?: number;
    readonly storageClassName?: string;
    readonly type?: string;
    readonly clusterIP?: string;
    readonly externalIPs?: readonly string[];
    readonly podSelector?: LabelSelector;
    readonly policyTypes?: readonly string[];
    readonly egress?: readonly EgressRule[];
  };
}

/** The kinds that Orrery deploys, with their API versions and resource names. All of them stay inside a namespace. */
export const deployedKinds = {
  ConfigMap: { apiVersion: "v1", resource: "configmaps" },
  Secret: { apiVersion: "v1", resource: "secrets" },
  Service: { apiVersion: "v1", resource: "services" },
  ServiceAccount: { apiVersion: "v1", resource: "serviceaccounts" },
  PersistentVolumeClaim: { apiVersion: "v1", resource: "persistentvolumeclaims" },
  Role: { apiVersion: "rbac.authorization.k8s.io/v1", resource: "roles" },
  RoleBinding: { apiVersion: "rbac.authorization.k8s.io/v1", resource: "rolebindings" },
  PodDisruptionBudget: { apiVersion: "policy/v1", resource: "poddisruptionbudgets" },
  NetworkPolicy: { apiVersion: "networking.k8s.io/v1", resource: "networkpolicies" },
  StatefulSet: { apiVersion: "apps/v1", resource: "statefulsets" },
  Deployment: { apiVersion: "apps/v1", resource: "deployments" },
  Job: { apiVersion: "batch/v1", resource: "jobs" },
} as const;
export type DeployedKind = keyof typeof deployedKinds;

export const isDeployedKind = (kind: string): kind is DeployedKind => Object.hasOwn(deployedKinds, kind);

export const objectId = ({ kind, metadata }: Pick<ChartObject, "kind" | "metadata">): string =>
  `${kind}/${metadata.name}`;

/** Kubernetes reads YAML 1.1, in which `0755` is octal, but without its dates and its numbers in base 60. */
const withoutTimes = (tags: Tags): Tags =>
  tags.filter((tag) => typeof tag === "string" || !(tag.tag.endsWith(":timestamp") || tag.format === "TIME"));

/** @throws Error if the text is not YAML, or has a document that is not a Kubernetes object */
export function parseObjects(text: string): ChartObject[] {
  const documents = parseAllDocuments(text, { version: "1.1", customTags: withoutTimes, uniqueKeys: false });
  return documents.flatMap((document) => {
    if (document.errors[0] !== undefined) throw document.errors[0];
    const value = document.toJS();
    const items: unknown[] = String(value?.kind).endsWith("List") ? (value.items ?? []) : [value ?? []].flat();
    return items.map((item) => {
      const { apiVersion, kind, metadata } = Object(item);
      if ([apiVersion, kind, metadata?.name].some((field) => typeof field !== "string"))
        throw new Error(`an object lacks apiVersion, kind or metadata.name: ${JSON.stringify(item).slice(0, 100)}`);
      const replicas = kind === "StatefulSet" ? (Object(item).spec?.replicas ?? 1) : 1;
      if (!Number.isInteger(replicas))
        throw new Error(`StatefulSet ${metadata.name} has ${JSON.stringify(replicas)} as its number of replicas`);
      return normalized(item) as ChartObject;
    });
  });
}

/** Removes the fields without a value, which templates often leave, and writes quantities as strings. */
function normalized(value: unknown): unknown {
  if (Array.isArray(value)) return value.filter((item) => item !== null).map(normalized);
  if (typeof value !== "object" || value === null) return value;
  const fields = Object.entries(value).filter(([, inner]) => inner !== null);
  return Object.fromEntries(
    fields.map(([key, inner]) => [
      key,
      /^(requests|limits)$/.test(key) ? mapLeaves(normalized(inner), String) : normalized(inner),
    ]),
  );
}

/** Returns the events at which Helm runs an object, such as `pre-install`. It is empty for an ordinary object. */
export const hookEventsOf = ({ metadata }: ChartObject): string[] =>
  metadata.annotations?.["helm.sh/hook"]?.split(",").map((event) => event.trim()) ?? [];

/** Returns the hooks of an event in Helm's order: by weight, then by kind and name. */
export function hooksOf(objects: readonly ChartObject[], event: string): ChartObject[] {
  const weightOf = ({ metadata }: ChartObject): number => Number(metadata.annotations?.["helm.sh/hook-weight"]) || 0;
  const hooks = objects.filter((object) => hookEventsOf(object).includes(event));
  return inInstallOrder(hooks).sort((one, other) => weightOf(one) - weightOf(other));
}

/** Sorts objects so that pods come after what they use. */
export function inInstallOrder(objects: readonly ChartObject[]): ChartObject[] {
  const rankOf = ({ kind }: ChartObject): number => Object.keys(deployedKinds).indexOf(kind);
  return objects.toSorted(
    (one, other) => rankOf(one) - rankOf(other) || one.metadata.name.localeCompare(other.metadata.name),
  );
}

export const hasPods = ({ kind, spec }: ChartObject): boolean => kind === "StatefulSet" && spec?.replicas !== 0;

/** Returns an object as the API server stores it, which moves the `stringData` of a Secret to `data`. */
export function asStored({ stringData = {}, ...object }: ChartObject): ChartObject {
  const encoded = Object.entries(stringData).map(([key, text]) => [key, Buffer.from(String(text)).toString("base64")]);
  return encoded.length === 0 ? object : { ...object, data: { ...object.data, ...Object.fromEntries(encoded) } };
}

/** Annotates the pods of an object, if it has any. */
export function withPodAnnotation(object: ChartObject, name: string, value: string): ChartObject {
  const { template } = object.spec ?? {};
  if (template === undefined) return object;
  const metadata = { ...template.metadata, annotations: { ...template.metadata?.annotations, [name]: value } };
  return { ...object, spec: { ...object.spec, template: { ...template, metadata } } };
}

export const isHook = (object: ChartObject): boolean => hookEventsOf(object).length > 0;
export const isInstallHook = (object: ChartObject): boolean =>
  hookEventsOf(object).some((one) => one.endsWith("-install"));

/** Returns the init containers and the containers of an object's pods. */
export function containersOfObject({ spec }: ChartObject): Container[] {
  const { initContainers = [], containers = [] } = spec?.template?.spec ?? {};
  return [...initContainers, ...containers];
}

/** Returns true if an egress rule leads to anything other than the pods of its own namespace. */
export const leavesNamespace = ({ to = [] }: EgressRule): boolean =>
  to.length === 0 || to.some(({ ipBlock, namespaceSelector }) => (ipBlock ?? namespaceSelector) !== undefined);
